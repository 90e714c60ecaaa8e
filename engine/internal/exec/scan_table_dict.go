package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// dictTable is a table whose chunks share a dictionary for each column.
type dictTable interface {
	Dict(ctx context.Context, col int) (*column.Dict, error)
	MergedDictSize(col int) int64
}

// TableDict returns the dictionary of a column. It returns nil if there is none, or if the
// statement of ctx has no memory for it.
func TableDict(ctx context.Context, table plan.Table, col int) (*column.Dict, error) {
	t, ok := table.(dictTable)
	if !ok || plan.FieldOf(table, col).Type != column.String || !FitsUnpacked(ctx, t.MergedDictSize(col)) {
		return nil, nil
	}
	return t.Dict(ctx, col)
}

// mergeDomains returns the domains of n with all their dictionaries, without which arrays cannot be
// read.
func mergeDomains(ctx context.Context, n *plan.Merge) ([]plan.KeyDomain, error) {
	domains, err := ownDomains(ctx, n.Aggregate, n.Domains)
	for i, d := range domains {
		if d.Dict == nil && group.KeysOf(n.Aggregate)[i].Type() == column.String {
			return nil, &ErrMemory{What: "the dictionary of a GROUP BY"}
		}
	}
	return domains, err
}

// ownDomains returns the domains of the keys of n with the dictionaries that this node has.
func ownDomains(ctx context.Context, n *plan.Aggregate, domains []plan.KeyDomain) ([]plan.KeyDomain, error) {
	domains, keys := slices.Clone(domains), group.KeysOf(n)
	for i := range domains {
		scan, col := plan.ScanOf(n.Input, keys[i])
		if scan == nil || domains[i].Dict != nil {
			continue
		}
		d, err := TableDict(ctx, scan.Table, scan.Cols[col])
		if err != nil {
			return nil, err
		}
		if d != nil && d.Len() == domains[i].Values {
			domains[i].Dict = d
		}
	}
	return domains, nil
}
