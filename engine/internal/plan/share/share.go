package share

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Share is share Index of Count, from 0.
type Share struct{ Index, Count int }

// Range has the positions from From up to, but without, To.
type Range struct{ From, To int64 }

// Of returns the range that s has of total positions. The ranges of all shares follow one another,
// and their lengths differ by at most 1.
func (s Share) Of(total int64) Range {
	return Range{int64(s.start(s.Index, uint64(total))), int64(s.start(s.Index+1, uint64(total)))}
}

func (s Share) start(index int, total uint64) uint64 {
	high, low := bits.Mul64(total, uint64(index))
	start, _ := bits.Div64(high, low, uint64(s.Count))
	return start
}

// Sources is what Plan needs to know of the statement.
type Sources struct {
	// HasOrder reports whether the rows of a table have the same order at all times, on all nodes.
	HasOrder func(plan.Table) bool
	// Rows returns a table with the columns of one that HasOrder, and which of its rows are the share.
	Rows func(plan.Table) (plan.Table, Range, error)
	// Fold replaces the constant expressions of a plan by their values.
	Fold func(plan.Node) plan.Node
	// ReadsClock says that the plan has constants from NOW() or its like, which differ among nodes.
	ReadsClock bool
}

// Plan returns the plan for a share of the rows of n. isUneven says that many rows may all be in
// share 0.
func Plan(n plan.Node, s Share, from Sources) (_ plan.Node, isUneven bool, err error) {
	d := &divider{Share: s, Sources: from, done: map[plan.Node]plan.Node{}, known: map[plan.Node]*facts{}}
	if plan.AnyNode(n, isPart) { // the operators of an earlier share depend on the node
		n = d.byValues(n)
	} else {
		n = d.divide(n)
	}
	return n, d.isUneven, d.err
}

// isPart reports whether n is a scan that Plan or Local has made.
func isPart(n plan.Node) bool {
	s, ok := n.(*plan.Scan)
	return ok && s.Chunks != nil
}

// divider is the state of one call of Plan.
type divider struct {
	Share
	Sources
	done     map[plan.Node]plan.Node // so that a CTE with several readers stays one
	known    map[plan.Node]*facts
	isUneven bool
	err      error
}

func (d *divider) divide(n plan.Node) plan.Node {
	if d.err != nil {
		return n
	}
	if d.done[n] == nil {
		d.done[n] = d.divideOnce(n)
	}
	return d.done[n]
}

func (d *divider) divideOnce(n plan.Node) plan.Node {
	if d.ofSubqueries(n) == arbitrary {
		return d.inFirst(n)
	}
	switch n := n.(type) {
	case *plan.Filter, *plan.Project, *plan.Union:
		return plan.MapInputs(n, d.divide)
	case *plan.Sort:
		if !hasLimit(n) {
			return plan.MapInputs(n, d.divide)
		}
	case *plan.FlatMap:
		return d.flatMap(n)
	case *plan.Join:
		return d.join(n)
	case *plan.Aggregate:
		if len(n.Keys) > 0 && d.areExact(n.Input, n.Keys) {
			return d.byHash(n, plan.ColumnsOf(n)[:len(n.Keys)])
		}
	case *plan.Window:
		if len(n.Partition) > 0 && d.areExact(n.Input, n.Partition) {
			return n.WithInputs([]plan.Node{d.byHash(n.Input, n.Partition)})
		}
	case *plan.Scan:
		if n.Filter == nil && d.HasOrder(n.Table) {
			return d.scan(n)
		}
	case *plan.Read:
		if rows, ok := n.File.(plan.GoSlice); ok {
			own := d.Of(rows.Len())
			return rows.Range(n, own.From, own.To)
		}
	case *plan.Values:
		own := d.Of(int64(len(n.Rows)))
		return &plan.Values{Schema: n.Schema, Rows: n.Rows[own.From:own.To]}
	}
	return d.byValues(n)
}

func hasLimit(n *plan.Sort) bool { return n.Limit >= 0 }

// join divides the side whose rows are preserved. The other stays whole.
func (d *divider) join(n *plan.Join) plan.Node {
	divided, in := 0, n.Inputs()
	isSymmetric := n.Kind == plan.Inner && !n.KeepLeft && !plan.HasParams(n.Right)
	if n.KeepRight || isSymmetric && isOneRow(n.Left) {
		divided = 1
	}
	needsBoth := n.KeepLeft && n.KeepRight || n.AsOf && divided == 1
	if needsBoth || isOneRow(in[divided]) || d.factsOf(in[1-divided]).rows == arbitrary {
		return d.byValues(n)
	}
	in = slices.Clone(in)
	in[divided] = d.divide(in[divided])
	return n.WithInputs(in)
}

// isOneRow reports whether n has at most one row, whatever the tables have.
func isOneRow(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project:
		return isOneRow(n.Inputs()[0])
	case *plan.Values:
		return len(n.Rows) <= 1
	case *plan.Aggregate:
		return len(n.Keys) == 0
	}
	return false
}

