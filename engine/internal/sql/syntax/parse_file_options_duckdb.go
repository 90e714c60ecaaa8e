package syntax

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/sor"
)

// jsonLayouts has the values of the option format that DuckDB has for JSON, and says for each
// whether the objects are in an array.
var jsonLayouts = map[string]readoptions.Choice{
	"array": readoptions.Yes, "newline_delimited": readoptions.No, "nd": readoptions.No, "unstructured": readoptions.No,
}

// fileOptions collects the options that say how to read a file.
type fileOptions struct {
	*sor.Options
	given map[string]option // the options by their names
}

// has reports whether one of some options is given.
func (o fileOptions) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return o.given[name].name != "" })
}

// duckDBOption is fileOption for the options that only SQL has.
func (p *parser) duckDBOption(o *readoptions.Options, given option) (known bool, err error) {
	choice := func(c *readoptions.Choice) {
		var yes bool
		yes, err = p.flag(given, "")
		*c = readoptions.Choose(yes)
	}
	switch given.name {
	case "union_by_name":
		choice(&o.UnionByName)
	case "hive_partitioning":
		choice(&o.Partitions)
	case "hive_types":
		o.PartitionTypes, err = p.partitionTypes(given)
		o.Partitions = cmp.Or(o.Partitions, readoptions.Yes)
	case "hive_types_autocast":
		var infers bool
		infers, err = p.flag(given, "")
		o.PartitionsAsText = !infers
	case "allow_empty":
		o.AllowsNoFiles, err = p.flag(given, "")
	case "null_padding":
		choice(&o.Padding)
	case "ignore_errors":
		choice(&o.IgnoreErrors)
	case "auto_detect": // see settleOptions
		_, err = p.flag(given, "")
	case "normalize_names":
		o.NormalizeNames, err = p.flag(given, "")
	case "names", "column_names":
		o.Names, err = p.nameList(given)
	case "dateformat", "date_format":
		o.DateFormat, err = p.timeFormat(given)
	case "timestampformat", "timestamp_format":
		o.TimestampFormat, err = p.timeFormat(given)
	default:
		return p.rejectsOption(&o.Rejects, given)
	}
	return true, err
}

// nameList returns the value of an option that is a list of names, such as ['a', 'b'].
func (p *parser) nameList(o option) (names []string, err error) {
	wrong := p.Errorf(o.of, "", "%s is a list such as ['id', 'name']", o.name)
	if p.kind(o.of) != bracketToken {
		return nil, wrong
	}
	seen := map[string]bool{}
	for i, end := o.of+1, p.mate(o.of); i < end; i += 2 {
		name := p.value(i)
		if !p.isString(i) || name == "" || i+1 < end && p.kind(i+1) != commaToken {
			return nil, wrong
		}
		if seen[strings.ToLower(name)] {
			return nil, p.CodedErrorf(sqlstate.DuplicateColumn, i, "", "two columns are called %s", name)
		}
		names, seen[strings.ToLower(name)] = append(names, name), true
	}
	if names == nil {
		return nil, wrong
	}
	return names, nil
}

// timeFormat returns the value of an option that is a format of STRPTIME, or "" for ISO.
func (p *parser) timeFormat(o option) (string, error) {
	if strings.EqualFold(o.value, "iso") {
		return "", nil
	}
	if !p.isString(o.of) || !strings.Contains(o.value, "%") {
		return "", p.bad(o, "a format such as '%d/%m/%Y'", "")
	}
	if err := p.functions.CheckTimeFormat(o.value); err != nil {
		return "", p.Wrap(o.of, "", err)
	}
	return o.value, nil
}

// spelledDate matches the formats of dates that a table reads without help, once it knows their
// order.
var spelledDate = match.Regexp(`^%-?([dmYy])[-/.]%-?([dm])[-/.]%-?([dYy])(?:[ T]%-?H:%M(?::%S(?:\.%f)?)?)?$`)

// orderOfFormat returns the value of the option dates that a format of STRPTIME implies, or "".
func orderOfFormat(format string) string {
	parts := spelledDate().FindStringSubmatch(format)
	if parts == nil {
		return ""
	}
	if order := strings.ToLower(strings.Join(parts[1:], "")); KeywordIn(order, "dmy", "mdy", "ymd") {
		return order
	}
	return ""
}

