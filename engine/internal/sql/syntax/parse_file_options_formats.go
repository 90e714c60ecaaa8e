package syntax

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/sor"
)

// maxRowBytes is the most to which an option raises the limit of a row.
const maxRowBytes = 128 << 20

// formatOption is fileOption for the options of DuckDB that concern one format.
func (p *parser) formatOption(o *sor.Options, given option) (known bool, err error) {
	var yes bool
	var n int64
	switch given.name {
	case "null", "nullstr":
		o.CSV.Null = given.value
		if p.hasList(given) {
			o.SQL.Fields.Nulls, err = p.textList(given)
			o.CSV.Null = cmp.Or(o.SQL.Fields.Nulls...)
		}
	case "allow_quoted_nulls":
		yes, err = p.flag(given, "")
		o.SQL.Fields.QuotedNulls = readoptions.Choose(yes)
	case "force_not_null":
		o.SQL.Fields.NotNull, err = p.textList(given)
	case "strict_mode", "rfc_4180":
		yes, err = p.flag(given, "")
		o.SQL.Strict = readoptions.Choose(yes)
	case "auto_type_candidates":
		o.SQL.Candidates, err = p.typeCandidates(given)
	case "max_line_size", "maximum_line_size":
		n, err = p.count(given, 1)
		o.SQL.MaxRow = int(min(n, maxRowBytes))
	case "maximum_object_size":
		n, err = p.count(given, 0)
		o.SQL.MaxRow = int(min(max(n, sor.DefaultMaxRow), maxRowBytes))
	case "array":
		yes, err = p.flag(given, "")
		o.Format, o.SQL.InArray = sor.JSON, readoptions.Choose(yes)
	case "records":
		if !strings.EqualFold(given.value, "auto") {
			yes, err = p.flag(given, "")
			o.SQL.JSON.Whole = o.SQL.JSON.Whole || !yes
		}
	case "maximum_depth": // see settleJSON
		_, err = p.count(given, -1)
	case "map_inference_threshold":
		if n, err = p.count(given, -1); n >= 0 {
			o.SQL.JSON.MapKeys = int(min(max(n, 1), math.MaxInt32))
		}
	case "field_appearance_threshold":
		share, invalid := strconv.ParseFloat(given.value, 64)
		if invalid != nil || share < 0 || share > 1 {
			err = p.bad(given, "a number from 0 to 1", "")
		}
		o.SQL.JSON.RareKeys = share > 0
	case "binary_as_string":
		o.SQL.Parquet.BinaryAsText, err = p.flag(given, "")
	case "file_row_number":
		o.SQL.Parquet.RowNumbers, err = p.flag(given, "")
	default:
		return p.inertOption(given)
	}
	return true, err
}

// unsupportedOptions has a hint for each option of DuckDB that eau2 follows only with its default
// value, if there is one.
var unsupportedOptions = map[string]struct{ usual, hint string }{
	"encryption_config":           {"", "decrypt the file with the program that wrote it"},
	"schema":                      {"", "choose, rename and cast the columns in SELECT"},
	"bound_schema":                {"", "choose, rename and cast the columns in SELECT"},
	"int96_as":                    {"timestamp", "timestamps keep their nanoseconds without it"},
	"utf8_validation":             {"", "the strings of a Parquet file are read as they are"},
	"convert_strings_to_integers": {"false", "types = {'name': 'BIGINT'} converts the strings of a column"},
	"geojson":                     {"false", "rows = 'features' makes a row of each feature"},
}

// inertOption is fileOption for the options that set nothing: they tune DuckDB, name what eau2
// detects in any case, or are not supported.
func (p *parser) inertOption(given option) (known bool, err error) {
	switch given.name {
	case "parallel", "can_have_nan", "debug_use_openssl", "force_match":
		_, err = p.flag(given, "")
	case "buffer_size", "files_to_sniff", "maximum_sample_files", "explicit_cardinality":
		_, err = p.count(given, -1)
	case "parquet_version", "prefetch_strategy", "column_statistics":
	case "new_line":
		if !KeywordIn(given.value, `\n`, `\r`, `\r\n`, "\n", "\r", "\r\n") {
			err = p.bad(given, `'\n', '\r' or '\r\n'`, "")
		}
	case "compression", "codec":
		if !KeywordIn(strings.ToLower(given.value), "auto", "auto_detect", "infer", "none", "uncompressed",
			"gzip", "zstd", "bzip2", "snappy", "brotli", "lz4", "lz4_raw") {
			err = p.bad(given, "auto, none, gzip, zstd or bzip2", "")
		}
	default:
		refusal, ok := unsupportedOptions[given.name]
		if ok && (refusal.usual == "" || !strings.EqualFold(given.value, refusal.usual)) {
			err = p.CodedErrorf(sqlstate.FeatureNotSupported, given.at, refusal.hint,
				"the option %s is not supported", given.name)
		}
		return ok, err
	}
	return true, err
}