func (d *divider) flatMap(n *plan.FlatMap) plan.Node {
	if !isOneRow(n.Input) {
		return plan.MapInputs(n, d.divide)
	}
	if n.Func == function.Series && !d.ReadsClock {
		if args := d.series(n.Input); args != nil {
			return n.WithInputs([]plan.Node{args})
		}
	}
	return d.byValues(n)
}

// series returns the input of function.Series for the share, or nil unless in has constants.
func (d *divider) series(in plan.Node) plan.Node {
	p, ok := d.Fold(in).(*plan.Project)
	if !ok {
		return nil
	}
	var args []column.Value
	for _, e := range p.Exprs {
		c, ok := e.(*plan.Const)
		if !ok || !c.Value.Valid {
			return nil
		}
		args = append(args, c.Value)
	}
	from, step := args[0].Int, args[2].Int
	last, ok, _ := function.LastOfSeries(from, args[1].Int, step, args[3].Int != 0) // running it reports the error
	if !ok || last >= math.MaxInt64 {
		return nil
	}
	own := d.Of(int64(last) + 1)
	if own.From == own.To {
		return none(in)
	}
	bounds := []plan.Expr{
		plan.IntConst(from + own.From*step), plan.IntConst(from + (own.To-1)*step),
		plan.IntConst(step), plan.BoolConst(false),
	}
	return &plan.Project{Input: p.Input, Exprs: bounds, Names: p.Names}
}

// scan returns a range of the rows of a table. Its chunks only say where these are, since nodes may
// cut one file into different chunks, and compaction merges them.
func (d *divider) scan(n *plan.Scan) plan.Node {
	t, own, err := d.Rows(n.Table)
	if err != nil {
		d.err = err
		return n
	}
	scanOf := func(chunks ...int) *plan.Scan {
		s := *n
		s.Table, s.Chunks = t, append([]int{}, chunks...)
		return &s
	}
	var parts []plan.Node
	var whole *plan.Scan
	var end int64
	for c := range t.Chunks() {
		start := end
		end += int64(t.ChunkRows(c))
		from, to := max(start, own.From), min(end, own.To)
		switch {
		case from >= to:
		case to-from < end-start:
			parts = append(parts, &plan.Limit{Input: scanOf(c), Offset: from - start, Limit: to - from})
		case whole == nil:
			whole = scanOf(c)
			parts = append(parts, whole)
		default:
			whole.Chunks = append(whole.Chunks, c)
		}
	}
	switch len(parts) {
	case 0:
		return scanOf()
	case 1:
		return parts[0]
	}
	return &plan.Union{Ins: parts}
}

// byValues divides the rows of n by all columns that are the same in every run.
func (d *divider) byValues(n plan.Node) plan.Node {
	f := d.factsOf(n)
	var keys []plan.Expr
	for i, c := range plan.ColumnsOf(n) {
		if f.columns[i] == exact {
			keys = append(keys, c)
		}
	}
	if f.rows != exact || keys == nil {
		return d.inFirst(n)
	}
	return d.byHash(n, keys)
}

// byHash keeps the rows of n whose keys have a hash in the share. It is the hash of PostgreSQL,
// which never changes, and depends only on the values.
func (d *divider) byHash(n plan.Node, keys []plan.Expr) plan.Node {
	var hashes []plan.Expr
	for i, key := range keys {
		hash := plan.MustCall(function.OfPostgres("HASH"), hashed(key), plan.IntConst(int64(i+1)))
		hashes = append(hashes, plan.MustCall(function.BuiltIn("COALESCE"), hash, plan.IntConst(0)))
	}
	positive := plan.Operator("&", xor(hashes), plan.IntConst(math.MaxInt64))
	index := plan.Operator("%", positive, plan.IntConst(int64(d.Count)))
	return &plan.Filter{Input: n, Cond: plan.Operator("=", index, plan.IntConst(int64(d.Index)))}
}

// hashed returns what stands for x in a hash. It is the same for all spellings of a value, and for
// all forms in which package lower may compute it.
func hashed(x plan.Expr) plan.Expr {
	switch k := plan.TypeOf(x).Kind; {
	case x.Type() == column.Bool:
		return plan.Convert(x, column.Int)
	case x.Type() != column.String && (k.Of == column.Decimal || k.IsHuge()):
		return plan.MustCall(function.BuiltIn("RTRIM"), plan.Convert(x, column.String), plan.TextConst("0."))
	}
	return plan.KeyOf(x)
}

// xor combines some INTs in a balanced tree, since there may be thousands.
func xor(all []plan.Expr) plan.Expr {
	if len(all) == 1 {
		return all[0]
	}
	return plan.Operator("^", xor(all[:len(all)/2]), xor(all[len(all)/2:]))
}

// fewRows is the number of rows up to which it does not matter that one share has all.
const fewRows = 1000

// inFirst gives all rows of n to share 0. They then come from a single run.
func (d *divider) inFirst(n plan.Node) plan.Node {
	isFew := isOneRow(n) || plan.MaxRows(n) <= fewRows
	d.isUneven = d.isUneven || !isFew
	if d.Index == 0 {
		return n
	}
	return none(n)
}

func none(n plan.Node) plan.Node { return &plan.Limit{Input: n, Limit: 0} }
