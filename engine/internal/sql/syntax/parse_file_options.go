package syntax

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

const fileOptionsHint = "format=sor|csv|json|xlsx, delimiter=text, header=true|false, quote=character|none, " +
	"escape=character, comment=text, skip=lines, totals=keep|skip, null=text, " +
	"decimal=','|'.', dates=dmy|mdy, encoding=name, rows=key, sheet=name, range='B3:F100', types='column TYPE, …', all_varchar=true|false, " +
	"names=['a', …], normalize_names=true|false, dateformat=text, timestampformat=text, null_padding=true|false, auto_detect=true|false, " +
	"filename=true|false|name, union_by_name=true|false, hive_partitioning=true|false, from=bytes, len=bytes, " +
	"ignore_errors=true|false, store_rejects=true|false, " +
	"on_error=skip|fail, on_mismatch=null|skip|fail and sample=rows|all"

const parquetOptionsHint = "the options are filename=true|false|name, union_by_name=true|false, " +
	"hive_partitioning=true|false, hive_types={'a': TYPE, …}, " +
	"binary_as_string=true|false and file_row_number=true|false"

const sorOptionsHint = "the options for SoR are names=['a', …], types={'a': 'TYPE', …}, columns={'a': 'TYPE', …}, " +
	"header=true|false, skip=lines, null=text, " +
	"sample=rows|all, on_error=skip|fail, on_mismatch=null|skip|fail, from=bytes, len=bytes, dates=dmy|mdy " +
	"and filename=true|false|name"

const readOptionsHint = "the options are " + fileOptionsHint

// parquetOptions has the options that READ_PARQUET knows.
var parquetOptions = WordSet("filename", "union_by_name", "hive_partitioning", "hive_types", "hive_types_autocast",
	"allow_empty", "binary_as_string", "file_row_number", "can_have_nan", "compression", "debug_use_openssl",
	"explicit_cardinality", "parquet_version", "prefetch_strategy", "column_statistics", "encryption_config", "schema",
	"bound_schema", "int96_as", "utf8_validation")

// fileOption sets an option that says how to read a file. known is false if there is no such
// option.
func (p *parser) fileOption(all fileOptions, given option) (known bool, err error) {
	o := all.Options
	all.given[given.name] = given
	value := strings.ToLower(given.value)
	choose := func(want string, set map[string]func()) error {
		if set[value] == nil {
			return p.bad(given, want, "")
		}
		set[value]()
		return nil
	}
	switch given.name {
	case "format":
		if inArray, ok := jsonLayouts[value]; ok {
			o.Format, o.SQL.InArray = sor.JSON, inArray
		} else if value == "auto" {
			o.Format = sor.Any
		} else if o.Format, err = sor.ParseFormat(value); err != nil {
			err = p.bad(given, "sor, csv, json or xlsx", "JSON also has array, newline_delimited, unstructured and auto")
		}
	case "delimiter", "delim", "sep", "separator":
		if given.value == "" || given.value == "\n" {
			o.CSV.Separator = readoptions.NoSeparator
			return true, nil
		}
		if strings.ContainsAny(given.value, "\"\n\r") {
			return true, p.bad(given, `a text such as ';', '\t' or '||'`, "")
		}
		if s := strings.ReplaceAll(given.value, `\t`, "\t"); len(s) == 1 {
			o.Delimiter = s[0]
		} else {
			o.CSV.Separator = s
		}
	case "header":
		var with bool
		with, err = p.flag(given, "")
		o.Header = sor.NoHeader
		if with {
			o.Header = sor.WithHeader
		}
	case "quote":
		o.CSV.Quote = given.value
		if given.value == "" || value == sor.NoQuote {
			o.CSV.Quote = sor.NoQuote
		}
		err = p.csvOption(o, given, "one character, or none")
	case "escape":
		o.CSV.Escape = given.value
		err = p.csvOption(o, given, "one character")
	case "comment":
		o.CSV.Comment = given.value
		err = p.csvOption(o, given, "what such a line begins with")
	case "decimal", "decimal_separator", "thousands":
		point := given.value
		if given.name == "thousands" { // blanks and apostrophes are read in any case
			if point = map[string]string{",": ".", ".": ","}[point]; point == "" && strings.Trim(given.value, " \u00a0\u202f'’") != "" {
				return true, p.bad(given, "',', '.', a blank or an apostrophe", "")
			}
		}
		if point != "" && o.CSV.Decimal != "" && point != o.CSV.Decimal {
			return true, p.Errorf(given.at, "", "decimal and thousands need different separators")
		}
		o.CSV.Decimal = cmp.Or(point, o.CSV.Decimal)
		err = p.csvOption(o, given, "',' or '.'")
	case "encoding":
		o.CSV.Encoding = given.value
		err = p.csvOption(o, given, "one of "+sor.Encodings)
	case "dates":
		o.Dates = value
		if order, _ := times.ParseOrder(value); order == 0 {
			err = p.bad(given, "'dmy', 'mdy' or 'ymd'", "")
		}
	case "rows":
		o.Rows = given.value
	case "sheet":
		o.Sheet = given.value
	case "range":
		o.Range = given.value
		if _, invalid := workbook.ParseRange(o.Range); invalid != nil {
			err = p.bad(given, "cells such as 'B3:F100', 'B3:F' or 'B3'", "")
		}
	case "all_varchar":
		o.AllText, err = p.flag(given, "")
	case "skip":
		var n int64
		n, err = p.count(given, 0)
		o.CSV.Skip = int(n)
	case "from":
		o.From, err = p.count(given, 0)
	case "len":
		o.Len, err = p.count(given, 1)
	case "totals":
		o.CSV.Totals = value
		err = p.csvOption(o, given, "keep or skip")
	case "columns":
		o.Columns, err = p.types(o, given)
	case "types", "dtypes", "column_types":
		if p.hasList(given) {
			o.SQL.TypeList, err = p.typeList(given)
		} else {
			o.Types, err = p.types(o, given)
		}
	case "filename":
		var with bool
		if with, err = p.flag(given, ""); with {
			o.FileColumn = "filename"
		} else if err != nil && p.isString(given.of) && given.value != "" {
			o.FileColumn, err = given.value, nil
		}
	case "on_error":
		err = choose("skip or fail", map[string]func(){"skip": func() { o.OnError = sor.SkipRow }, "fail": func() { o.OnError = sor.FailLoad }})
	case "on_mismatch":
		err = choose("null, skip or fail", map[string]func(){
			"null": func() { o.OnMismatch = sor.MismatchNull }, "skip": func() { o.OnMismatch = sor.MismatchSkip },
			"fail": func() { o.OnMismatch = sor.MismatchFail },
		})
	case "sample", "sample_size":
		o.Sample = -1
		if value != "all" && value != "-1" {
			n, err := p.count(given, 1)
			if err != nil {
				return true, p.bad(given, "a number of rows or all", "")
			}
			o.Sample = int(n)
		}
	default:
		if known, err := p.formatOption(o, given); known {
			return true, err
		}
		return p.duckDBOption(&o.SQL, given)
	}
	return true, err
}

