package engine

import (
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// constants has the arguments of a scalar function that are the same in all rows of a vector, for
// one goroutine. Each is decoded once, and the calls share it.
//
// A function may change its argument, so the shared values are checked: after each call if that is
// cheap, and after each of the first calls; otherwise now and then, and before results are used.
// Once a change is found, the calls for the vector are repeated, and all get their own copies.
type constants struct {
	last   []decodedText       // for each argument
	active []*govalue.Constant // those of the current vector
	cost   int                 // the sum of their CheckCost

	calls     int  // with shared values that are mutable
	unchecked int  // the calls since the last check
	isChanged bool // the function has changed a shared value
}

// decodedText is a constant argument.
type decodedText struct {
	text     string
	value    *govalue.Constant // nil before the first
	isOpaque bool              // its Go values cannot be copied, so each row is decoded
}

// The costs are in the estimated nanoseconds of govalue.Constant.CheckCost.
const (
	costPerCall = 128       // what the checks may add to each call
	firstCost   = 2_000_000 // what is spent on checking each of the first calls
	firstCalls  = 16        // these are checked whatever it costs
)

// errChanged says that calls may have seen an argument that an earlier one has changed.
var errChanged = errors.New("a constant argument was changed")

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
	c.active, c.cost = c.active[:0], 0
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
	if cost := last.value.CheckCost(); cost > 0 {
		c.active, c.cost = append(c.active, last.value), c.cost+cost
	}
	return nil
}

// beforeCall must precede the call for a row, if any constant is active.
func (c *constants) beforeCall(rows govalue.Slice, row int) {
	if c.isChanged {
		for _, value := range c.active {
			value.Copy(rows, row)
		}
		return
	}
	c.calls++
	c.unchecked++
}

// afterCall must follow it. It may return errChanged.
func (c *constants) afterCall(row int) error {
	isDue := c.unchecked*costPerCall >= c.cost || c.calls <= firstCalls+firstCost/c.cost
	if isDue && c.findChange() && row > 0 { // the first call of a vector has affected no other
		return errChanged
	}
	return nil
}

// findChange reports whether a call since the last check has changed a shared value.
func (c *constants) findChange() bool {
	if c.unchecked == 0 {
		return false
	}
	c.unchecked = 0
	c.isChanged = slices.ContainsFunc(c.active, func(value *govalue.Constant) bool { return !value.IsIntact() })
	return c.isChanged
}
