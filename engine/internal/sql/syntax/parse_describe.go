package syntax

import (
	"strings"

	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/sqlstate"
)

const describeUsage = "DESCRIBE t, or DESCRIBE SELECT …"

// described reads a table, a file or a query after DESCRIBE or SUMMARIZE.
func (p *parser) described(usage string) (t Ref, q *Query, err error) {
	switch {
	case p.i < p.end && (p.startsQuery(p.i) || p.kind(p.i) == openToken):
		q, err = p.query(usage)
	case p.i < p.end && p.kind(p.i) == stringToken:
		t, err = p.file(usage)
	default:
		p.accept("table")
		t, err = p.table(usage)
	}
	return t, q, err
}

func (p *parser) describe(usage string) (Statement, error) {
	t, q, err := p.described(usage)
	if err != nil {
		return nil, err
	}
	return p.finish(&Describe{Table: t, Query: q}, usage)
}

const summarizeUsage = "SUMMARIZE t, or SUMMARIZE SELECT …"

func (p *parser) summarize() (Statement, error) {
	t, q, err := p.described(summarizeUsage)
	if err != nil {
		return nil, err
	}
	return p.finish(&Summarize{Table: t, Query: q}, summarizeUsage)
}

// pragma reads PRAGMA table_info('t'), which is DESCRIBE t, or a PRAGMA that is a setting.
func (p *parser) pragma() (Statement, error) {
	if p.is(1, tuningPragmas...) && p.end == 2 {
		return &NoOp{What: "PRAGMA " + strings.ToLower(p.raw(1)), Why: onlyTunes, Warns: true}, nil
	}
	if p.isOp(2, "=") && p.isPragmaSetting(1) {
		return p.set()
	}
	if !p.is(1, "table_info") || p.kind(2) != openToken || !p.isName(3) && p.kind(3) != stringToken || p.kind(4) != closeToken {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, 0,
			"PRAGMA table_info('t') is DESCRIBE t; SHOW ALL lists the settings", "this PRAGMA is not supported")
	}
	p.i = 5
	return p.finish(&Describe{Table: Ref{Name: p.value(3), Pos: p.Pos(3)}}, describeUsage)
}

// options maps to the program options that do what other databases do by a statement or setting.
var options = map[string]optionerr.Option{
	"variables": "Memory", "settings": "Memory", "status": "Memory",
	"grant": "TokenFile", "revoke": "TokenFile",
	"database": "Dir",
}

// withOption returns e with the option for a word, if there is one, as its cause.
func withOption(e *Error, word string) *Error {
	if o, ok := options[strings.ToLower(word)]; ok {
		e.Code = sqlstate.Of(e) // the former cause may have had it
		e.Err = o
	}
	return e
}
