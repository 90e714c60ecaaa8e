package sql

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
)

// inDatabase returns the catalogue in which the query of a view is bound. That of an attached
// database sees only the objects of this database, and no files.
func inDatabase(c Catalogue, database string) Catalogue {
	if database != "" {
		return attachedCatalogue{outer: c, database: database}
	}
	return c
}

type attachedCatalogue struct {
	EmptyCatalogue
	outer    Catalogue
	database string
}

func (c attachedCatalogue) Table(ctx context.Context, ref TableRef) (plan.Table, error) {
	ref.Name = names.InDatabase(c.database, ref.Name)
	return c.outer.Table(ctx, ref)
}

func (c attachedCatalogue) Values(ctx context.Context, n plan.Node) ([]column.Value, error) {
	return c.outer.Values(ctx, n)
}

// allNames returns the names of all tables, with those of attached databases.
func (b *binder) allNames() []string { return append(b.cat.Names(), b.cat.AttachedNames(b.ctx, "")...) }
