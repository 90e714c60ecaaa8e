package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// SlicedWindow computes a window whose rows are on several nodes, in ranges of its sort order. A
// partition that spans nodes has a slice on each. Each node runs the window as if its slices were
// whole partitions (Local). Then all nodes get the few rows at the edges of all slices (Edges), and
// correct their results (Result):
//
//   - Ranks and totals take a carry. It comes from the last row of each slice, whose local result
//     is that of the whole slice.
//   - LAG, LEAD and frames of some rows are wrong only near an edge. These rows are computed again,
//     by the same window over all edges.
type SlicedWindow struct {
	local   *Window                     // over columns and constants
	width   int                         // the number of input columns
	results []func(carries []Expr) Expr // one for each call of the original window
	carries []WindowCall                // over the last rows of the slices
	nearby  []int                       // the calls of local that see some rows around their own
	reach   int64                       // how many on each side

	number, count Expr // a row's number in its slice, and the count of rows there
}

// maxReach is the largest distance between the rows of a frame that may span slices.
const maxReach = 1 << 10

var (
	wholeFrame   = Frame{From: DefaultFrame.From, To: Bound{Offset: Unbounded}}
	earlierFrame = Frame{Unit: ByRows, From: DefaultFrame.From, To: Bound{Offset: -1}}
)

// SliceWindow returns the sliced form of n, which must come from OverColumns. It returns nil if a
// call needs its whole partition. Peers must be on one node, unless n has no Order.
func SliceWindow(n *Window) *SlicedWindow {
	s := &SlicedWindow{local: &Window{Input: n.Input, Partition: n.Partition, Order: n.Order, Ties: n.Ties}, width: WidthOf(n.Input)}
	s.number = s.call(WindowCall{Agg: Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: DefaultFrame})
	s.count = s.call(counting(wholeFrame))
	for _, c := range n.Calls {
		if len(n.Order) == 0 && c.Frame == DefaultFrame && !c.Func.WindowOnly() {
			c.Frame = wholeFrame
		}
		result := s.resultOf(c)
		if result == nil || len(n.Order) == 0 && c.Frame != wholeFrame {
			return nil
		}
		s.results = append(s.results, result)
	}
	return s
}

func counting(f Frame, args ...Expr) WindowCall {
	return WindowCall{Agg: Agg{Func: aggregate.Count, Args: args, T: column.Int}, Frame: f}
}

// call adds a call to the local window, and returns its column.
func (s *SlicedWindow) call(c WindowCall) Expr {
	i := slices.IndexFunc(s.local.Calls, c.equal)
	if i < 0 {
		i, s.local.Calls = len(s.local.Calls), append(s.local.Calls, c)
	}
	return s.local.Result(i)
}

// resultOf returns a function that makes the result of c of the columns of the carries, or nil.
func (s *SlicedWindow) resultOf(c WindowCall) func(carries []Expr) Expr {
	if reach, ok := reachOf(c); ok {
		x := s.call(c)
		s.nearby, s.reach = append(s.nearby, x.(*Column).Index-s.width), max(s.reach, reach, 1)
		return func([]Expr) Expr { return x }
	}
	if c.Distinct || c.Only != nil || len(c.OrderBy) > 0 {
		return nil
	}
	switch c.Func {
	case aggregate.RowNumber, aggregate.Rank:
		return s.running(aggregate.Sum, s.count, s.call(c))
	case aggregate.DenseRank:
		return s.running(aggregate.Sum, s.call(c), s.call(c))
	case aggregate.CumeDist:
		return quotient(s.resultOf(counting(DefaultFrame)), s.resultOf(counting(wholeFrame)))
	case aggregate.PercentRank:
		c.Agg = Agg{Func: aggregate.Rank, T: column.Int}
		rank, all := s.resultOf(c), s.resultOf(counting(wholeFrame))
		return func(carries []Expr) Expr {
			others := Operator("GREATEST", Operator("-", all(carries), IntConst(1)), IntConst(1))
			return Operator("/", Operator("-", rank(carries), IntConst(1)), others)
		}
	case aggregate.Avg:
		c.Func, c.T = aggregate.Sum, c.Args[0].Type()
		return quotient(s.resultOf(c), s.resultOf(counting(c.Frame, c.Args...)))
	case aggregate.Count:
		return s.total(aggregate.Sum, c)
	case aggregate.Min, aggregate.Max:
		return s.total(c.Func, c)
	case aggregate.Sum: // a slice's sum must not overflow where the partition's would not
		if in := s.local.Input; c.T == column.Float || magnitude(in, c.Args[0])*float64(MaxRows(in)) < 9e18 {
			return s.total(c.Func, c)
		}
	}
	return nil
}

