package pgcatalog

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// EnforcedPrimaryKey returns the columns of the primary key of t, or nil if it enforces none.
func EnforcedPrimaryKey(t plan.Table) (cols []int) {
	stored, ok := t.(interface{ Schema() cluster.Schema })
	if !ok {
		return nil
	}
	s := stored.Schema()
	i := slices.IndexFunc(s.Keys, func(k cluster.UniqueKey) bool { return k.Primary && !k.Unchecked })
	if i < 0 || !s.Enforced {
		return nil
	}
	for _, name := range s.Keys[i].Columns {
		cols = append(cols, slices.IndexFunc(s.Columns, func(c cluster.Column) bool { return c.Name == name }))
	}
	return cols
}
