package cluster

import "github.com/eau2db/eau2/internal/tables/contract"

var (
	_ contract.LeafTable    = (*Table)(nil)
	_ contract.CursorTable  = (*Table)(nil)
	_ contract.RangeTable   = (*Table)(nil)
	_ contract.KeyTable     = (*Table)(nil)
	_ contract.HintedCursor = (*cursor)(nil)
	_ contract.RangeCursor  = (*cursor)(nil)
)

// Traits describes t to the engine. Programs have ID, BaseID and View.
func (t *Table) Traits() contract.Traits {
	schema := t.definition()
	return contract.Traits{
		ID: t.ID(), BaseID: t.BaseID(), View: t.View(), Owner: t.rights().Owner, Summaries: t.summaries(),
		History: earlierVersions{t}, Strict: schema != nil && schema.Strict,
	}
}

// earlierVersions is the contract.History of a table.
type earlierVersions struct{ table *Table }

func (v earlierVersions) DroppedColumns() ([]string, error) {
	t := v.table
	return t.stored.node.logged(t.BaseID()).DroppedColumns(new(t.Schema()))
}

// OpenRanges is ReadRanges.
//
// Deprecated: Use ReadRanges.
func (t *Table) OpenRanges(chunk, end int, memory int64) contract.RangeReader {
	return t.ReadRanges(chunk, end, memory)
}
