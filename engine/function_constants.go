package engine

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// constants has the arguments of a scalar function that are the same in all rows of a vector, for
// one goroutine. Each is decoded once. A function may change or keep its argument, so each call gets
// a copy of those that are mutable.
type constants struct {
	last   []decodedText       // for each argument
	active []*govalue.Constant // those of the current vector that need copies
}

// decodedText is a constant argument.
type decodedText struct {
	text     string
	value    *govalue.Constant // nil before the first
	isOpaque bool              // its Go values cannot be copied, so each row is decoded
}

// minRepeats is the number of equal values from which a column is treated as a constant. A join
// with a table of one row makes such a column.
const minRepeats = 16

// isConstantText reports whether all rows of v have the same string. Other types cost little to
// decode.
func isConstantText(v *vector.Vec) bool {
	if v.Type != column.String || slices.Contains(v.Null, true) {
		return false
	}
	if v.Const || v.Len() < minRepeats {
		return v.Const && v.Len() > 0
	}
	first := v.Text(0)
	for i := v.Len() - 1; i > 0; i-- {
		if v.Text(i) != first {
			return false
		}
	}
	return true
}

// begin prepares for a vector with some arguments.
func (c *constants) begin(args int) {
	if c.last == nil {
		c.last = make([]decodedText, args)
	}
	c.active = c.active[:0]
}

// decodeArgument sets argument i of the rows to the values of v.
func decodeArgument[A any](c *constants, i int, d *govalue.Decoder, rows []A, v *vector.Vec) error {
	last := &c.last[i]
	if last.isOpaque || !isConstantText(v) {
		return d.Decode(govalue.SliceOf(rows), v)
	}
	if text := v.Text(0); last.value == nil || last.text != text {
		var first vector.Vec
		first.Slice(v, 0, 1)
		row := govalue.SliceOf(make([]A, 1))
		if err := d.Decode(row, &first); err != nil {
			return err
		}
		last.text, last.value = strings.Clone(text), d.Constant(row)
		if last.isOpaque = last.value == nil; last.isOpaque {
			return d.Decode(govalue.SliceOf(rows), v)
		}
	}
	last.value.Share(govalue.SliceOf(rows))
	if last.value.MayChange() {
		c.active = append(c.active, last.value)
	}
	return nil
}

// copyTo gives a row its own copies.
func (c *constants) copyTo(rows govalue.Slice, row int) {
	for _, value := range c.active {
		value.Copy(rows, row)
	}
}