// reachOf returns how many rows before or after its own c may see, if that is a small number.
func reachOf(c WindowCall) (reach int64, ok bool) {
	from, to := c.Frame.From, c.Frame.To
	if c.Framed() {
		reach = max(from.Offset, -from.Offset, to.Offset, -to.Offset)
		return reach, c.Frame.Unit == ByRows && from.Value == nil && to.Value == nil && c.Frame.Exclude <= ExcludeRow && reach <= maxReach
	}
	if !c.Func.Offset || c.Only != nil {
		return 0, false
	}
	n, ok := c.Args[1].(*Const)
	if !ok {
		return 0, false
	}
	return max(n.Value.Int, -n.Value.Int), -maxReach <= n.Value.Int && n.Value.Int <= maxReach
}

func quotient(x, y func([]Expr) Expr) func([]Expr) Expr {
	if x == nil || y == nil {
		return nil
	}
	return func(carries []Expr) Expr { return Operator("/", x(carries), y(carries)) }
}

// carry adds a carry that combines x of some slices, and returns its index.
func (s *SlicedWindow) carry(combine *aggregate.Func, x Expr, f Frame) int {
	s.carries = append(s.carries, WindowCall{Agg: Agg{Func: combine, Args: []Expr{x}, T: x.Type()}, Frame: f})
	return len(s.carries) - 1
}

// total is resultOf for an aggregate whose results for the slices can be combined.
func (s *SlicedWindow) total(combine *aggregate.Func, c WindowCall) func([]Expr) Expr {
	frame := c.Frame
	frame.Unit = ByPeers
	switch frame {
	case DefaultFrame:
		return s.running(combine, s.call(c), s.call(c))
	case wholeFrame:
		own, all := s.call(c), s.carry(combine, s.call(c), wholeFrame)
		return func(carries []Expr) Expr { return Operator("COALESCE", carries[all], own) }
	}
	return nil
}

// running returns the result that combines x of the earlier slices with the local result own.
func (s *SlicedWindow) running(combine *aggregate.Func, x, own Expr) func([]Expr) Expr {
	at := s.carry(combine, x, earlierFrame)
	return func(carries []Expr) Expr {
		before := carries[at]
		c := &Case{Whens: []When{{&IsNull{X: before}, own}, {&IsNull{X: own}, before}}, Else: own, T: own.Type()}
		switch combine {
		case aggregate.Min:
			c.Whens = append(c.Whens, When{Operator("<", before, own), before})
		case aggregate.Max:
			c.Whens = append(c.Whens, When{Operator(">", before, own), before})
		default:
			c.Else = Operator("+", before, own)
		}
		return c
	}
}

// slice is the last column of Local: the number of the slice, or NULL in a whole partition.
func (s *SlicedWindow) slice() Expr {
	return &Column{Index: s.width + len(s.local.Calls), Name: "slice", T: column.Int}
}

