package conform

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Value returns v as a new column of type t stores it, and the warnings.
func Value(name string, t sqltype.Type, v column.Value) (column.Value, []string, error) {
	c := newConformer(newTable{})
	c.Schema.Add(name, t)
	b := column.NewBuilder(t.Storage, nil).FindTimes(t.Of)
	b.Append(v)
	arrays, err := c.Chunk([]*column.Array{b.Finish()}, nil)
	if err != nil {
		return v, nil, err
	}
	return arrays[0].Value(0), c.Warnings(), nil
}

// newTable is a Table about which nothing is known.
type newTable struct{}

func (newTable) Fields() []column.Field                  { return nil }
func (newTable) Kinds() sqltype.Kinds                    { return nil }
func (newTable) Declared(int) (none sqltype.Declaration) { return none }
func (newTable) First() bool                             { return false }
