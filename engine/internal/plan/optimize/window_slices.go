package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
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
	local   *plan.Window                          // over columns and constants
	width   int                                   // the number of input columns
	results []func(carries []plan.Expr) plan.Expr // one for each call of the original window
	carries []plan.WindowCall                     // over the last rows of the slices
	nearby  []int                                 // the calls of local that see some rows around their own
	reach   int64                                 // how many on each side

	number, count plan.Expr // a row's number in its slice, and the count of rows there
}

// maxReach is the largest distance between the rows of a frame that may span slices.
const maxReach = 1 << 10

var (
	wholeFrame   = plan.Frame{From: plan.DefaultFrame.From, To: plan.Bound{Offset: plan.Unbounded}}
	earlierFrame = plan.Frame{Unit: plan.ByRows, From: plan.DefaultFrame.From, To: plan.Bound{Offset: -1}}
)

// SliceWindow returns the sliced form of n, which must come from OverColumns. It returns nil if a
// call needs its whole partition. Peers must be on one node, unless n has no Order.
func SliceWindow(n *plan.Window) *SlicedWindow {
	s := &SlicedWindow{local: &plan.Window{Input: n.Input, Partition: n.Partition, Order: n.Order, Ties: n.Ties}, width: plan.WidthOf(n.Input)}
	s.number = s.call(plan.WindowCall{Agg: plan.Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: plan.DefaultFrame})
	s.count = s.call(counting(wholeFrame))
	for _, c := range n.Calls {
		if len(n.Order) == 0 && c.Frame == plan.DefaultFrame && !c.Func.WindowOnly() {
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

func counting(f plan.Frame, args ...plan.Expr) plan.WindowCall {
	return plan.WindowCall{Agg: plan.Agg{Func: aggregate.Count, Args: args, T: column.Int}, Frame: f}
}

// call adds a call to the local window, and returns its column.
func (s *SlicedWindow) call(c plan.WindowCall) plan.Expr {
	i := slices.IndexFunc(s.local.Calls, c.Equal)
	if i < 0 {
		i, s.local.Calls = len(s.local.Calls), append(s.local.Calls, c)
	}
	return s.local.Result(i)
}

// resultOf returns a function that makes the result of c of the columns of the carries, or nil.
func (s *SlicedWindow) resultOf(c plan.WindowCall) func(carries []plan.Expr) plan.Expr {
	if reach, ok := reachOf(c); ok {
		x := s.call(c)
		s.nearby, s.reach = append(s.nearby, x.(*plan.Column).Index-s.width), max(s.reach, reach, 1)
		return func([]plan.Expr) plan.Expr { return x }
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
		return quotient(s.resultOf(counting(plan.DefaultFrame)), s.resultOf(counting(wholeFrame)))
	case aggregate.PercentRank:
		c.Agg = plan.Agg{Func: aggregate.Rank, T: column.Int}
		rank, all := s.resultOf(c), s.resultOf(counting(wholeFrame))
		return func(carries []plan.Expr) plan.Expr {
			others := plan.Operator("GREATEST", plan.Operator("-", all(carries), plan.IntConst(1)), plan.IntConst(1))
			return plan.Operator("/", plan.Operator("-", rank(carries), plan.IntConst(1)), others)
		}
	case aggregate.Avg:
		c.Func, c.T = aggregate.Sum, c.Args[0].Type()
		return quotient(s.resultOf(c), s.resultOf(counting(c.Frame, c.Args...)))
	case aggregate.Count:
		return s.total(aggregate.Sum, c)
	case aggregate.Min, aggregate.Max:
		return s.total(c.Func, c)
	case aggregate.Sum: // a slice's sum must not overflow where the partition's would not
		if in := s.local.Input; c.T == column.Float || magnitude(in, c.Args[0])*float64(plan.MaxRows(in)) < 9e18 {
			return s.total(c.Func, c)
		}
	}
	return nil
}

// reachOf returns how many rows before or after its own c may see, if that is a small number.
func reachOf(c plan.WindowCall) (reach int64, ok bool) {
	from, to := c.Frame.From, c.Frame.To
	if c.Framed() {
		reach = max(from.Offset, -from.Offset, to.Offset, -to.Offset)
		return reach, c.Frame.Unit == plan.ByRows && from.Value == nil && to.Value == nil && c.Frame.Exclude <= plan.ExcludeRow && reach <= maxReach
	}
	if !c.Func.Offset || c.Only != nil {
		return 0, false
	}
	n, ok := c.Args[1].(*plan.Const)
	if !ok {
		return 0, false
	}
	return max(n.Value.Int, -n.Value.Int), -maxReach <= n.Value.Int && n.Value.Int <= maxReach
}

func quotient(x, y func([]plan.Expr) plan.Expr) func([]plan.Expr) plan.Expr {
	if x == nil || y == nil {
		return nil
	}
	return func(carries []plan.Expr) plan.Expr { return plan.Operator("/", x(carries), y(carries)) }
}

// carry adds a carry that combines x of some slices, and returns its index.
func (s *SlicedWindow) carry(combine *aggregate.Func, x plan.Expr, f plan.Frame) int {
	s.carries = append(s.carries, plan.WindowCall{Agg: plan.Agg{Func: combine, Args: []plan.Expr{x}, T: x.Type()}, Frame: f})
	return len(s.carries) - 1
}

// total is resultOf for an aggregate whose results for the slices can be combined.
func (s *SlicedWindow) total(combine *aggregate.Func, c plan.WindowCall) func([]plan.Expr) plan.Expr {
	frame := c.Frame
	frame.Unit = plan.ByPeers
	switch frame {
	case plan.DefaultFrame:
		return s.running(combine, s.call(c), s.call(c))
	case wholeFrame:
		own, all := s.call(c), s.carry(combine, s.call(c), wholeFrame)
		return func(carries []plan.Expr) plan.Expr { return plan.Operator("COALESCE", carries[all], own) }
	}
	return nil
}

// running returns the result that combines x of the earlier slices with the local result own.
func (s *SlicedWindow) running(combine *aggregate.Func, x, own plan.Expr) func([]plan.Expr) plan.Expr {
	at := s.carry(combine, x, earlierFrame)
	return func(carries []plan.Expr) plan.Expr {
		before := carries[at]
		c := &plan.Case{Whens: []plan.When{{Cond: &plan.IsNull{X: before}, Then: own}, {Cond: &plan.IsNull{X: own}, Then: before}}, Else: own, T: own.Type()}
		switch combine {
		case aggregate.Min:
			c.Whens = append(c.Whens, plan.When{Cond: plan.Operator("<", before, own), Then: before})
		case aggregate.Max:
			c.Whens = append(c.Whens, plan.When{Cond: plan.Operator(">", before, own), Then: before})
		default:
			c.Else = plan.Operator("+", before, own)
		}
		return c
	}
}

// slice is the last column of Local: the number of the slice, or NULL in a whole partition.
func (s *SlicedWindow) slice() plan.Expr {
	return &plan.Column{Index: s.width + len(s.local.Calls), Name: "slice", T: column.Int}
}

// Local returns the local window over the rows of a node. node has one row, with the number of that
// among all nodes. The keys of each partition that may span nodes begin one of the splitters.
func (s *SlicedWindow) Local(rows, node plan.Node, nodes int, splitters [][]column.Value) plan.Node {
	j := &plan.Join{Left: s.local.WithInputs([]plan.Node{rows}), Right: node}
	cols := plan.ColumnsOf(j)
	last := len(cols) - 1
	cols[last] = plan.Operator("+", plan.Operator("*", IndexAmong(s.local.Partition, splitters), plan.IntConst(int64(nodes))), cols[last])
	return &plan.Project{Input: j, Exprs: cols, Names: plan.NamesOf(j)}
}

// IndexAmong returns the index of the first of rows that begins with the values of keys, or NULL.
func IndexAmong(keys []plan.Expr, rows [][]column.Value) plan.Expr {
	c := &plan.Case{Else: &plan.Const{Value: column.Null(column.Int)}, T: column.Int}
	for i, row := range rows {
		if i == 0 || !slices.Equal(row[:len(keys)], rows[i-1][:len(keys)]) {
			c.Whens = append(c.Whens, plan.When{Cond: HasValues(keys, row), Then: plan.IntConst(int64(i))})
		}
	}
	if c.Whens == nil {
		return c.Else
	}
	return simplifyCase(c)
}

// HasValues returns the condition that keys have the first values of row.
func HasValues(keys []plan.Expr, row []column.Value) plan.Expr {
	all := plan.BoolConst(true)
	for i, k := range keys {
		if row[i].Valid {
			all = plan.And(all, plan.Operator("=", k, &plan.Const{Value: row[i]}))
		} else {
			all = plan.And(all, &plan.IsNull{X: k})
		}
	}
	return Simplify(all)
}

// isEdge returns the condition that a row of Local is among the first or the last of a slice.
func (s *SlicedWindow) isEdge(rows int64) plan.Expr {
	return plan.And(&plan.IsNull{X: s.slice(), Negate: true},
		plan.Or(plan.Operator("<=", s.number, plan.IntConst(rows)), plan.Operator("<", plan.Operator("-", s.count, s.number), plan.IntConst(rows))))
}

// Edges returns the rows of Local that all nodes need.
func (s *SlicedWindow) Edges(local plan.Node) plan.Node {
	return &plan.Filter{Input: local, Cond: s.isEdge(max(2*s.reach, 1))}
}

// Recomputed returns the rows of Local that are near an edge, with their right results. edges has
// the Edges of all nodes. It returns nil if no row must be computed again.
func (s *SlicedWindow) Recomputed(edges plan.Node) plan.Node {
	if s.nearby == nil {
		return nil
	}
	w := &plan.Window{Input: edges, Partition: s.local.Partition, Order: []plan.SortKey{{Expr: s.slice()}, {Expr: s.number}}}
	cols := plan.ColumnsOf(edges)
	for k, i := range s.nearby {
		w.Calls = append(w.Calls, s.local.Calls[i])
		cols[s.width+i] = w.Result(k)
	}
	return &plan.Project{Input: &plan.Filter{Input: w, Cond: s.isEdge(s.reach)}, Exprs: cols, Names: plan.NamesOf(edges)}
}

// Result returns a node's rows of the window n. It has the node's rows of Local and any share of
// Recomputed, which may be nil, and the Edges of all nodes.
func (s *SlicedWindow) Result(n *plan.Window, local, recomputed, edges plan.Node) plan.Node {
	rows, width := local, plan.WidthOf(local)
	if recomputed != nil {
		rows = &plan.Union{Ins: []plan.Node{&plan.Filter{Input: local, Cond: &plan.Not{X: s.isEdge(s.reach)}}, recomputed}}
	}
	var carries []plan.Expr
	if s.carries != nil {
		last := &plan.Filter{Input: edges, Cond: plan.Operator("=", s.number, s.count)}
		w := &plan.Window{Input: last, Partition: s.local.Partition, Order: []plan.SortKey{{Expr: s.slice()}}, Calls: s.carries}
		rows = &plan.Join{KeepLeft: true, Left: rows, Right: w, On: plan.Operator("=", s.slice(), plan.Shift(s.slice(), width))}
		carries = plan.ColumnsOf(rows)[2*width:]
	}
	p := &plan.Project{Input: rows, Exprs: plan.ColumnsOf(n.Input), Names: plan.NamesOf(n)}
	for _, result := range s.results {
		p.Exprs = append(p.Exprs, result(carries))
	}
	return p
}
