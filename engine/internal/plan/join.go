package plan

import (
	"strings"

	"github.com/eau2db/eau2/column"
)

// JoinKind says what a Join returns.
type JoinKind uint8

// The kinds of joins. A row matches a row of the other side if On is true for the two.
const (
	Inner  JoinKind = iota // a row for each matching pair
	Semi                   // the left rows that have a match
	Anti                   // the left rows that have no match
	Mark                   // every left row, and whether Test is true for a match
	Single                 // an Inner join in which a second match of a left row is an error
)

// Join combines the rows of two inputs. The order of its rows is not defined.
//
// Its columns are those of Left, then those of Right. A Semi or Anti has only those of Left, and a
// Mark has those of Left and then a BOOL. This is the three-valued OR of Test over the matches:
// TRUE if Test is true for one of them, else NULL if it is NULL for one, else FALSE.
type Join struct {
	Kind JoinKind
	// KeepLeft and KeepRight keep the rows of that side that have no match, with NULLs for the
	// columns of the other side. An Inner with KeepLeft is a LEFT JOIN. A Single may have KeepLeft
	// only, and the other kinds neither.
	KeepLeft, KeepRight bool

	Left, Right Node
	On          Expr   // over Left's columns, then Right's; nil is true
	Test        Expr   // a Mark's condition, over the same columns; nil is true
	Name        string // the name of a Mark's BOOL; see also KeepsNearest

	// BuildLeft says that Left is the build side, whose rows are kept in memory, and Right the
	// probe side. Otherwise it is the other way round. A Mark cannot have it, and a Single only
	// with KeepLeft.
	BuildLeft bool
	// OnlyFilters says that a Semi only gives runtime filters to the scans of Left, and passes on all
	// rows that these leave. It saves moving rows that a join in a later stage would drop.
	OnlyFilters bool
	// AsOf says that Right is the result of [AsOf]: rows with the intervals in which they are nearest.
	AsOf bool
	// Pinned says that the optimizer must not move the join among the joins of Left.
	Pinned bool
	// Ungrouped is the estimate of the rows before eager aggregation has grouped a side, or 0.
	Ungrouped float64
	// GuardedKeys is the number of keys of a Single whose other conditions are a guard, or else 0. See
	// ResidualOnlyGuards.
	GuardedKeys int
	// Domain is the part of Right that has the values of Left which a LATERAL uses; only for Unnest.
	Domain Node
}

// JoinKey is a condition Left = Right between the two sides of a Join. NullSafe is Left <=> Right.
type JoinKey struct {
	Left, Right Expr // each over the columns of its own side
	NullSafe    bool
}

// Over returns k as a condition of a join whose left side has width columns.
func (k JoinKey) Over(width int) Expr {
	if k.NullSafe {
		return Operator("<=>", k.Left, Shift(k.Right, width))
	}
	return Operator("=", k.Left, Shift(k.Right, width))
}

// Keys splits On into the equalities between the two sides and the rest, which is nil if there is
// none.
func (n *Join) Keys() (keys []JoinKey, rest Expr) {
	width := WidthOf(n.Left)
	var others []Expr
	for _, c := range Conjuncts(n.On) {
		if k, ok := JoinKeyOf(c, width); ok {
			keys = append(keys, k)
		} else {
			others = append(others, c)
		}
	}
	return keys, And(others...)
}

// ResidualOnlyGuards reports whether the conditions beside the keys only prevent the error of a
// second match, for rows whose match nobody reads. They are needless if the keys of Right are
// unique. It is false once a rule has changed the shape of the join.
func (n *Join) ResidualOnlyGuards() bool {
	if n.GuardedKeys == 0 || !n.KeepLeft || n.BuildLeft {
		return false
	}
	keys, rest := n.Keys()
	return len(keys) == n.GuardedKeys && rest != nil && SideOf(rest, WidthOf(n.Left)) == LeftSide
}

