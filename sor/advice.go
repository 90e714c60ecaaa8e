package sor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/readoptions"
)

// option returns an option as the statement would give it.
func (w *warningList) option(text string) string {
	switch {
	case w.statement.File == "":
		return "the option " + text
	case w.statement.Appends:
		return "WITH (" + text + ")"
	case w.statement.Table != "":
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

func (w *warningList) quotedName(col int) string {
	if w.statement.QuoteName == nil {
		return w.Fields[col].Name
	}
	return w.statement.QuoteName(w.Fields[col].Name)
}

// adviceForTypes says how the statement gives types, each of which is written as "name TYPE".
func (w *warningList) adviceForTypes(types []string) string {
	list := strings.Join(types, ", ")
	if w.statement.HasList {
		return list + " in the list of columns"
	}
	return w.option("types=" + quoted(list))
}

// adviceForMismatches says what would have kept the values that did not fit some columns.
func (w *warningList) adviceForMismatches(cols []int) string {
	var parts []string
	switch {
	case w.statement.Appends:
		for _, col := range cols {
			parts = append(parts, "ALTER COLUMN "+w.quotedName(col)+" TYPE "+w.widerType(col))
		}
		return "ALTER TABLE " + w.statement.Table + " " + strings.Join(parts, ", ") + " before the load"
	case !slices.ContainsFunc(cols, func(col int) bool { return !w.Sampled(col) }):
		return w.option("sample=all")
	}
	for _, col := range cols {
		parts = append(parts, w.quotedName(col)+" "+w.widerType(col))
	}
	return w.adviceForTypes(parts)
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
