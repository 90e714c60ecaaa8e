package sql

import (
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/readoptions"
)

// rebinder is a Catalogue that chooses the files of a table by one binding of a query, and runs the
// next. Calls such as NOW() must have the same value in both.
type rebinder interface {
	FirstValue(call string, v column.Value) column.Value
}

// tableAt binds a table with AT (…), which must be one of an attached catalogue.
func (b *binder) tableAt(e *ast.Source, n *ast.Name, written string) (*rel, error) {
	at := n.Hi
	t, err := b.cat.Table(readoptions.WithTable(b.ctx, e.Options.SQL.Table), b.inPath(written))
	switch {
	case errors.Is(err, ErrNoTable):
		return nil, b.Wrap(at, syntax.OnlyLakehouse, err)
	case err != nil:
		return nil, b.Wrap(at, "", err)
	case !t.Traits().Typed:
		return nil, b.Errorf(at, "", syntax.OnlyLakehouse)
	}
	return scanOf(t, t.Kinds()).as(aliasOf(e, n.Name)), b.charge(at, len(t.Fields()))
}
