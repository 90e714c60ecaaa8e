package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// This file reads DESCRIBE, SUMMARIZE and SHOW within queries.

func (s *Tokens) isInspectionWord(i int) bool {
	return s.is(i, "describe", "desc", "summarize", "show")
}

// startsInspection reports whether one starts at token i, after a parenthesis that may also enclose
// an expression or a join. The words are not reserved, so (show AND x) is about a column.
func (s *Tokens) startsInspection(i int) bool {
	switch {
	case !s.isInspectionWord(i), s.is(i+1, "isnull", "notnull"):
		return false
	case s.startsQuery(i + 1), s.isQuery(i+1, true), s.is(i+1, "table"):
		return true
	case s.is(i, "show") && s.is(i+1, "tables", "functions", "columns", "fields", "create", "chunks", "history",
		"all", "full", "time", "transaction", "session", "grants"):
		return true
	case Readers[strings.ToLower(s.raw(i+1))]:
		return true
	}
	last := i + 1
	for s.isName(last) && s.kind(last+1) == dotToken {
		last += 2
	}
	return (s.isName(last) || s.kind(last) == stringToken) && s.kind(last+1) == closeToken
}

// inspection reads DESCRIBE …, SUMMARIZE … or SHOW ….
func (p *queryParser) inspection() ast.Node {
	lo := p.i
	word := p.upper()
	if word == "SHOW" {
		if !p.is(p.i, "columns", "fields") || !p.is(p.i+1, "from", "in") {
			return p.showBody(lo)
		}
		p.i += 2
	}
	d := &ast.Describe{Summarize: word == "SUMMARIZE"}
	if p.startsQuery(p.i) || p.kind(p.i) == openToken {
		q := p.query()
		d.Of = &ast.Source{Span: q.Span, Of: q}
	} else {
		p.accept("table")
		d.Of = p.table()
	}
	d.Span = p.span(lo)
	return d
}

// showBody reads what follows the SHOW at token lo.
func (p *queryParser) showBody(lo int) *ast.Show {
	if p.is(p.i+1, "tables") {
		p.accept("all", "full")
	}
	inner := &parser{p.Tokens, p.i, p.i}
	for inner.end < p.end && p.kind(inner.end) != closeToken {
		inner.end = p.skip(inner.end)
	}
	st, err := inner.show()
	p.check(err)
	switch st.(type) {
	case BackupStatement: // a remote client answers these itself
		p.failWith(sqlstate.FeatureNotSupported, lo, "", "%s cannot be a subquery", st.Properties().Kind)
	case *Describe, *ShowChunks: // both bind a view, which could be the one that contains them
		isView := p.is(0, "create") && p.next(0, "view") < min(p.next(0, "as"), p.next(0, "table"))
		if isView || p.inMacro {
			p.failWith(sqlstate.FeatureNotSupported, lo, "", "a view or a macro cannot contain this SHOW")
		}
	}
	p.i = inner.end
	return &ast.Show{Span: p.span(lo), Statement: st}
}
