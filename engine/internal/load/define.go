package load

import (
	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Conform returns v as a new column of type t stores it, and the warnings.
func Conform(name string, t sqltype.Type, v column.Value) (column.Value, []string, error) {
	c := &conformer{w: &cluster.Writer{}, foreign: map[int]bool{}, guessed: map[int]bool{}}
	c.Add(name, t)
	b := column.NewBuilder(t.Storage, nil).FindTimes(t.Of)
	b.Append(v)
	arrays, err := c.chunk([]*column.Array{b.Finish()}, nil)
	if err != nil {
		return v, nil, err
	}
	return arrays[0].Value(0), c.warnings(), nil
}
