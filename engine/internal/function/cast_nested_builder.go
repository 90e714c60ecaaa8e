package function

import (
	"bytes"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// childBuilder collects the results of a cast for one part of a nested type.
type childBuilder struct {
	t        *sqltype.Tree
	plain    bool            // a cast only parses a number, or keeps a string
	elements *childBuilder   // only a list has them
	members  []*childBuilder // a struct's members, which lack the NULLs after their last values
	width    int             // the values in a row, without the elements of lists

	least, greatest int64 // the range of an integer

	n       int
	nulls   []int32 // the rows that are NULL
	bools   []bool
	ints    []int64
	floats  []float64
	off     []int32 // into text, or into the rows of elements
	text    []byte
	scratch []byte
}

// newChildBuilder returns nil if t has maps, JSON or wide numbers, which need their texts.
func newChildBuilder(t *sqltype.Tree) *childBuilder {
	b := &childBuilder{t: t, plain: t.IsPlain() && t.Length == 0, width: 1, off: []int32{0}}
	b.least, b.greatest, _ = t.Definition().Range()
	switch {
	case t.IsList():
		if b.elements = newChildBuilder(t.Inner); b.elements == nil {
			return nil
		}
	case len(t.Parts) > 0:
		for _, part := range t.Parts {
			member := newChildBuilder(part)
			if member == nil {
				return nil
			}
			b.members, b.width = append(b.members, member), b.width+member.width
		}
	case t.IsNested() || t.IsWide():
		return nil
	}
	return b
}

// addCast adds the text of a scalar of the type from.
func (b *childBuilder) addCast(c *caster, s string, from *sqltype.Tree) {
	isOrdinary := from.Of != column.Amount && from.Sub != sqltype.Blob
	if c.rules.has(PostgresParts) && from != sqltype.AnyTree {
		hasFraction := b.t.Storage == column.Int && strings.ContainsAny(s, ".eE")
		isOrdinary = isOrdinary && !hasFraction && from.Of != column.Timestamp
	}
	if !b.plain || !isOrdinary || !b.add(s) {
		b.scratch = c.leaf(b.scratch[:0], s, &from.Type, &b.t.Type)
		b.addJSON(stringOf(b.scratch))
	} else if c.notes && b.t.Storage == column.Int {
		c.rounded = c.rounded || hasFractionDigits(s)
	}
}

// addJSON adds a scalar or null that has the type of b.
func (b *childBuilder) addJSON(s string) {
	if s == "null" || !b.add(jsontext.Text(s)) {
		b.addNull()
	}
}

// add adds a string, or the BOOL or number that it spells. It returns false if there is none.
func (b *childBuilder) add(s string) bool {
	switch b.t.Storage {
	case column.Bool:
		if s != "true" && s != "false" {
			return false
		}
		b.bools = append(b.bools, s == "true")
	case column.Int:
		n, ok := ParseInt(s)
		if !ok || n < b.least || n > b.greatest {
			return false
		}
		b.ints = append(b.ints, n)
	case column.Float:
		x, ok := ParseFloat(s)
		if !ok {
			return false
		}
		b.floats = append(b.floats, x)
	default:
		b.text = append(b.text, s...)
		b.off = append(b.off, int32(len(b.text)))
	}
	b.n++
	return true
}

// endList adds a list of the elements since the last one.
func (b *childBuilder) endList() {
	b.off = append(b.off, int32(b.elements.n))
	b.n++
}

// padTo adds NULLs until b has n rows.
func (b *childBuilder) padTo(n int) {
	for b.n < n {
		b.addNull()
	}
}

func (b *childBuilder) addNull() {
	b.nulls = append(b.nulls, int32(b.n))
	b.n++
	switch {
	case b.t.Storage == column.Bool:
		b.bools = append(b.bools, false)
	case b.t.Storage == column.Int:
		b.ints = append(b.ints, 0)
	case b.t.Storage == column.Float:
		b.floats = append(b.floats, 0)
	case b.members == nil:
		b.off = append(b.off, b.off[len(b.off)-1])
	}
}

// truncate removes the rows from n on, and the parts of an unfinished one.
func (b *childBuilder) truncate(n int) {
	b.n = min(b.n, n)
	nulls, _ := slices.BinarySearch(b.nulls, int32(n))
	b.nulls, b.off = b.nulls[:nulls], atMost(b.off, n+1)
	b.bools, b.ints, b.floats = atMost(b.bools, n), atMost(b.ints, n), atMost(b.floats, n)
	end := int(b.off[len(b.off)-1])
	b.text = atMost(b.text, end)
	if b.elements != nil {
		b.elements.truncate(end)
	}
	for _, member := range b.members {
		member.truncate(b.n)
	}
}

func atMost[T any](s []T, n int) []T { return s[:min(len(s), n)] }

// finish returns a copy of the rows.
func (b *childBuilder) finish() (a *column.Array) {
	var valid []byte
	if len(b.nulls) > 0 {
		valid = bytes.Repeat([]byte{0xff}, (b.n+7)/8)
		valid[len(valid)-1] >>= -b.n & 7
		for _, row := range b.nulls {
			valid[row>>3] &^= 1 << (row & 7)
		}
	}
	switch {
	case b.elements != nil:
		a = column.NewList(slices.Clone(b.off), valid, b.elements.finish())
	case b.members != nil:
		children := make([]*column.Array, len(b.members))
		for k, member := range b.members {
			member.padTo(b.n)
			children[k] = member.finish()
		}
		a = column.NewStruct(b.n, valid, b.t.Names, children)
	case b.t.Storage == column.Bool:
		a = column.Bools(b.bools, valid)
	case b.t.Storage == column.Int:
		a = column.Ints(slices.Clone(b.ints), valid)
	case b.t.Storage == column.Float:
		a = column.Floats(slices.Clone(b.floats), valid)
	default:
		a = column.Texts(slices.Clone(b.off), slices.Clone(b.text), valid)
		a.JSON = b.t.IsAnyJSON()
	}
	a.Transient = true
	return a
}