// settleCSV sets what the options for separated values imply together.
func (p *parser) settleCSV(o fileOptions) {
	fields := &o.SQL.Fields
	if fields.QuotedNulls == readoptions.Yes && o.CSV.Null == "" {
		fields.Nulls = []string{""}
	}
	isWide := p.Dialect.Rules().WideCSVOptions && p.Version() != sqltext.NoVersion // older views keep their rows
	if fields.QuotedNulls == readoptions.Default && o.has("nullstr") && isWide {
		fields.QuotedNulls, fields.WarnsOfQuoted = readoptions.Yes, true
	}
	if isWide {
		fields.TrailingComments, o.SQL.Thousands = o.CSV.Comment != "", o.given["thousands"].value != ""
	}
	if o.SQL.Strict == readoptions.Yes {
		o.SQL.Padding = cmp.Or(o.SQL.Padding, readoptions.No)
	}
	refusesRows := o.SQL.Strict == readoptions.Yes || o.has("max_line_size", "maximum_line_size")
	if refusesRows && !o.has("on_error") && o.SQL.IgnoreErrors == readoptions.Default {
		o.OnError = sor.FailLoad
	}
	if o.SQL.ChoosesTypes() {
		o.Sample = cmp.Or(o.Sample, -1)
	}
}

// settleJSON sets what maximum_depth implies, which limits only types that are inferred.
func (p *parser) settleJSON(o fileOptions, hasColumns bool) error {
	given, json := o.given["maximum_depth"], &o.SQL.JSON
	depth, err := strconv.Atoi(given.value)
	if err != nil || depth < 0 || hasColumns {
		return nil
	}
	json.Whole = json.Whole || depth == 0
	if !json.Whole { // the object of a row is the first level
		depth--
	}
	json.Depth, json.Raw = depth, json.Raw || depth == 0
	o.AllText = o.AllText || json.Raw
	if json.Raw && o.Types != nil {
		return p.Errorf(given.at, "cast the columns in SELECT", "this maximum_depth leaves no column for types")
	}
	return nil
}

// checkLoadOptions returns an error for the options that only a query can follow.
func (p *parser) checkLoadOptions(st *Load, o fileOptions) error {
	var names []string
	if !st.Append { // otherwise the table gives the types
		names = []string{"hive_types", "maximum_depth", "map_inference_threshold", "auto_type_candidates"}
	}
	if o.SQL.AllowsNoFiles {
		names = append(names, "allow_empty")
	}
	for _, name := range names {
		if given, ok := o.given[name]; ok {
			return p.CodedErrorf(sqlstate.FeatureNotSupported, given.at,
				"write INSERT INTO … or CREATE TABLE … AS with a function such as read_csv",
				"only a query takes this value of %s", name)
		}
	}
	return nil
}

// optionsOfReader returns the options that the name of a function such as READ_SOR implies, or nil.
func optionsOfReader(name string) *sor.Options {
	o := &sor.Options{}
	switch {
	case tableFormatOf(name) != "":
		o.SQL.Table.Format = tableFormatOf(name)
	case name == "READ_SOR":
		o.Format = sor.SoR
	case name == "SNIFF_CSV":
		o.SQL.Sniff = true
	case strings.Contains(name, "JSON_OBJECTS"):
		o.AllText, o.SQL.JSON = true, readoptions.JSON{Whole: true, Raw: true}
		if name == "READ_NDJSON_OBJECTS" {
			o.SQL.InArray = readoptions.No
		}
	default:
		return nil
	}
	return o
}
