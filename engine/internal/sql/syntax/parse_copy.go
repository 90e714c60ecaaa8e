package syntax

import (
	"math"
	"strings"

	address "github.com/eau2db/eau2/internal/objstore"

	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/internal/destination"
)

const copyUsage = "COPY t TO 'file' [(option value, …)], or COPY (SELECT …) TO 'file' …"

func (p *parser) copy() (Statement, error) {
	st := &Copy{}
	var into *Change
	var err error
	switch {
	case p.i < p.end && p.kind(p.i) == openToken:
		lo, hi := p.i+1, p.mate(p.i)
		if st.Query, err = parseQuery(p.Tokens, lo, hi); err != nil {
			return nil, err
		}
		p.i = hi + 1
	case p.kind(p.i) == stringToken:
		st.Table, err = p.file(copyUsage)
	default:
		lo := p.i
		if st.Table, err = p.table(copyUsage); err == nil && p.kind(p.i) == openToken {
			into, err = p.copyColumns(st, lo)
		}
	}
	if err != nil {
		return nil, err
	}
	if st.Query == nil && !st.Table.File && p.accept("from") {
		return p.copyFrom(st.Table, into)
	}
	if !p.accept("to") {
		return nil, p.expected("TO", copyUsage)
	}
	at := p.i
	if p.accept("stdout") {
		st.Path = Ref{Name: destination.Standard, File: true, Pos: int(p.all[at].pos)}
	} else if st.Path, err = p.file(copyUsage); err != nil {
		return nil, err
	}
	st.Path.Name = address.Canonical(st.Path.Name)
	st.Format, st.Options.Compression = format.OfFile(st.Path.Name), format.CompressionOf(address.Name(st.Path.Name))
	if err := p.copyOptions(copyUsage, func(o option) error { return p.copyOption(st, o) }); err != nil {
		return nil, err
	}
	if st.PartitionBy != nil && st.Path.Name == destination.Standard {
		return nil, p.Errorf(at, "name a new folder", "standard output cannot have the folders of PARTITION_BY")
	}
	if st.Format == nil && (st.Path.Name == destination.Standard || st.PartitionBy != nil) {
		st.Format = format.OfFile(".csv")
	}
	if st.Format == nil {
		return nil, p.Errorf(at, "the endings are "+format.Endings()+"; (FORMAT csv) writes CSV to any file", "%q does not have the ending of a known format", address.Parse(st.Path.Name))
	}
	st.Options.Macros = strings.HasSuffix(strings.ToLower(address.Name(st.Path.Name)), ".xlsm")
	if st.Options.Typing != format.Untyped && st.Format.Open == nil && st.Format != format.XLSX {
		return nil, p.Errorf(at, "", "%s has only strings for times and lists: parquet and arrow have types", st.Format.Name)
	}
	if (st.DateFormat != "" || st.TimestampFormat != "") && (st.Format.Open != nil || st.Format == format.XLSX) {
		return nil, p.Errorf(at, "", "%s has no format for dates: csv and json have", st.Format.Name)
	}
	if err := st.Format.Check(st.Options); err != nil {
		return nil, p.Wrap(at, "", err)
	}
	return p.finish(st, copyUsage)
}

const copyFromUsage = "COPY t FROM 'file' [(option value, …)]"

// copyFrom reads the rest of COPY t FROM 'file', which is LOAD 'file' INTO t WITH (append=true).
func (p *parser) copyFrom(t Ref, into *Change) (Statement, error) {
	st := &Load{Table: t, Append: true, Into: into}
	var err error
	if st.Path, err = p.file(copyFromUsage); err != nil {
		return nil, err
	}
	all := fileOptions{&st.Options, map[string]option{}}
	err = p.copyOptions(copyFromUsage, func(o option) error {
		if f, _ := format.Named(strings.ToLower(o.value)); o.name == "format" && f != nil && f.Open != nil {
			return nil // the file shows its format
		}
		if into != nil && KeywordIn(o.name, "columns", "append", "filename") {
			return p.Errorf(o.at, "", "a list of columns does not go with the option %s", o.name)
		}
		return p.loadOption(st, all, o)
	})
	if err == nil {
		err = p.settleLoad(st, all)
	}
	if err != nil {
		return nil, err
	}
	return p.finish(st, copyFromUsage)
}

