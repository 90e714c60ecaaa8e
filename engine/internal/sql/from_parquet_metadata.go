package sql

import "github.com/eau2db/eau2/engine/internal/sql/ast"

// parquetMetadata binds PARQUET_METADATA or PARQUET_SCHEMA of a file, a pattern or a list of them.
func (b *binder) parquetMetadata(call *ast.Call) (*rel, error) {
	patterns, err := b.filePatterns(call)
	if err != nil {
		return nil, err
	}
	v, err := b.cat.ParquetMetadata(b.ctx, b.reader, patterns, call.Name == "PARQUET_SCHEMA")
	if err != nil {
		return nil, b.Wrap(start(call.Args[0]), "", err)
	}
	return relOf(v), nil
}
