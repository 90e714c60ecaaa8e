package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// ctid is PostgreSQL's system column with the address of a row.
const ctid = "ctid"

// scanWithCTID is scanOf for a stored table whose first width columns are its own. If the statement
// may use ctid, that is a last column, which * leaves out.
func (b *binder) scanWithCTID(t plan.Table, width int) (*rel, error) {
	stored, ok := t.(contract.AddressTable)
	isCTID := func(f column.Field) bool { return f.Name == ctid }
	if !ok || t.Traits().Database != "" || !b.hasCatalog() || !b.NamesCTID || slices.ContainsFunc(t.Fields(), isCTID) {
		return b.declaredScan(t)
	}
	addressed, err := stored.WithAddresses(b.ctx)
	if err != nil {
		return nil, err
	}
	b.varies = true // the plan cache knows only stored tables
	scan, err := b.declaredScan(addressed)
	if err != nil {
		return nil, err
	}
	in, last := scan.node, len(t.Fields())
	p := &plan.Project{Input: in, Exprs: plan.ColumnsOf(in), Names: plan.NamesOf(in)}
	p.Exprs[last] = plan.TypedCall(function.TID, stringType, p.Exprs[last])
	r := relOf(p)
	r.star, r.cols[last].system = r.starIndexes()[:width], true
	return r, nil
}