// settleOptions checks the options of a file together, and sets those that others imply. likely
// is the format that the statement suggests. hasColumns says that a table gives the columns.
func (p *parser) settleOptions(o fileOptions, likely sor.Format, hasColumns bool) error {
	f := cmp.Or(o.Format, likely)
	separated := f != sor.JSON && f != sor.XLSX
	hasColumns = hasColumns || o.Columns != nil
	for _, name := range []string{"names", "column_names"} {
		if given, ok := o.given[name]; ok && hasColumns {
			return p.Errorf(given.at, "", "the columns have their names already: leave out %s", name)
		}
	}
	for _, name := range []string{"columns", "types", "dtypes", "column_types"} {
		if given, ok := o.given[name]; ok && o.SQL.TypeList != nil && len(o.Columns)+len(o.Types) > 0 {
			return p.Errorf(given.at, "", "the columns have their types already: leave out the list of types")
		}
	}
	if given, ok := o.given["auto_detect"]; ok {
		detects, _ := p.flag(given, "") // duckDBOption has checked it
		if !detects && !hasColumns {
			return p.Errorf(given.at, "write columns = {'id': 'BIGINT', …}, or leave out auto_detect", "auto_detect = false needs the columns")
		}
		if !detects && separated {
			withoutDetection(o.Options)
		}
	}
	for _, name := range []string{"on_error", "on_mismatch"} {
		if given, ok := o.given[name]; ok && o.SQL.IgnoreErrors != readoptions.Default {
			return p.Errorf(given.at, "", "ignore_errors decides what %s would: leave out one of them", name)
		}
	}
	if err := p.settleRejects(o); err != nil {
		return err
	}
	_, hasOnError := o.given["on_error"]
	switch {
	case o.SQL.IgnoreErrors == readoptions.Yes && separated: // elsewhere such a value is NULL
		o.OnMismatch = sor.MismatchSkip
	case o.SQL.IgnoreErrors == readoptions.No:
		o.OnError, o.OnMismatch = sor.FailLoad, sor.MismatchFail
	case o.SQL.IgnoreErrors == readoptions.Default && o.SQL.Padding == readoptions.No && !hasOnError:
		o.OnError = sor.FailLoad
	}
	o.Dates = cmp.Or(o.Dates, orderOfFormat(cmp.Or(o.SQL.DateFormat, o.SQL.TimestampFormat)))
	p.settleCSV(o)
	return p.settleJSON(o, hasColumns)
}

// withoutDetection gives the dialect of a CSV the defaults of RFC 4180, without a header.
func withoutDetection(o *sor.Options) {
	if o.Header == sor.AnyHeader {
		o.Header = sor.NoHeader
	}
	if o.Delimiter == 0 && o.CSV.Separator == "" {
		o.Delimiter = ','
	}
}

// formatOfFunction returns the format in the name of a function such as READ_JSON, if it is one
// without delimiters.
func formatOfFunction(name string) sor.Format {
	switch {
	case strings.Contains(name, "JSON"):
		return sor.JSON
	case strings.Contains(name, "XLSX"):
		return sor.XLSX
	}
	return sor.Any
}

// settleLoad is settleOptions for a LOAD, which keeps the spelling of dates.
func (p *parser) settleLoad(st *Load, o fileOptions) error {
	likely := sor.Any
	switch fileformat.OfName(st.Path.Name) {
	case fileformat.JSON, fileformat.JSONL:
		likely = sor.JSON
	case fileformat.Excel:
		likely = sor.XLSX
	}
	if err := p.settleOptions(o, likely, st.Append); err != nil {
		return err
	}
	for _, name := range []string{"dateformat", "date_format", "timestampformat", "timestamp_format"} {
		given, ok := o.given[name]
		switch {
		case !ok, strings.EqualFold(given.value, "iso"), o.Dates != "" && orderOfFormat(given.value) == o.Dates:
		case st.Append && strings.HasPrefix(name, "date"):
			o.SQL.Casts.DateFormat = given.value
		case st.Append:
			o.SQL.Casts.TimestampFormat = given.value
		default:
			return p.Errorf(given.of, "INSERT INTO … or CREATE TABLE … AS SELECT * FROM read_csv('file', "+name+" = …) converts any format",
				"a load keeps the text of dates, and takes only one order of day, month and year in digits, such as '%%d/%%m/%%Y'")
		}
	}
	if err := p.checkLoadEach(st); err != nil {
		return err
	}
	if err := p.NumberTypes(o.Options, 0); err != nil {
		return err
	}
	return p.checkLoadOptions(st, o)
}
