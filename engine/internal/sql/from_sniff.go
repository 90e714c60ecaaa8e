package sql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

const isoDateFormat = "%Y-%m-%d"

// csvDescription is what SNIFF_CSV has found.
type csvDescription struct {
	*readoptions.Dialect
	names, types                []string
	dateFormat, timestampFormat string
}

// sniffCSV returns the row of SNIFF_CSV for a file whose first rows are r.
func (b *binder) sniffCSV(e *ast.Source, r *rel, name string, at int) (*rel, error) {
	t, err := b.fileTable(e, name, at)
	if err != nil {
		return nil, err
	}
	file, ok := t.(interface{ Dialect() *readoptions.Dialect })
	if !ok || file.Dialect() == nil {
		return nil, b.Errorf(at, "", "SNIFF_CSV takes a CSV file")
	}
	o, d := &e.Options.SQL, csvDescription{Dialect: file.Dialect()}
	d.dateFormat = cmp.Or(o.DateFormat, b.commonFormat(t, column.Date, ""))
	d.timestampFormat = cmp.Or(o.TimestampFormat, b.commonFormat(t, column.Timestamp, " %H:%M:%S"))
	var columns, arguments []string
	for _, c := range r.cols {
		typ := nameInDuckDB(c.t)
		d.names, d.types = append(d.names, c.name), append(d.types, typ)
		columns = append(columns,
			fmt.Sprintf(`{"name":%s,"type":%s}`, jsontext.AppendString(nil, c.name), jsontext.AppendString(nil, typ)))
	}
	for _, a := range o.Arguments {
		arguments = append(arguments, a.Name+"="+a.SQL)
	}
	v := &plan.Values{Rows: make([][]column.Value, 1)}
	add := func(name string, t sqltype.Type, value column.Value) {
		v.Add(name, t)
		v.Rows[0] = append(v.Rows[0], value)
	}
	addText := func(name, s string) { add(name, stringType, column.Value{Type: column.String, Str: s, Valid: s != ""}) }
	const none = "(empty)"
	addText("Delimiter", d.Delimiter)
	addText("Quote", cmp.Or(d.Quote, none))
	addText("Escape", cmp.Or(d.Escape, none))
	addText("NewLineDelimiter", d.NewLine)
	addText("Comment", cmp.Or(e.Options.CSV.Comment, none))
	add("SkipRows", intType, column.IntValue(int64(d.Skip)))
	add("HasHeader", sqltype.Type{Storage: column.Bool}, column.BoolValue(d.HasHeader))
	members := []sqltype.Member{{Name: "name", Type: stringType}, {Name: "type", Type: stringType}}
	add("Columns", sqltype.ListOf(sqltype.StructOf(members...)), column.StringValue("["+strings.Join(columns, ",")+"]"))
	addText("DateFormat", d.dateFormat)
	addText("TimestampFormat", d.timestampFormat)
	addText("UserArguments", strings.Join(arguments, ", "))
	addText("Prompt", d.prompt(name, o.Arguments))
	return relOf(v).as(aliasOf(e, "sniff_csv")), nil
}

// commonFormat returns the format that the first values of all columns of a kind have, or "". clock
// is its part after the date. Timestamps in ISO form have none, since their precision may vary.
func (b *binder) commonFormat(t plan.Table, kind column.TextKind, clock string) string {
	var values []string
	var order times.Order
	for col, k := range t.Kinds() {
		if k.Of == kind {
			values, order = append(values, b.firstValues(t, col)...), order|k.Order
		}
	}
	date := isoDateFormat
	switch order & times.Unclear {
	case times.DayFirst:
		date = "%d-%m-%Y"
	case times.MonthFirst:
		date = "%m-%d-%Y"
	}
	if order&times.ShortYears != 0 {
		date = strings.ToLower(date)
	}
	for _, separator := range []string{"-", "/", "."} {
		format := strings.ReplaceAll(date, "-", separator) + clock
		misfits := func(s string) bool {
			fits, _ := parsesAs(s, format) // the format is valid
			return !fits
		}
		if values != nil && !strings.HasPrefix(format, isoDateFormat+" ") && !slices.ContainsFunc(values, misfits) {
			return format
		}
	}
	return ""
}

// prompt returns a query that reads the file without detection.
func (d *csvDescription) prompt(file string, given []readoptions.Argument) string {
	quote := syntax.QuoteString
	arguments := []string{quote(file), "auto_detect=false"}
	add := func(value string, names ...string) {
		if !slices.ContainsFunc(given, func(a readoptions.Argument) bool { return slices.Contains(names, a.Name) }) {
			arguments = append(arguments, names[0]+"="+value)
		}
	}
	add(quote(d.Delimiter), "delim", "delimiter", "sep", "separator")
	add(`'"'`, "quote") // later rows may have quotes, even if the first have none
	add(quote(cmp.Or(d.Escape, d.Quote, `"`)), "escape")
	add("'"+d.NewLine+"'", "new_line")
	arguments = append(arguments, fmt.Sprint("skip=", d.Skip))
	add(fmt.Sprint(d.HasHeader), "header")
	columns := make([]string, len(d.names))
	for i, name := range d.names {
		columns[i] = quote(name) + ": " + quote(d.types[i])
	}
	add("{"+strings.Join(columns, ", ")+"}", "columns")
	if d.dateFormat != "" && d.dateFormat != isoDateFormat {
		add(quote(d.dateFormat), "dateformat", "date_format")
	}
	if d.timestampFormat != "" {
		add(quote(d.timestampFormat), "timestampformat", "timestamp_format")
	}
	for _, a := range given {
		if !syntax.KeywordIn(a.Name, "auto_detect", "skip", "names", "column_names", "types", "dtypes", "column_types") {
			arguments = append(arguments, a.Name+"="+a.SQL)
		}
	}
	return "FROM read_csv(" + strings.Join(arguments, ", ") + ");"
}
