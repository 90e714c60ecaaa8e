package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// RestoreVersion is RESTORE TABLE t, … AT (…) [CASCADE].
type RestoreVersion struct {
	Tables  []Ref
	Query   *Query // FROM t AT (…), with the last of them
	Cascade bool
}

// Properties implements Statement.
func (*RestoreVersion) Properties() Properties { return writer("RESTORE") }

// Undrop is UNDROP TABLE t, …, UNDROP TABLE t AS u, or UNDROP SCHEMA s, each with an optional
// CASCADE.
type Undrop struct {
	Tables     []Ref
	As, Schema Ref
	Cascade    bool
}

// Properties implements Statement.
func (*Undrop) Properties() Properties { return writer("UNDROP") }

// ShowHistory is SHOW HISTORY [t].
type ShowHistory struct{ Table Ref }

// Properties implements Statement.
func (*ShowHistory) Properties() Properties { return reader("SHOW HISTORY") }

const restoreVersionUsage = "RESTORE TABLE t, … AT (TIMESTAMP => '2024-01-31 12:00:00') [CASCADE], " +
	"or for one table AT (VERSION => 12)"

// restoreVersion reads what follows RESTORE TABLE t, …. name is the first token of the last table.
func (p *parser) restoreVersion(tables []Ref, name int) (Statement, error) {
	if !p.isAt() {
		return nil, p.expected("AT (… => …)", restoreVersionUsage)
	}
	end, cascade := p.end, p.is(p.end-1, "cascade")
	if cascade {
		end--
	}
	body, err := parseTokens(p.Tokens, name, end, func(q *queryParser) *ast.Query {
		t := &ast.Source{Of: q.qualified()}
		q.atSnapshot(t)
		t.Span = q.span(name)
		return selectAll(t)
	})
	if err != nil {
		return nil, err
	}
	return &RestoreVersion{tables, &Query{Tokens: p.Tokens, Body: body, Lo: name, Hi: end}, cascade}, nil
}

func (p *parser) undrop() (_ Statement, err error) {
	const usage = "UNDROP TABLE t [AS u], UNDROP TABLE t, u [CASCADE], or UNDROP SCHEMA s [CASCADE]"
	st := &Undrop{}
	switch {
	case p.accept("schema"):
		st.Schema, err = p.plainName("a schema", usage)
	case p.accept("table"):
		for more := true; more; more = err == nil && p.acceptKind(commaToken) {
			var table Ref
			table, err = p.table(usage)
			st.Tables = append(st.Tables, table)
		}
	default:
		err = p.expected("TABLE or SCHEMA", usage)
	}
	if err == nil && len(st.Tables) == 1 && p.accept("as") {
		st.As, err = p.table(usage)
	}
	if err != nil {
		return nil, err
	}
	st.Cascade = p.accept("cascade")
	return p.finish(st, usage)
}

func (p *parser) showHistory() (_ Statement, err error) {
	const usage = "SHOW HISTORY [t]"
	st := &ShowHistory{}
	if p.accept("from") || p.i < p.end {
		if st.Table, err = p.table(usage); err != nil {
			return nil, err
		}
	}
	return p.finish(st, usage)
}
