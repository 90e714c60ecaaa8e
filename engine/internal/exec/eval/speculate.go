package eval

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// speculation is a call of function.Speculate.
type speculation struct {
	x      node
	typ    column.Type
	losses loss.Tally
	nulls  vector.Vec
}

// maxSpeculatedBytes limits the strings that are made from a batch, since a join may keep them all.
const maxSpeculatedBytes = 4 << 20

func (n *speculation) eval(b *vector.Batch) (*vector.Vec, error) {
	outer := b.One()
	b.Losses = &n.losses
	b.Within(vector.ShortRoom(maxSpeculatedBytes))
	v, err := n.x.eval(b)
	b.Like(outer)
	if lost := n.losses.Take(); lost != nil || err != nil {
		n.nulls.Fill(column.Null(n.typ), b.Len())
		return &n.nulls, nil
	}
	return v, nil
}
