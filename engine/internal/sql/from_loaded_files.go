package sql

import (
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// loadedFiles binds LOADED_FILES('table'), which needs the privileges of a query of that table.
func (b *binder) loadedFiles(call *ast.Call) (*rel, error) {
	if err := b.wantArgs(call.Lo, 1, 1, call.Args, call.Name+"('table')"); err != nil {
		return nil, err
	}
	at := start(call.Args[0])
	name, err := b.constant(call.Args[0], &scope{clause: inFrom})
	if err != nil {
		return nil, err
	} else if !name.Valid || name.Type != column.String {
		return nil, b.Errorf(at, "", "%s takes the name of a table", call.Name)
	}
	t, err := b.findTable(pgcatalog.ParseName(name.Str))
	if errors.Is(err, ErrNoTable) {
		return nil, b.CodedErrorf(sqlstate.UndefinedTable, at, "", "unknown table %.100s", name.Str).Because(err)
	} else if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return b.inspect(at, func(s Session) (*plan.Values, error) { return s.LoadedFiles(t) })
}
