package plan

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// Window returns the rows of its input in their order, with one more column for each call. A call
// sees the rows with the same Partition, sorted by Order. Rows that are equal in Order are peers,
// and are sorted by Ties or else keep their order.
type Window struct {
	Input       Node
	Partition   []Expr
	Order, Ties []SortKey
	Calls       []WindowCall
	// Top says that nothing needs the rows whose RANK is above it, so they may be left out. All
	// calls are then ROW_NUMBER or RANK. It is 0 if all rows are needed.
	Top int64
	// Positions says that the numbers of a Numbered need only ascend, so that each node can number
	// its own rows.
	Positions bool

	// RestoresOrder says that Unnest only sorts by the numbers of a Numbered, so they may have
	// gaps.
	RestoresOrder bool
}

// WindowCall is an aggregate over a frame, or a call of one of aggregate.Windows.
type WindowCall struct {
	Agg
	Frame Frame
	Only  Expr // LAG, FIRST_VALUE and the like skip the rows in which this is NULL; may be nil
}

// Framed reports whether c looks at its frame. LAG and LEAD do so only with an order of their own.
func (c WindowCall) Framed() bool { return c.Func.Framed() || len(c.OrderBy) > 0 }

// Frame says which rows of its partition a row sees.
type Frame struct {
	Unit     FrameUnit
	From, To Bound
	Exclude  Exclusion
}

// FrameUnit is what the bounds of a Frame count.
type FrameUnit uint8

// The units. RANGE is ByPeers, with a Value in the bounds that have a distance.
const (
	ByPeers FrameUnit = iota
	ByRows
)

// Exclusion says which rows around the current one are left out of its Frame.
type Exclusion uint8

// The exclusions.
const (
	NoOthers Exclusion = iota
	ExcludeRow
	ExcludeGroup // the row and its peers
	ExcludeTies  // the peers of the current row
)

// Exclusions has the words for each Exclusion.
var Exclusions = []string{"", "CURRENT ROW", "GROUP", "TIES"}

// Unbounded is the Offset of the end of a partition, and -Unbounded that of its start.
const Unbounded = 1 << 40

// Bound is the first or the last row of a Frame.
type Bound struct {
	Offset int64 // the distance from the current row, in the unit of the frame
	// Value is used instead of Offset unless it is nil. It is the limit for the last key of the
	// order, a number or the key of a wide one. A row whose key is NULL has its peers as the bound.
	// A NULL limit lies before all keys if Offset is negative, and after them if it is positive.
	Value Expr
}

// RangeLimit returns the Value of a Bound: moved, or NULL where that would overflow. moved is key
// plus a distance that is not negative, or with minus, key minus the distance.
func RangeLimit(key, moved Expr, distance column.Value, minus bool) Expr {
	var last column.Value // the last key that does not overflow
	switch t := moved.Type(); {
	case t == column.Int && distance.Int > 0 && !isHuge(key):
		last = column.IntValue(math.MaxInt64 - distance.Int)
	case t == column.Float && math.IsInf(math.MaxFloat64+distance.Float, 0):
		if last = column.FloatValue(math.MaxFloat64 - distance.Float); math.IsInf(last.Float+distance.Float, 0) {
			last.Float = math.Nextafter(last.Float, 0)
		}
	default:
		return moved
	}
	sign := "<="
	if minus && last.Type == column.Int {
		sign, last.Int = ">=", -last.Int-1
	} else if minus {
		sign, last.Float = ">=", -last.Float
	}
	fits := Operator(sign, key, &Const{Value: last})
	return &Case{Whens: []When{{Cond: fits, Then: moved}}, Else: &Const{Value: column.Null(last.Type)}, T: last.Type}
}

// DefaultFrame is the default frame: from the start of the partition to the last peer.
var DefaultFrame = Frame{From: Bound{Offset: -Unbounded}}

// Add adds a call unless n has it already, and returns its result. result returns the column for
// the call with an index. Add respects the kinds of the arguments.
func (n *Window) Add(c WindowCall, result func(i int) Expr) Expr {
	kind, sortable := c.Kind(), false
	c.Agg, sortable = keyed(c.Agg)
	if !c.Framed() {
		c.Frame = DefaultFrame
	}
	i := slices.IndexFunc(n.Calls, c.Equal)
	if i < 0 {
		i, n.Calls = len(n.Calls), append(n.Calls, c)
	}
	if sortable {
		return WithKind(MustCall(function.Original, result(i)), kind)
	}
	return result(i)
}

