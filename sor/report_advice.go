package sor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// option returns an option as the statement would give it.
func (w *warningList) option(text string) string {
	switch {
	case w.statement.File == "":
		return "the option " + text
	case w.statement.Appends && !w.statement.Inserts:
		return "WITH (" + text + ")"
	case w.statement.Table != "" && !w.statement.Inserts:
		return "LOAD … WITH (" + text + ")"
	case w.workbooks != nil:
		return "read_xlsx(…, " + text + ")"
	case w.format == JSON:
		return "read_json(…, " + text + ")"
	case w.format == SoR:
		return "read_sor(…, " + text + ")"
	}
	return "read_csv(…, " + text + ")"
}

func (w *warningList) quotedName(name string) string {
	if w.statement.QuoteName == nil {
		return name
	}
	return w.statement.QuoteName(name)
}

// adviceForTypes says how the statement gives other types to some columns.
func (w *warningList) adviceForTypes(cols []int, typeOf func(col int) string) string {
	hasOwnType := func(col int) bool { return w.statement.Inserts && w.SQL.InTable[w.Fields[col].Name] == "" }
	alters := w.statement.Appends && !slices.ContainsFunc(cols, hasOwnType)
	var parts []string
	for _, col := range cols {
		name := w.Fields[col].Name
		if alters {
			parts = append(parts, "ALTER COLUMN "+w.quotedName(w.nameInTable(name))+" TYPE "+typeOf(col))
		} else {
			parts = append(parts, w.quotedName(name)+" "+typeOf(col))
		}
	}
	switch list := strings.Join(parts, ", "); {
	case alters:
		return "ALTER TABLE " + w.statement.Table + " " + list + " before the load"
	case w.statement.HasList:
		return list + " in the list of columns"
	default:
		return w.option("types=" + quoted(list))
	}
}

// adviceForMismatches says what would have kept the values that did not fit some columns.
func (w *warningList) adviceForMismatches(cols []int) string {
	switch {
	case slices.ContainsFunc(cols, w.mustNotBeText):
		return w.option("store_rejects") + " drops their rows instead, and lists them"
	case slices.ContainsFunc(cols, func(col int) bool { return !w.Sampled(col) }):
		return w.adviceForTypes(cols, w.widerType) + " keeps them"
	}
	return w.option("sample=all") + " keeps them"
}

// mustNotBeText reports whether only TEXT has the values that did not fit a column, but a
// constraint needs its type.
func (w *warningList) mustNotBeText(col int) bool {
	isConstrained := w.statement.IsConstrained
	return isConstrained != nil && w.widerType(col) == "TEXT" && isConstrained(w.Fields[col].Name)
}

// adviceForChanges returns the clause that says how to avoid changes with one effect, or "".
func (w *warningList) adviceForChanges(changes []readoptions.Change) string {
	switch changes[0].Effect {
	case readoptions.PointAssumed, readoptions.CommaAssumed, readoptions.OtherSeparator:
		if w.format != CSV { // the others have no such option
			return "; read the column as TEXT, and give PARSE_NUMBER its separator"
		}
		return "; " + w.option("decimal=','") + " or decimal='.' tells what numbers such as 1.250 mean"
	case readoptions.Rounded:
		var cols []int
		for col, f := range w.Fields {
			isRounded := func(c readoptions.Change) bool { return c.Column == f.Name }
			if w.statement.Appends && f.Type == column.Int && slices.ContainsFunc(changes, isRounded) {
				cols = append(cols, col)
			}
		}
		if cols != nil {
			return "; " + w.adviceForTypes(cols, func(int) string { return "DOUBLE" }) + " keeps fractions"
		}
	}
	return ""
}

// digitsType returns the type that keeps all digits of the numbers of a column.
func (r *Report) digitsType(col int) string {
	if r.Fields[col].Type == column.Int {
		return column.Digits.String()
	}
	return column.LongDigits.String()
}

// adviceForFields returns the clause that says how to keep further fields. A statement needs none,
// because its Problems tell how many there are.
func (w *warningList) adviceForFields() string {
	if w.statement.File != "" {
		return ""
	}
	return "; sample=all, or more named columns, would keep them"
}

// widerType returns a type for both the values of a column and those that did not fit it.
func (r *Report) widerType(col int) string {
	const intDigits, maxDigits = 19, 38
	class, storage, name := r.SQL.Mismatches[col].Class, r.Fields[col].Type, r.typeName(col)
	if class != readoptions.IntegerClass && class != readoptions.NumberClass {
		return "TEXT"
	}
	var digits, scale int
	_, err := fmt.Sscanf(name, "DECIMAL(%d,%d)", &digits, &scale)
	fitsBigint := storage == column.Bool || storage == column.Int && name != "UBIGINT" && name != "UHUGEINT"
	switch {
	case err == nil && scale+intDigits <= maxDigits:
		return fmt.Sprintf("DECIMAL(%d, %d)", maxDigits, scale)
	case fitsBigint && class == readoptions.IntegerClass:
		return "BIGINT"
	case fitsBigint:
		return "DOUBLE"
	}
	return "TEXT"
}
