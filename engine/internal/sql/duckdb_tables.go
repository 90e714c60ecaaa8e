package sql

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// This file has the table functions with which DuckDB lists the catalogue.

// Parts of catalogViews.
const (
	inSchema = `SELECT CASE WHEN n.nspname LIKE 'pg_temp%' THEN 'temp' ELSE 'memory' END AS database_name,
		CASE WHEN n.nspname = 'public' OR n.nspname LIKE 'pg_temp%' THEN 'main' ELSE n.nspname END AS schema_name, FALSE AS internal, `
	ofRelation    = `n.nspname LIKE 'pg_temp%' AS temporary, obj_description(c.oid, 'pg_class') AS comment, c.relnatts AS column_count`
	fromRelations = ` FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace `
	ofUsers       = ` WHERE n.nspname NOT IN ('pg_catalog', 'information_schema') `
)

// catalogViews has the functions that list the catalogue, as queries in the dialect postgres.
var catalogViews = map[string]string{
	"DUCKDB_SCHEMAS": inSchema + `n.oid FROM pg_namespace n` + ofUsers,
	"DUCKDB_TABLES":  inSchema + `c.relname AS table_name, c.oid AS table_oid, ` + ofRelation + fromRelations + ofUsers + `AND c.relkind = 'r'`,
	"DUCKDB_VIEWS":   inSchema + `c.relname AS view_name, c.oid AS view_oid, ` + ofRelation + fromRelations + ofUsers + `AND c.relkind = 'v'`,
	"DUCKDB_COLUMNS": inSchema + `c.relname AS table_name, c.oid AS table_oid, a.attname AS column_name, a.attnum AS column_index,
		col_description(c.oid, a.attnum) AS comment, NOT a.attnotnull AS is_nullable` + fromRelations +
		`JOIN pg_attribute a ON a.attrelid = c.oid` + ofUsers + `AND c.relkind IN ('r', 'v') AND a.attnum > 0 ORDER BY c.relname, a.attnum`,
	"DUCKDB_INDEXES": inSchema + `c.relname AS index_name, t.relname AS table_name, i.indisunique AS is_unique` + fromRelations +
		`JOIN pg_index i ON i.indexrelid = c.oid JOIN pg_class t ON t.oid = i.indrelid` + ofUsers +
		`AND NOT EXISTS (SELECT 1 FROM pg_constraint k WHERE k.conindid = c.oid)`,
	"DUCKDB_SEQUENCES": inSchema + `s.sequencename AS sequence_name, s.start_value, s.min_value, s.max_value, s.increment_by, s.cycle, s.last_value
		FROM pg_sequences s JOIN pg_namespace n ON n.nspname = s.schemaname`,
}

// catalogView returns the query for one of catalogViews, if the dialect has it as a view, or "".
func catalogView(d syntax.Dialect, name string) string {
	if !d.Rules().Formulas {
		return ""
	}
	return catalogViews[strings.ToUpper(name)]
}

func (b *binder) catalogViewTable(e *ast.Source, name string) (*rel, error) {
	text := syntax.Postgres.String() + " " + catalogViews[strings.ToUpper(name)]
	text = sqltext.Marker{Version: sqltext.CurrentVersion}.Mark(text)
	r, err := b.view(e.Lo, name, contract.Traits{View: text}, nil)
	if err != nil {
		return nil, err
	}
	return r.as(aliasOf(e, name)), nil
}

// catalogViewCall binds a call of one of catalogViews.
func (b *binder) catalogViewCall(e *ast.Source, call *ast.Call) (*rel, error) {
	if err := b.wantArgs(call.Lo, 0, 0, call.Args, call.Name+"()"); err != nil {
		return nil, err
	}
	return b.catalogViewTable(e, strings.ToLower(call.Name))
}
