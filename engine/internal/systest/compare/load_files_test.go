package compare

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// file is a generated file, in any format.
type file struct {
	names []string
	rows  [][]string
	types []string // those of the columns in Parquet

	delimiter    string // "" is a comma
	top          string // text above the header
	hasNoHeader  bool
	quotesAll    bool // numbers are in quotes, too
	quotesNone   bool
	isArray      bool // of JSON
	lacksBracket bool
}

// keep leaves the columns at some positions, in that order.
func (f *file) keep(positions ...int) {
	some := func(all []string) (kept []string) {
		for _, at := range positions {
			kept = append(kept, all[at])
		}
		return kept
	}
	f.names, f.types = some(f.names), some(f.types)
	for i, row := range f.rows {
		f.rows[i] = some(row)
	}
}

func (f *file) rename(change func(string) string) {
	for i, name := range f.names {
		f.names[i] = change(name)
	}
}

// text returns the file in a format. For Parquet it is the CSV from which that is made.
func (f *file) text(format string) string {
	var lines []string
	add := func(before, between, after string, row []string, write func(col int, cell string) string) {
		cells := make([]string, len(row))
		for col, cell := range row {
			cells[col] = write(col, cell)
		}
		lines = append(lines, before+strings.Join(cells, between)+after)
	}
	if !f.hasNoHeader && (format == "csv" || format == "parquet") {
		add("", cmp.Or(f.delimiter, ","), "", f.names, f.csvField)
	}
	for _, row := range f.rows {
		switch format {
		case "json":
			add("{", ",", "}", row, f.jsonMember)
		case "sor":
			add("<", "><", ">", row, f.sorField)
		default:
			add("", cmp.Or(f.delimiter, ","), "", row, f.csvField)
		}
	}
	switch {
	case f.isArray && f.lacksBracket:
		return "[\n" + strings.Join(lines, ",\n")
	case f.isArray:
		return "[\n" + strings.Join(lines, ",\n") + "\n]\n"
	}
	return f.top + strings.Join(append(lines, ""), "\n")
}