// csvOption returns an error if the CSVOptions of o, which an option has set, are invalid.
func (p *parser) csvOption(o *sor.Options, given option, want string) error {
	if o.CSV.Check() != nil {
		return p.bad(given, want, "")
	}
	return nil
}

// count returns the value of an option that is a whole number, and not below least.
func (p *parser) count(o option, least int64) (int64, error) {
	n, err := strconv.ParseInt(o.value, 10, 64)
	if err != nil || n < least {
		return 0, p.bad(o, "a number from "+strconv.FormatInt(least, 10), "")
	}
	return n, nil
}

// types returns the value of an option that has names of columns and their types.
func (p *parser) types(to *sor.Options, o option) ([]sor.Column, error) {
	s, err := scan("("+o.value+")", Limits{}, p.Dialect, p.escapes)
	if err == nil {
		var columns []sor.Column
		columns, err = (&parser{Tokens: s, i: 1, end: len(s.all) - 1}).loadColumns(to)
		for _, c := range columns {
			if err == nil && !c.Typed {
				return nil, p.Errorf(o.of, "", "column %s has no type: %s is a list such as 'zip STRING, n BIGINT'", c.Name, o.name)
			}
		}
		if err == nil {
			return columns, nil
		}
	}
	code := sqlstate.Of(err)
	if e := (*Error)(nil); errors.As(err, &e) {
		err = errors.New(e.Msg)
	}
	return nil, p.CodedErrorf(code, o.of, "", "%s is a list such as 'zip STRING, n BIGINT': %s", o.name, err)
}

// isFromNode reports whether an option of READ_CSV and the like chooses a file of the node. Both
// names of LOAD do, since all nodes that see a file read it.
func isFromNode(name string) bool {
	return strings.EqualFold(name, "from_node") || strings.EqualFold(name, "from_all")
}

// readOptions reads the options of a function such as READ_CSV into t, from token lo to the closing
// parenthesis.
func (s *Tokens) readOptions(t *ast.Source, function string, lo, end int) error {
	p := &parser{Tokens: s, i: lo, end: end + 1}
	all := fileOptions{cmp.Or(t.Options, &sor.Options{}), map[string]option{}}
	hint := readOptionsHint
	if all.Format == sor.SoR {
		hint = sorOptionsHint
	}
	err := p.options(strings.ToLower(function)+"('file', option = value, …)", func(given option) error {
		if all.SQL.Sniff {
			all.SQL.Arguments = append(all.SQL.Arguments, p.writtenOption(given))
		}
		if isFromNode(given.name) {
			set, err := p.flag(given, "")
			t.FromNode = t.FromNode || set
			return err
		}
		if tableFormatOf(function) != "" && given.name != "filename" {
			return p.tableOption(&all.SQL.Table, function, given)
		}
		if strings.Contains(function, "PARQUET") && !parquetOptions[given.name] {
			return p.Errorf(given.at, parquetOptionsHint, "%s has no option %s", function, p.value(given.at))
		}
		t.Options = all.Options
		known, err := p.fileOption(all, given)
		if !known {
			return p.Errorf(given.at, hint, "unknown option %s", p.value(given.at))
		}
		return err
	})
	if err != nil {
		return err
	}
	sorting.Sort(all.SQL.Arguments, func(a, b readoptions.Argument) int { return cmp.Compare(a.Name, b.Name) })
	isList := p.raw(lo-2) == "]" // what ends before the comma
	if isList && all.SQL.UnionByName == readoptions.No {
		return p.Errorf(all.given["union_by_name"].at, "leave out union_by_name, or write a pattern for the files",
			"the files of a list always have the columns of all")
	}
	return p.settleOptions(all, formatOfFunction(function), false)
}
