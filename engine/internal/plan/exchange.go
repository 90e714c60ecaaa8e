package plan

import (
	"cmp"
	"slices"
	"sort"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// Exchange reads rows that are already computed: the output of an earlier stage of a distributed
// query, or a partition that an operator has spilled. It is a leaf, and has the statistics on
// which the layout of an aggregate depends, so that all nodes choose the same one.
type Exchange struct {
	Schema   []column.Field
	Most     int64                // an upper bound for the number of rows, in all partitions
	Limits   []Bounds             // one for each column
	Summands []aggregate.Summands // one for each column; nil leaves them to Limits

	Stage   int  // the number of the stage, from 1
	All     bool // a node reads all partitions, and not only its own
	Ordered bool // the rows come in the order of their Seq
	Again   bool // a later stage reads the rows, too

	// These are not encoded.
	Input Node    // makes the rows, and may have further columns; for estimates and EXPLAIN
	Title string  // says how the rows travel
	First bool    // the first of several readers of a shared output
	Own   bool    // a node reads all partitions of what it has made itself, in place of its own partition
	Parts []int64 // the rows of each partition, or nil if the stage has not run
}

// NewExchange returns an Exchange for the rows of n.
func NewExchange(n Node) *Exchange {
	x := &Exchange{Input: n, Schema: n.Fields(), Most: MaxRows(n)}
	for _, c := range ColumnsOf(n) {
		var s aggregate.Summands
		if c.Type() == column.Int || c.Type() == column.Float {
			s = summands(n, c, new(int))
		}
		x.Limits, x.Summands = append(x.Limits, BoundsOf(n, c)), append(x.Summands, s)
	}
	return x
}

// IsPartition reports whether n has one node's part of the rows of an earlier stage.
func IsPartition(n Node) bool {
	x, ok := n.(*Exchange)
	return ok && x.Stage > 0 && !x.All
}

// Fields returns the columns of the rows.
func (n *Exchange) Fields() []column.Field { return n.Schema }

// Inputs returns nothing: Input runs in another stage.
func (n *Exchange) Inputs() []Node { return nil }

// WithInputs returns n.
func (n *Exchange) WithInputs([]Node) Node { return n }

// Shows reports whether EXPLAIN shows the stage below n. It does so for one of its readers.
func (n *Exchange) Shows() bool { return !n.Again || n.First }

func (n *Exchange) String() string { return cmp.Or(n.Title, "Exchange") }

// Placement cuts the INTs into ranges, and gives each to some nodes. NULL is in the first range.
type Placement struct {
	From  []int64 // the start of each range but the first, in ascending order
	Nodes [][]int // the nodes of each range
}

// Add adds a range that reaches from a value to the next range. The value of the first is ignored.
func (p *Placement) Add(from int64, nodes ...int) {
	switch last := len(p.Nodes) - 1; {
	case last < 0:
		p.Nodes = append(p.Nodes, nodes)
	case !slices.Equal(p.Nodes[last], nodes):
		p.From, p.Nodes = append(p.From, from), append(p.Nodes, nodes)
	}
}

// Equal reports whether p and o, which may be nil, are the same.
func (p *Placement) Equal(o *Placement) bool {
	return p == o || p != nil && o != nil && slices.Equal(p.From, o.From) && slices.EqualFunc(p.Nodes, o.Nodes, slices.Equal)
}

// Colocated partitions the rows of a scan by a column, of which nearly each chunk has its own
// range. Most rows then are on the right node already. It returns the rows of Input that Owners
// gives to this node, and then those that other nodes have Moved here.
//
// Without Moved, it returns the rows of Input, a Scan, that belong to other nodes.
type Colocated struct {
	Input  Node
	Moved  *Exchange
	Column int
	Owners *Placement // has one node for each range
}

// Strays returns scans of some chunks of Input that find all rows that do not belong to a node, and
// few others. For some of them it returns the least value that passes, as it is stored.
func (n *Colocated) Strays(chunks []int, node int) (_ *Union, least map[*Scan]int64) {
	least = map[*Scan]int64{}
	scan, from, all := n.Input.(*Scan), n.Owners.From, &Union{}
	key := ColumnsOf(scan)[n.Column]
	for _, c := range chunks {
		one, s := *scan, scan.Stats(c, n.Column)
		one.Chunks = []int{c}
		i := sort.Search(len(from), func(i int) bool { return from[i] > s.Min.Int })
		if s.Rows == int64(scan.Table.ChunkRows(c)) && s.Min.Valid && s.Max.Valid && n.Owners.Nodes[i][0] == node {
			var conds []Expr
			if i < len(from) && s.Max.Int >= from[i] {
				conds = append(conds, Operator(">=", key, IntConst(from[i])))
			}
			if s.Nulls > 0 {
				conds = append(conds, &IsNull{X: key})
			}
			if conds == nil {
				continue
			}
			one.Filter = And(Or(conds...), scan.Filter)
			if s.Nulls == 0 && scan.View(n.Column).Scale == nil {
				least[&one] = from[i]
			}
		}
		all.Ins = append(all.Ins, &one)
	}
	return all, least
}

// Scan returns the scan whose rows Input passes on, perhaps through the filters of later joins.
func (n *Colocated) Scan() *Scan {
	in := n.Input
	for j, ok := in.(*Join); ok && j.OnlyFilters; j, ok = in.(*Join) {
		in = j.Left
	}
	scan, _ := in.(*Scan)
	return scan
}

// Owned returns the condition for the rows that belong to a node, or nil if that is none or all.
func (n *Colocated) Owned(node int) Expr {
	key, from := ColumnsOf(n.Input)[n.Column], n.Owners.From
	var conds []Expr
	for i, owners := range n.Owners.Nodes {
		switch {
		case owners[0] != node || len(from) == 0:
		case i == 0:
			conds = append(conds, Operator("<", key, IntConst(from[0])))
			if !BoundsOf(n.Input, key).NonNull {
				conds = append(conds, &IsNull{X: key})
			}
		case i == len(from):
			conds = append(conds, Operator(">=", key, IntConst(from[i-1])))
		default:
			conds = append(conds, And(Operator(">=", key, IntConst(from[i-1])), Operator("<", key, IntConst(from[i]))))
		}
	}
	return Or(conds...)
}

// Fields returns the input's columns.
func (n *Colocated) Fields() []column.Field { return n.Input.Fields() }

// Inputs returns Input and, if there is one, Moved.
func (n *Colocated) Inputs() []Node {
	if n.Moved == nil {
		return []Node{n.Input}
	}
	return []Node{n.Input, n.Moved}
}

// WithInputs returns a copy of n over in[0].
func (n *Colocated) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// String names the column.
func (n *Colocated) String() string {
	if n.Moved == nil {
		return "Outside the node's ranges of " + n.Fields()[n.Column].Name
	}
	return "Colocate by ranges of " + n.Fields()[n.Column].Name
}

// Leaves returns the operators of type T among those of n that have no inputs, from left to right.
func Leaves[T Node](n Node) (all []T) {
	if leaf, ok := n.(T); ok {
		return []T{leaf}
	}
	for _, in := range n.Inputs() {
		all = append(all, Leaves[T](in)...)
	}
	return all
}

// ScanOf returns the scan from which the values of e come unchanged, and their column there. It
// returns nil if there is none.
func ScanOf(n Node, e Expr) (_ *Scan, col int) {
	c, ok := e.(*Column)
	if !ok {
		return nil, 0
	}
	if scan, ok := n.(*Scan); ok {
		return scan, c.Index
	}
	if s := OriginBelowJoins(n, c); s.Input != nil {
		return ScanOf(s.Input, s.Expr)
	}
	return nil, 0
}