// JoinKeyOf returns e as a key of a join whose left side has width columns, if it is one.
func JoinKeyOf(e Expr, width int) (k JoinKey, ok bool) {
	c, ok := e.(*Call)
	if !ok || !c.Func.Equality || VariesPerRow(e) {
		return k, false
	}
	l, r := c.Args[0], c.Args[1]
	if SideOf(l, width) == RightSide {
		l, r = r, l
	}
	if SideOf(l, width) != LeftSide || SideOf(r, width) != RightSide {
		return k, false
	}
	return JoinKey{Left: l, Right: Shift(r, -width), NullSafe: c.Func.Name == "<=>"}, true
}

// PreservesProbe reports whether unmatched probe rows are part of the result.
func (n *Join) PreservesProbe() bool {
	if n.BuildLeft {
		return n.KeepRight
	}
	return n.KeepLeft || n.Kind == Mark || n.Kind == Anti
}

// EmitsBuild reports whether build rows are part of the result because they have a match, or none.
// That is known only after all probe rows with their key.
func (n *Join) EmitsBuild() bool {
	if n.BuildLeft {
		return n.KeepLeft || n.Kind == Semi || n.Kind == Anti
	}
	return n.KeepRight
}

// Side says which inputs of a Join an expression uses.
type Side uint8

const (
	NoSide    Side = 0
	LeftSide  Side = 1
	RightSide Side = 2
	BothSides Side = 3
)

// SideOf returns the sides that e uses, if the first width columns are those of the left side.
func SideOf(e Expr, width int) Side {
	s := NoSide
	EachColumn(e, func(c *Column) {
		if c.Index < width {
			s |= LeftSide
		} else {
			s |= RightSide
		}
	})
	return s
}

// Shift returns e with by added to the indexes of its columns.
func Shift(e Expr, by int) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Column); ok && by != 0 {
			return &Column{Index: c.Index + by, Name: c.Name, T: c.T, Kind: c.Kind}
		}
		return e
	})
}

// Fields returns the columns of the sides that the kind of join has.
func (n *Join) Fields() []column.Field { return appendFields(make([]column.Field, 0, WidthOf(n)), n) }

// Inputs returns Left and Right.
func (n *Join) Inputs() []Node { return []Node{n.Left, n.Right} }

// WithInputs returns a copy of n over in[0] and in[1].
func (n *Join) WithInputs(in []Node) Node { c := *n; c.Left, c.Right = in[0], in[1]; return &c }

// String returns the kind and the condition, and which side is kept in memory.
func (n *Join) String() string {
	name := ""
	switch {
	case n.OnlyFilters:
		name = "Runtime filter"
	case n.KeepsNearest():
		name = "Nearest rows"
	case n.KeepLeft && n.KeepRight:
		name = "Full join"
	case n.KeepLeft:
		name = "Left join"
	case n.KeepRight:
		name = "Right join"
	case n.Kind == Inner && n.On == nil:
		name = "Cross join"
	default:
		name = [...]string{"Join", "Semi join", "Anti join", "Mark join", "Single join"}[n.Kind]
	}
	if n.Kind == Single && n.KeepLeft {
		name = "Left single join"
	}
	var s strings.Builder
	s.WriteString(name)
	if n.On != nil {
		s.WriteString(" on " + n.On.String())
	}
	if n.Test != nil {
		s.WriteString(" testing " + n.Test.String())
	}
	if n.BuildLeft {
		s.WriteString(", left side in memory")
	}
	return s.String()
}

// NearestRows is the Name of a join that KeepsNearest.
const NearestRows = "nearest"

// KeepsNearest reports whether n is a Semi on keys and one inequality that may also drop a left row
// if all its matches have a nearer one.
func (n *Join) KeepsNearest() bool { return n.Kind == Semi && n.Name == NearestRows && !n.BuildLeft }

// Widened returns n over sides that have further columns after their own.
func (n *Join) Widened(left, right Node) Node {
	width := WidthOf(n.Left)
	return MapExprs(n, func(e Expr) Expr { return MakeRoom(e, width, WidthOf(left)-width) }).WithInputs([]Node{left, right})
}