// Local returns the local window over the rows of a node. node has one row, with the number of that
// among all nodes. The keys of each partition that may span nodes begin one of the splitters.
func (s *SlicedWindow) Local(rows, node Node, nodes int, splitters [][]column.Value) Node {
	j := &Join{Left: s.local.WithInputs([]Node{rows}), Right: node}
	cols := ColumnsOf(j)
	last := len(cols) - 1
	cols[last] = Operator("+", Operator("*", IndexAmong(s.local.Partition, splitters), IntConst(int64(nodes))), cols[last])
	return &Project{Input: j, Exprs: cols, Names: NamesOf(j)}
}

// IndexAmong returns the index of the first of rows that begins with the values of keys, or NULL.
func IndexAmong(keys []Expr, rows [][]column.Value) Expr {
	c := &Case{Else: &Const{Value: column.Null(column.Int)}, T: column.Int}
	for i, row := range rows {
		if i == 0 || !slices.Equal(row[:len(keys)], rows[i-1][:len(keys)]) {
			c.Whens = append(c.Whens, When{HasValues(keys, row), IntConst(int64(i))})
		}
	}
	if c.Whens == nil {
		return c.Else
	}
	return simplifyCase(c)
}

// HasValues returns the condition that keys have the first values of row.
func HasValues(keys []Expr, row []column.Value) Expr {
	all := boolean(true)
	for i, k := range keys {
		if row[i].Valid {
			all = And(all, Operator("=", k, &Const{Value: row[i]}))
		} else {
			all = And(all, &IsNull{X: k})
		}
	}
	return Simplify(all)
}

// isEdge returns the condition that a row of Local is among the first or the last of a slice.
func (s *SlicedWindow) isEdge(rows int64) Expr {
	return And(&IsNull{X: s.slice(), Negate: true},
		Or(Operator("<=", s.number, IntConst(rows)), Operator("<", Operator("-", s.count, s.number), IntConst(rows))))
}

// Edges returns the rows of Local that all nodes need.
func (s *SlicedWindow) Edges(local Node) Node {
	return &Filter{Input: local, Cond: s.isEdge(max(2*s.reach, 1))}
}

// Recomputed returns the rows of Local that are near an edge, with their right results. edges has
// the Edges of all nodes. It returns nil if no row must be computed again.
func (s *SlicedWindow) Recomputed(edges Node) Node {
	if s.nearby == nil {
		return nil
	}
	w := &Window{Input: edges, Partition: s.local.Partition, Order: []SortKey{{Expr: s.slice()}, {Expr: s.number}}}
	cols := ColumnsOf(edges)
	for k, i := range s.nearby {
		w.Calls = append(w.Calls, s.local.Calls[i])
		cols[s.width+i] = w.Result(k)
	}
	return &Project{Input: &Filter{Input: w, Cond: s.isEdge(s.reach)}, Exprs: cols, Names: NamesOf(edges)}
}

// Result returns a node's rows of the window n. It has the node's rows of Local and any share of
// Recomputed, which may be nil, and the Edges of all nodes.
func (s *SlicedWindow) Result(n *Window, local, recomputed, edges Node) Node {
	rows, width := local, WidthOf(local)
	if recomputed != nil {
		rows = &Union{Ins: []Node{&Filter{Input: local, Cond: &Not{X: s.isEdge(s.reach)}}, recomputed}}
	}
	var carries []Expr
	if s.carries != nil {
		last := &Filter{Input: edges, Cond: Operator("=", s.number, s.count)}
		w := &Window{Input: last, Partition: s.local.Partition, Order: []SortKey{{Expr: s.slice()}}, Calls: s.carries}
		rows = &Join{KeepLeft: true, Left: rows, Right: w, On: Operator("=", s.slice(), shift(s.slice(), width))}
		carries = ColumnsOf(rows)[2*width:]
	}
	p := &Project{Input: rows, Exprs: ColumnsOf(n.Input), Names: NamesOf(n)}
	for _, result := range s.results {
		p.Exprs = append(p.Exprs, result(carries))
	}
	return p
}