func (f *file) csvField(_ int, cell string) string {
	needsQuotes := f.quotesAll || cell == "" || strings.ContainsAny(cell, ",\"\n")
	switch {
	case cell == null:
		return ""
	case needsQuotes && !f.quotesNone:
		return `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
	}
	return cell
}

func (f *file) sorField(_ int, cell string) string {
	switch {
	case cell == null:
		return ""
	case f.quotesAll || cell == "" || strings.ContainsAny(cell, " \""):
		return `"` + cell + `"`
	}
	return cell
}

func (f *file) jsonMember(col int, cell string) string {
	key := `"extra":`
	if col < len(f.names) {
		key = `"` + f.names[col] + `":`
	}
	switch {
	case cell == null:
		return key + "null"
	case !f.quotesAll && json.Valid([]byte(cell)):
		return key + cell
	}
	quoted, _ := json.Marshal(cell) // no string is an error
	return key + string(quoted)
}

// writeFiles makes dir a folder with only the files of a load. db writes those of Parquet.
func (l *load) writeFiles(t *testing.T, db engine.Querier, dir string) {
	check := func(err error) {
		if err != nil {
			t.Errorf("the files of load %d: %v", l.number, err)
		}
	}
	check(os.RemoveAll(dir))
	check(os.Mkdir(dir, 0o700))
	for i, f := range l.files {
		path, text := filepath.Join(dir, l.fileName(fmt.Sprint(i+1))), []byte(f.text(l.format))
		if l.isCompressed {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			w.Write(text) // a Buffer has no errors
			w.Close()
			text = packed.Bytes()
		}
		if l.format != "parquet" {
			check(os.WriteFile(path, text, 0o600))
			continue
		}
		source := filepath.Join(dir, fmt.Sprint("source", i))
		check(os.WriteFile(source, text, 0o600))
		var columns, casts []string
		for col, name := range f.names {
			columns = append(columns, fmt.Sprintf("'c%d': 'TEXT'", col))
			casts = append(casts, fmt.Sprintf(`TRY_CAST(c%d AS %s) AS "%s"`, col, f.types[col], name))
		}
		_, err := engine.Finish(db.Query(t.Context(), fmt.Sprintf(
			"COPY (SELECT %s FROM read_csv('%s', header = true, delimiter = ',', escape = '\"', columns = {%s})) TO '%s'",
			strings.Join(casts, ", "), source, strings.Join(columns, ", "), path)))
		check(err)
	}
}

// layout is an awkward way to write usual values. It changes a load into the table of layoutColumns.
type layout struct {
	name    string
	formats string
	apply   func(l *load, last *file)
}

var layoutColumns = []loadColumn{
	{"id", integerType}, {"qty", integerType}, {"unit_price", doubleType}, {"name", textType},
}

const allFormats, withNames = "csv json sor parquet", "csv json parquet"

var layouts = []layout{
	{"usual files", allFormats, func(*load, *file) {}},
	{"no rows", allFormats, func(_ *load, f *file) { f.rows = nil }},
	{"gzip", "csv json sor", func(l *load, _ *file) { l.isCompressed = true }},
	{"another order", withNames, func(_ *load, f *file) { f.keep(0, 2, 1, 3) }},
	{"upper case", withNames, func(_ *load, f *file) { f.rename(strings.ToUpper) }},
	{"another order in upper case", withNames, func(_ *load, f *file) {
		f.keep(0, 2, 1, 3)
		f.rename(strings.ToUpper)
	}},
	{"another spelling", withNames, func(_ *load, f *file) { f.names[2] = "Unit Price" }},
	{"another order and spelling", withNames, func(_ *load, f *file) {
		f.names = []string{"Id", "Qty.", "Unit Price", "Name"}
		f.keep(0, 2, 1, 3)
	}},
	{"other names", withNames, func(_ *load, f *file) { f.names = []string{"key", "units", "cost", "label"} }},
	{"an empty name", "csv json", func(l *load, f *file) { l.columns[1].name, f.names[1] = "c1", "" }},
	{"no last column", allFormats, func(_ *load, f *file) { f.keep(0, 1, 2) }},
	{"no second column", allFormats, func(_ *load, f *file) { f.keep(0, 2, 3) }},
	{"a further column", allFormats, func(_ *load, f *file) {
		f.keep(0, 1, 2, 3, 1)
		f.names[4] = "remark"
	}},
	{"a list of columns", allFormats, func(l *load, _ *file) { l.list = "(id, qty, unit_price, name)" }},
	{"a list in another order", allFormats, func(l *load, _ *file) { l.list = "(qty, id, unit_price, name)" }},
	{"a list of some columns", allFormats, func(l *load, _ *file) {
		l.list = "(id, name)"
		for _, f := range l.files {
			f.keep(0, 3)
		}
	}},
	{"a long row", "csv json sor", func(_ *load, f *file) { f.rows[2] = append(f.rows[2], "7") }},
	{"a short row", "csv json sor", func(_ *load, f *file) { f.rows[2] = f.rows[2][:3] }},
	{"no header", "csv", func(_ *load, f *file) { f.hasNoHeader = true }},
	{"a title", "csv", func(_ *load, f *file) { f.top = "Sales of March\n\n" }},
	{"semicolons", "csv", func(_ *load, f *file) { f.delimiter = ";" }},
	{"semicolons and decimal commas", "csv", func(_ *load, f *file) {
		f.delimiter, f.quotesNone = ";", true
		for _, row := range f.rows {
			row[2] = strings.Replace(row[2], ".", ",", 1)
		}
	}},
	{"two fields for one column", "csv", func(l *load, _ *file) {
		l.columns = l.columns[2:3]
		for _, f := range l.files {
			f.keep(0, 1)
			f.hasNoHeader = true
		}
	}},
	{"other names above text", "csv", func(l *load, _ *file) {
		l.columns = []loadColumn{{"a", textType}, {"b", textType}, {"c", textType}}
		for _, f := range l.files {
			f.keep(3, 1, 3)
			f.names = []string{"Product", null, "Remark"}
		}
	}},
	{"an array with a bad value", "json", func(_ *load, f *file) { f.isArray, f.rows[2][1] = true, "many" }},
	{"an array without its end", "json", func(_ *load, f *file) { f.isArray, f.lacksBracket = true, true }},
}

func (y layout) fits(format string) bool { return slices.Contains(strings.Fields(y.formats), format) }
