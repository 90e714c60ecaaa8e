package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// CreateMaterializedView is CREATE MATERIALIZED VIEW [IF NOT EXISTS] name [(column, …)] AS query
// [WITH [NO] DATA].
type CreateMaterializedView struct {
	Name        Ref
	IfNotExists bool
	NoData      bool
	Query       *Query
}

// Properties implements Statement.
func (*CreateMaterializedView) Properties() Properties { return writer("CREATE MATERIALIZED VIEW") }

// Refresh is REFRESH MATERIALIZED VIEW [CONCURRENTLY] name [WHERE condition | WITH [NO] DATA].
type Refresh struct {
	Name         Ref
	Concurrently bool
	NoData       bool
	Delete       *Change // deletes the rows for which the condition holds; nil without WHERE
}

// Properties implements Statement.
func (*Refresh) Properties() Properties { return writer("REFRESH MATERIALIZED VIEW") }

const (
	materializedUsage = "CREATE MATERIALIZED VIEW [IF NOT EXISTS] v AS SELECT … [WITH NO DATA]"
	refreshUsage      = "REFRESH MATERIALIZED VIEW [CONCURRENTLY] v [WHERE condition | WITH NO DATA]"
)

// alterKind returns the Properties.Kind of a statement that alters a relation.
func alterKind(materialized bool) string {
	if materialized {
		return "ALTER MATERIALIZED VIEW"
	}
	return "ALTER TABLE"
}

// acceptRelation skips TABLE, VIEW or MATERIALIZED VIEW, and reports whether one is there.
func (p *parser) acceptRelation() bool {
	return p.accept("table", "view") || p.acceptWords("materialized", "view")
}

// createMaterializedView reads what follows these words. head has what was read before them.
func (p *parser) createMaterializedView(head *CreateTableAs) (_ Statement, err error) {
	if head.Replace {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, 1, "drop and create it in one transaction",
			"a materialized view cannot be replaced")
	} else if head.Temporary {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, 1, "write CREATE TEMP TABLE … AS",
			"a materialized view cannot be temporary")
	}
	st := &CreateMaterializedView{IfNotExists: p.acceptWords("if", "not", "exists"), NoData: p.cutDataClause()}
	if st.Name, err = p.object("a materialized view", materializedUsage); err != nil {
		return nil, err
	} else if st.Query, err = p.viewQuery(p.storageClauses); err != nil {
		return nil, err
	}
	return st, nil
}

// storageClauses skips what PostgreSQL's tools say of the storage of a materialized view.
func (p *parser) storageClauses() error {
	p.acceptWords("using", "heap")
	at := p.i
	if p.accept("with") {
		if options, err := p.tableOptions(false, materializedUsage); err != nil {
			return err
		} else if options != nil {
			return p.Errorf(at, "", "a materialized view has no option %s", options[0].Name.Name)
		}
	}
	p.acceptWords("tablespace", "pg_default")
	return nil
}

// refresh reads what follows REFRESH.
func (p *parser) refresh() (_ Statement, err error) {
	if !p.acceptWords("materialized", "view") {
		return nil, p.expected("MATERIALIZED VIEW", refreshUsage)
	}
	st := &Refresh{Concurrently: p.accept("concurrently"), NoData: p.cutDataClause()}
	if st.Name, err = p.object("a materialized view", refreshUsage); err != nil {
		return nil, err
	} else if st.Concurrently && st.NoData {
		return nil, p.Errorf(p.end, "", "CONCURRENTLY and WITH NO DATA cannot be used together")
	}
	if !p.accept("where") {
		return p.finish(st, refreshUsage)
	} else if st.NoData {
		return nil, p.Errorf(p.end, "", "WHERE and WITH NO DATA cannot be used together")
	}
	rows := &ast.Update{}
	st.Delete = &Change{
		Kind: "DELETE", Table: st.Name, At: p.i - 2, Alias: names.Own(st.Name.Name), Body: rows,
		query: &Query{Tokens: p.Tokens, Lo: p.i, Hi: p.end},
	}
	return parseTokens(p.Tokens, p.i, p.end, func(p *queryParser) Statement {
		p.expr(&rows.Where)
		return st
	})
}