// Result returns the column with the result of call i.
func (n *Window) Result(i int) Expr {
	c := n.Calls[i]
	return &Column{Index: WidthOf(n.Input) + i, Name: c.Agg.String(), T: c.T, Kind: c.Kind()}
}

// Equal reports whether c and o compute the same.
func (c WindowCall) Equal(o WindowCall) bool {
	same := func(a, b Bound) bool { return a.Offset == b.Offset && Equal(a.Value, b.Value) }
	f, g := c.Frame, o.Frame
	return EqualAgg(c.Agg, o.Agg) && Equal(c.Only, o.Only) && f.Unit == g.Unit && f.Exclude == g.Exclude && same(f.From, g.From) && same(f.To, g.To)
}

// SortsAs reports whether two windows have the same partitions and order.
func (n *Window) SortsAs(o *Window) bool {
	return EqualAll(n.Partition, o.Partition) && slices.EqualFunc(n.Order, o.Order, equalKey)
}

// Check returns an error if c cannot be computed in a window with the given order.
func (c WindowCall) Check(order []SortKey) error {
	f := c.Func
	if f.Param == aggregate.RowLimit || f.Is != nil || f.Rewritten {
		return fmt.Errorf("%s does not work with OVER", f.Name)
	}
	if f.WindowOnly() && f.Args == 2 && c.Args[1].Type() != column.Int {
		return fmt.Errorf("the n of %s must be an INT", f.Usage)
	}
	for _, b := range []Bound{c.Frame.From, c.Frame.To} {
		if b.Offset < -Unbounded || b.Offset > Unbounded || c.Frame.Unit > ByRows || c.Frame.Exclude > ExcludeTies {
			return errors.New("no frame is of this kind")
		}
		if b.Value == nil {
			continue
		}
		if t := b.Value.Type(); len(order) == 0 || t != order[len(order)-1].Expr.Type() || t == column.Bool {
			return errors.New("RANGE with a distance needs an order by one number or time")
		}
	}
	return nil
}

// Fields returns the input's columns, and then those of the calls.
func (n *Window) Fields() []column.Field {
	fields := slices.Clip(n.Input.Fields())
	for _, c := range n.Calls {
		fields = append(fields, column.Field{Name: c.Agg.String(), Type: c.T})
	}
	return fields
}

// Inputs returns the one input.
func (n *Window) Inputs() []Node { return []Node{n.Input} }

// WithInputs returns a copy of n over in[0].
func (n *Window) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// String returns the calls, the partitions and the order.
func (n *Window) String() string {
	if n.Positions {
		return "Note the position of each row"
	}
	calls := make([]string, len(n.Calls))
	for i, c := range n.Calls {
		calls[i] = c.Agg.String() + c.Frame.String()
		if c.Only != nil {
			calls[i] += " ignoring NULLs"
		}
	}
	s := "Window " + strings.Join(calls, ", ")
	if len(n.Partition) > 0 {
		s += " for each " + list(n.Partition)
	}
	if len(n.Order) > 0 {
		s += " in the order of " + keys(slices.Concat(n.Order, n.Ties))
	}
	if n.Top > 0 {
		s += fmt.Sprintf(", the first %d", n.Top)
	}
	return s
}

// String returns the bounds after a space, or nothing for DefaultFrame.
func (f Frame) String() string {
	if f == DefaultFrame {
		return ""
	}
	s := fmt.Sprintf(" of %s from %s to %s", [...]string{"peers", "rows"}[f.Unit], f.From, f.To)
	if f.Exclude != NoOthers {
		s += " without " + Exclusions[f.Exclude]
	}
	return s
}

func (b Bound) String() string {
	switch {
	case b.Value != nil:
		return b.Value.String()
	case b.Offset == -Unbounded:
		return "the start"
	case b.Offset == Unbounded:
		return "the end"
	}
	return fmt.Sprintf("%+d", b.Offset)
}

// OrdersPeers reports whether a result depends on the order of peers.
func (n *Window) OrdersPeers() bool {
	return slices.ContainsFunc(n.Calls, func(c WindowCall) bool {
		return c.Func.Ordered || c.Func.SplitsPeers || c.Frame.Unit == ByRows
	})
}

// Numbered returns the rows of n with one more column: their numbers, from 1.
func Numbered(n Node) *Window {
	number := WindowCall{Agg: Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: DefaultFrame}
	return &Window{Input: n, Calls: []WindowCall{number}}
}
