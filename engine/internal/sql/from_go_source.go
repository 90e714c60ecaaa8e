package sql

import (
	"cmp"
	"context"
	"io/fs"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// GoRows is the Value of a syntax.GoCode in FROM that stands for rows of a program.
type GoRows struct {
	Name   string // plans show it
	Schema sqltype.Schema
	Count  int64
	Scan   plan.GoRows
	Range  func(from, to int64) plan.GoRows // see plan.NewGoSlice; may be nil
}

// ScanAll passes all rows to emit, with all columns.
func (r *GoRows) ScanAll(ctx context.Context, emit func(*vector.Batch) error) error {
	all := make([]int, len(r.Schema.Columns))
	for i := range all {
		all[i] = i
	}
	return r.Scan(ctx, all, func(b *vector.Batch) error { return cmp.Or(emit(b), ctx.Err()) })
}

// GoFiles is the Value of a syntax.GoCode in FROM that stands for files of a program.
type GoFiles struct {
	FS      fs.FS
	Pattern string // a file, directory or pattern
}

// goSource binds the parameter at token at in FROM, which has a syntax.GoCode.
func (b *binder) goSource(e *ast.Source, at int) (*rel, error) {
	b.varies = true
	switch v := b.params[at].Code.Value.(type) {
	case *GoRows:
		t := plan.NewGoSlice(v.Name, v.Schema, v.Count, v.Scan, v.Range)
		return relOf(plan.AllOf(t)).as(aliasOf(e, v.Name)), nil
	case *GoFiles:
		return b.file(e, v.Pattern, at)
	}
	return b.frameArgument(e, at)
}

// goFiles returns the files of the parameter at token at, or nil.
func (b *binder) goFiles(at int) (files *GoFiles) {
	if code := b.params[at].Code; code != nil {
		files, _ = code.Value.(*GoFiles)
	}
	return files
}
