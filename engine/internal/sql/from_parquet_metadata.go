package sql

import (
	"encoding/json"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// parquetMetadata binds PARQUET_METADATA or PARQUET_SCHEMA of a file, a pattern or a list of them.
func (b *binder) parquetMetadata(call *ast.Call) (*rel, error) {
	if err := b.wantArgs(call.Lo, 1, 1, call.Args, call.Name+"('file')"); err != nil {
		return nil, err
	}
	at := start(call.Args[0])
	path, err := b.constant(call.Args[0], &scope{clause: inFrom})
	if err != nil {
		return nil, err
	}
	if !path.Valid || path.Type != column.String {
		return nil, b.Errorf(at, "", "%s takes the name of a file", call.Name)
	}
	var patterns []string
	if json.Unmarshal([]byte(path.Str), &patterns) != nil {
		patterns = []string{path.Str}
	}
	var v *plan.Values
	if v, err = b.cat.ParquetMetadata(b.ctx, b.reader, patterns, call.Name == "PARQUET_SCHEMA"); err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return relOf(v), nil
}