// copyOptions reads (option value, …), or the same without parentheses, as older versions of
// PostgreSQL have it: WITH CSV HEADER DELIMITER ';'. It calls set for each.
func (p *parser) copyOptions(usage string, set func(option) error) error {
	with := p.accept("with")
	if p.acceptKind(openToken) {
		return p.options(usage, set)
	}
	if with && p.i >= p.end {
		return p.expected("an option", usage)
	}
	for p.i < p.end {
		o := option{name: strings.ToLower(p.value(p.i)), at: p.i, value: "true", of: p.i}
		p.i++
		switch {
		case o.name == "csv":
			o.name, o.value = "format", "csv"
		case o.name != "header":
			p.accept("as")
			if p.i >= p.end {
				return p.expected("a value of option "+o.name, usage)
			}
			o.value, o.of = p.value(p.i), p.i
			p.i++
		}
		if err := set(o); err != nil {
			return err
		}
	}
	return nil
}

const copyOptionsHint = "the options are FORMAT csv|tsv|json|jsonl|parquet|arrow|sor|xlsx, HEADER true|false, SHEET name, DELIMITER character, NULL text, ESCAPE_FORMULAS true|false, TYPED true|false, COMPRESSION gzip|zstd|snappy|none, DATEFORMAT text, TIMESTAMPFORMAT text, ROW_GROUP_SIZE rows, PARTITION_BY (column, …) and OVERWRITE_OR_IGNORE true|false"

// copyOption sets an option.
func (p *parser) copyOption(st *Copy, o option) (err error) {
	switch o.name {
	case "format":
		f, err := format.Named(strings.ToLower(o.value))
		if err != nil {
			return p.Wrap(o.of, "", err)
		}
		if st.Format == nil || f.Name != "json" || st.Format.Name != "jsonl" { // DuckDB calls both json
			st.Format = f
		}
	case "header":
		with, err := p.flag(o, copyOptionsHint)
		st.Options.NoHeader = !with
		return err
	case "delimiter", "delim", "sep":
		st.Options.Delimiter, err = p.delimiter(o, copyOptionsHint)
	case "null", "nullstr":
		st.Options.Null = o.value
	case "sheet":
		st.Options.Sheet = o.value
	case "escape_formulas":
		st.Options.EscapeFormulas, err = p.flag(o, copyOptionsHint)
	case "times", "typed":
		on, err := p.flag(o, copyOptionsHint)
		st.HasTyping = true
		st.Options.Typing = max(st.Options.Typing, format.TypingOf(on, on && o.name == "typed"))
		return err
	case "partition_by":
		return p.partitionBy(st, o)
	case "overwrite_or_ignore":
		st.Overwrites, err = p.flag(o, copyOptionsHint)
	case "row_group_size":
		var rows int64
		rows, err = p.count(o, 1)
		st.Options.GroupRows = int(min(rows, math.MaxInt32))
	case "dateformat", "date_format":
		st.DateFormat, err = p.timeFormat(o)
	case "timestampformat", "timestamp_format":
		st.TimestampFormat, err = p.timeFormat(o)
	case "compression", "codec":
		if st.Options.Compression = strings.ToLower(o.value); st.Options.Compression == "uncompressed" {
			st.Options.Compression = format.Uncompressed
		}
	default:
		return p.Errorf(o.at, copyOptionsHint, "unknown option %s", p.value(o.at))
	}
	return err
}

// partitionBy reads the columns of the option PARTITION_BY: a name, or several in parentheses.
func (p *parser) partitionBy(st *Copy, o option) error {
	const usage = "PARTITION_BY (column, …)"
	if o.of != o.at {
		st.PartitionBy = []Ref{{Name: o.value, Pos: int(p.all[o.of].pos)}}
		return nil
	}
	if !p.acceptKind(openToken) {
		return p.expected("a list of columns", usage)
	}
	for {
		if p.i >= p.end || !p.isName(p.i) && !p.isString(p.i) {
			return p.expected("a column", usage)
		}
		st.PartitionBy = append(st.PartitionBy, Ref{Name: p.value(p.i), Pos: int(p.all[p.i].pos)})
		p.i++
		if p.acceptKind(closeToken) {
			return nil
		}
		if !p.acceptKind(commaToken) {
			return p.expected(", or )", usage)
		}
	}
}
