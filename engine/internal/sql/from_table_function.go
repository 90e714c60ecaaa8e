package sql

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const tableFunctionsHint = "a file is read with FROM 'file'; functions in FROM include READ_SOR, READ_CSV, READ_JSON, " +
	"READ_PARQUET, READ_XLSX, READ_TEXT, GLOB, RANGE, GENERATE_SERIES, UNNEST and JSON_EACH"

func isTableFunction(name string) bool {
	name = strings.ToLower(name)
	return syntax.Readers[name] || listTables[name] || pgcatalog.IsTableList(name) || syntax.KeywordIn(name,
		"generate_series", "range", "read_text", "glob")
}

// isReservedInFrom reports whether a table function gives way to no macro and no Go function.
// Those that are newer than macros do.
func isReservedInFrom(name string) bool {
	return isTableFunction(name) && !syntax.UnreservedReaders[strings.ToLower(name)]
}

// tableFunction binds a call in FROM.
func (b *binder) tableFunction(e *ast.Source, call *ast.Call, outer *scope) (r *rel, err error) {
	f := strings.ToLower(call.Name)
	switch name := aliasOf(e, f); {
	case b.goCode(call) != nil:
		r, err = b.goTable(e, call, outer)
	case !isReservedInFrom(writtenName(call)) && b.hasMacro(writtenName(call), true):
		r, err = b.macroTable(call, name, outer)
	case userTable(call) != nil:
		r, err = b.userTableCall(userTable(call), call, outer)
	case catalogViews[call.Name] != "":
		return b.catalogViewCall(e, call)
	case call.Name == "PG_GET_KEYWORDS":
		r = relOf(keywordRows())
	case emptyFunctions[call.Name] != nil:
		r = relOf(&plan.Values{Schema: sqltype.Schema{Columns: emptyFunctions[call.Name]}})
	case catalogFunctions[f] != "" && b.hasCatalog():
		r, err = b.catalogTable(&ast.Source{Of: &ast.Name{Span: call.Span, Name: catalogFunctions[f]}})
	case structTables[f]:
		r, err = b.structTable(call, outer)
	case syntax.RecordFunctions[f]:
		r, err = b.recordTable(e, call, outer)
	case listTables[f]:
		return b.listTable(e, call, name, outer)
	case f == "generate_series", f == "range":
		return b.series(call, name, outer)
	case f == "loaded_files":
		r, err = b.loadedFiles(call)
	case f == "duckdb_settings":
		r, err = b.duckDBSettings(call)
	case f == "parquet_metadata", f == "parquet_schema":
		r, err = b.parquetMetadata(call)
	case b.Dialect.Rules().ScalarsInFrom && !isTableFunction(f) && b.lookup(call).isScalar():
		r, err = b.callTable(e, call, outer)
	case !isTableFunction(f):
		r, err = b.macroTable(call, name, outer)
	default:
		r, err = b.fileFunction(e, call)
	}
	if err != nil {
		return nil, err
	}
	return r.as(aliasOf(e, f)), nil
}

// fileFunction binds READ_TEXT, GLOB, or a function such as read_csv with a name that is computed.
func (b *binder) fileFunction(e *ast.Source, call *ast.Call) (*rel, error) {
	if syntax.Readers[strings.ToLower(call.Name)] {
		return b.computedFiles(e, call)
	}
	patterns, err := b.filePatterns(call)
	if err != nil {
		return nil, err
	}
	v := &plan.Values{}
	if call.Name == "GLOB" {
		v.Add("file", stringType)
	} else {
		v.Add("filename", stringType)
		v.Add("content", stringType)
		v.Add("size", intType)
	}
	for _, pattern := range patterns {
		rows, err := b.cat.ListFiles(b.ctx, b.reader, pattern, call.Name != "GLOB")
		if err != nil {
			return nil, b.Wrap(start(call.Args[0]), "", err)
		}
		v.Rows = append(v.Rows, rows...)
	}
	return relOf(v), nil
}
