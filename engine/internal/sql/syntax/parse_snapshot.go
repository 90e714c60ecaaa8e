package syntax

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// tableFormatOf returns the table format that a function such as ICEBERG_SCAN reads, or "".
func tableFormatOf(function string) string {
	switch function {
	case "ICEBERG_SCAN":
		return "Iceberg"
	case "DELTA_SCAN":
		return "Delta"
	}
	return ""
}

const (
	icebergOptionsHint = "the options are snapshot_from_id=id, snapshot_from_timestamp=time, version=name of the " +
		"metadata, allow_moved_paths=true|false and filename=true|false|name"
	deltaOptionsHint = "the options are version=number and filename=true|false|name"
	AtIsFor          = "AT is for Iceberg and Delta tables, and for those with the option history"
	atHint           = "write AT (VERSION => 12) or AT (TIMESTAMP => '2024-01-31 12:00:00')"
)

// tableOption sets an option of ICEBERG_SCAN or DELTA_SCAN.
func (p *parser) tableOption(o *readoptions.Table, function string, given option) (err error) {
	switch {
	case function == "DELTA_SCAN" && given.name == "version":
		return p.setSnapshot(o, given, false)
	case function == "DELTA_SCAN":
		return p.Errorf(given.at, deltaOptionsHint, "%s has no option %s", function, p.value(given.at))
	case given.name == "snapshot_from_id", given.name == "snapshot_from_timestamp":
		return p.setSnapshot(o, given, given.name == "snapshot_from_timestamp")
	case given.name == "version":
		o.Metadata = strings.TrimPrefix(given.value, "?") // DuckDB's word for the latest
	case given.name == "allow_moved_paths":
		o.MovedPaths, err = p.flag(given, "")
	case given.name == "metadata_compression_codec": // the content tells
		if !KeywordIn(given.value, "gzip", "none") {
			err = p.bad(given, "gzip or none", "")
		}
	default:
		err = p.Errorf(given.at, icebergOptionsHint, "%s has no option %s", function, p.value(given.at))
	}
	return err
}

// setSnapshot chooses a snapshot by an option whose first token has been read. A time may have the
// name of its type before it.
func (p *parser) setSnapshot(o *readoptions.Table, given option, byTime bool) error {
	if o.Snapshot != "" || o.Time != "" {
		return p.Errorf(given.at, "leave out one of them", "the snapshot is chosen twice")
	}
	if byTime && p.is(given.of, "timestamp", "timestamptz", "date") && p.kind(p.i) == stringToken {
		given.value, given.of = p.value(p.i), p.i
		p.i++
	}
	switch _, isTime := sqltype.Timestamp.Time(given.value); {
	case byTime && !isTime:
		return p.bad(given, "a literal such as '2024-01-31 12:00:00'", "")
	case byTime:
		o.Time = given.value
	case given.value == "" || p.kind(given.of) != numberToken && !p.isString(given.of):
		return p.bad(given, "a number, or the name of a branch or a tag in quotes", "")
	default:
		o.Snapshot = given.value
	}
	return nil
}

// isAt reports whether AT (VERSION => …) or AT (TIMESTAMP => …) follows. Without the arrow, AT is
// an alias with the names of columns.
func (p *parser) isAt() bool {
	return p.is(p.i, "at") && p.kind(p.i+1) == openToken && p.kind(p.i+3) == assignToken
}

// atSnapshot reads what isAt has found into t.
func (p *queryParser) atSnapshot(t *ast.Source) {
	given := option{name: strings.ToLower(p.raw(p.i + 2)), at: p.i + 2, of: p.i + 4, value: p.value(p.i + 4)}
	if !p.is(given.at, "version", "timestamp") {
		p.fail(given.at, atHint, "unexpected %s", p.raw(given.at))
	}
	if !p.hasSnapshots(t) {
		p.fail(p.i, "", AtIsFor)
	}
	if name, ok := t.Of.(*ast.Name); ok && !name.IsFile() {
		if t.At != nil {
			p.fail(given.at, "leave out one of them", "the snapshot is chosen twice")
		}
		t.At, p.i = &ast.At{ByTime: given.name == "timestamp"}, given.of
		p.expr(&t.At.X)
		p.expectKind(closeToken)
		return
	}
	t.Options = cmp.Or(t.Options, &sor.Options{})
	p.i = given.of + 1
	p.check(p.setSnapshot(&t.Options.SQL.Table, given, given.name == "timestamp"))
	if !p.acceptKind(closeToken) {
		p.fail(p.i, atHint, "after a file, AT takes only a literal")
	}
}

// hasSnapshots reports whether t may have a history, or be an Iceberg or Delta table.
func (p *queryParser) hasSnapshots(t *ast.Source) bool {
	switch of := t.Of.(type) {
	case *ast.Name:
		return !p.is(of.Hi-2, "information_schema")
	case *ast.Call:
		return Readers[strings.ToLower(of.Name)]
	}
	return false
}
