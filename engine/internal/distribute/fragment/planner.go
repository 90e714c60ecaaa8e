package fragment

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// Options say where a plan can run.
type Options struct {
	Remote      func(*plan.Scan) bool // reports whether the chunks of a scan are on other nodes
	Cluster     Cluster               // nil allows no stages, only plan.Remote
	Coordinator Cluster               // runs the Local stages of deferred tables if Cluster is nil
	Weights     []int                 // the relative speeds of the nodes of Cluster; nil if all are equal
	Protocol    byte                  // the oldest protocol of a node; 0 if none is older than this program
	Frugal      bool                  // workers may run only operators that can spill
	Exact       bool                  // the order of the result must be that of one node, also after a join
	Memory      int64                 // bytes that the query may use on a node; 0 if there is no limit
	Read        optimize.Reader       // runs the plans that measure groups; may be nil
	Force       uint64                // a test's seed for a random choice among all valid plans, or 0

	// ChunkRows is not 0 if a stage may Consume the result. It is the size of the chunks to write.
	ChunkRows int

	// Dict returns the dictionary that nearly all rows of a column use on all nodes, or nil.
	// If Dict is nil, the dense state of an aggregate is not sent as arrays.
	Dict func(scan *plan.Scan, col int) *column.Dict
	// Self is the number of the coordinator.
	Self int
	// RefusesBuiltIns says that a node runs built-in flat maps only for its own build.
	RefusesBuiltIns bool
	// ByChunk says that the rows end with a row id, and one node must consume all those of a chunk.
	ByChunk bool
}

// IsTooNew reports whether a node lacks a function of n.
func (o *Options) IsTooNew(n plan.Node) bool {
	return o.Protocol != 0 && plan.IsNewerThan(n, o.Protocol)
}

// Split runs the stages of n, an optimised plan, and returns the plan that is left for the
// coordinator. It returns n itself if no other node has anything to do.
func Split(n plan.Node, o Options) (plan.Node, error) {
	if o.IsTooNew(n) { // the coordinator reads all chunks
		o.Remote = func(*plan.Scan) bool { return false }
	}
	p := newPlanner(o)
	if n = p.runDeferred(n); !p.readsRemote(n) {
		return n, nil
	}
	all, last := need{order: wanted, streams: o.ChunkRows == 0}, p.gather
	if o.Exact {
		all.order = required
	}
	if o.ByChunk {
		last = p.consumeByChunk
	} else if o.ChunkRows > 0 {
		last = p.consume
	}
	p.mayGather = true
	n = last(p.place(memoized(optimize.Unshare(n)), all), all).node
	return n, p.err
}

// memoized returns n with scans that cache their statistics. Each strategy asks for them again,
// while all other nodes wait.
func memoized(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if scan, ok := n.(*plan.Scan); ok {
			return scan.Memoized()
		}
		return n
	})
}

// Streams reports whether all of n can run on the data nodes, row by row. n must not be split yet.
func Streams(n plan.Node, remote func(*plan.Scan) bool) bool {
	return newPlanner(Options{Remote: remote}).streams(n)
}

// planner walks a plan from its leaves up. It adds each operator to the pending fragment of its
// input. If the rows are not where the operator needs them, it runs that fragment as a stage first,
// and so knows their number before it goes on.
type planner struct {
	opt       Options
	nodes     float64
	err       error // the first; no stage runs after it
	stages    int
	chunks    map[*plan.Scan][][]int // see chunksOf
	whole     map[*plan.Scan]bool    // the scans that each node runs over all chunks
	filters   map[*plan.Scan][]*keyFilter
	deferred  map[*plan.Deferred]pending // see runDeferred
	kept      map[*plan.Exchange]pending
	ranges    []equalRanges // see rangesOf
	confirmed plan.Node     // the latest aggregate whose estimate a trial has confirmed
	mayGather bool          // no operator above the current one can multiply its rows
	random    *rand.Rand    // nil unless choices are forced
}

func newPlanner(o Options) *planner {
	p := &planner{opt: o, chunks: map[*plan.Scan][][]int{}, whole: map[*plan.Scan]bool{}, filters: map[*plan.Scan][]*keyFilter{}}
	p.deferred, p.kept = map[*plan.Deferred]pending{}, map[*plan.Exchange]pending{}
	if o.Cluster != nil {
		p.nodes = float64(o.Cluster.Nodes())
	}
	if o.Force != 0 {
		p.random = rand.New(rand.NewPCG(o.Force, 0))
	}
	return p
}

// order says how much the order that one node gives to some rows matters.
type order uint8

const (
	anyOrder order = iota
	wanted         // scans and unions must keep it, but joins need not
	required       // a sort, a window or an aggregate such as FIRST would notice another
)

// need is what an operator needs of its input.
type need struct {
	order    order
	streams  bool // the rows go to the client as they come
	limited  bool // the client needs only the first rows
	numbered bool // a column has the order of the rows: see optimize.ByPositions
}

// pending is a fragment that has not run.
type pending struct {
	node    plan.Node
	spread  bool // each node has some of its rows; else the coordinator has all
	ordered bool // the Seq of its batches gives the order that one node would, but for that of groups
	ranged  bool // ordered, and the rows of each node come before those of the next
	rows    func() float64

	by     *partitioning // nil if rows may be on any node
	driver *plan.Scan    // each row is on the node that has read it in this scan; may be nil
	pinned bool          // the rows must stay on these nodes, which have a join's build rows
}

func known(rows float64) func() float64 { return func() float64 { return rows } }

// onCoordinator returns a fragment that the coordinator runs.
func onCoordinator(n plan.Node) pending {
	return pending{node: n, ordered: true, rows: func() float64 { return optimize.Rows(n) }}
}

// with returns f with n, an operator with one input, on top.
func (f pending) with(n plan.Node) pending {
	if n.Inputs()[0] != f.node {
		n = n.WithInputs([]plan.Node{f.node})
	}
	f.node = n
	return f
}

// place returns the pending fragment for the rows of n.
func (p *planner) place(n plan.Node, want need) pending {
	if !p.readsRemote(n) {
		return onCoordinator(n)
	}
	if numbered := p.byPositions(n, want); numbered != nil {
		return p.place(numbered, need{numbered: true})
	}
	switch n.(type) {
	case *plan.Join, *plan.FlatMap:
		defer func(before bool) { p.mayGather = before }(p.mayGather)
		p.mayGather = false
	}
	switch n := n.(type) {
	case *plan.Scan:
		if !portable(n) {
			return onCoordinator(p.withoutFilter(n))
		}
		return pending{node: n, spread: true, ordered: true, driver: n, rows: sync.OnceValue(func() float64 { return optimize.Rows(n) })}
	case *plan.Exchange:
		return p.readKept(n)
	case *plan.Filter, *plan.Project, *plan.FlatMap:
		return p.rowByRow(n, want)
	case *plan.Limit:
		return p.limit(n, want)
	case *plan.Sort:
		return p.sort(n, want)
	case *plan.Aggregate:
		return p.aggregate(n)
	case *plan.Recursion: // the rounds are too small and too many for stages
		defer func(c Cluster) { p.opt.Cluster = c }(p.opt.Cluster)
		p.opt.Cluster = nil
	}
	if p.opt.Cluster != nil && portable(n) {
		switch n := n.(type) {
		case *plan.Join:
			return p.join(n, want)
		case *plan.Window:
			return p.window(n, want)
		case *plan.Union:
			return p.union(n, want)
		}
	}
	ins := slices.Clone(n.Inputs())
	for i, in := range ins {
		inOrder := need{order: required, streams: want.streams}
		ins[i] = p.gather(p.place(in, inOrder), inOrder).node
	}
	return onCoordinator(n.WithInputs(ins))
}

// rowByRow places a filter, a projection or a flat map.
func (p *planner) rowByRow(n plan.Node, want need) pending {
	in := p.place(n.Inputs()[0], want)
	if !p.runsAnywhere(n) {
		in = p.gather(in, want)
	}
	f := in.with(n)
	switch n := n.(type) {
	case *plan.Project:
		f.by = in.by.through(n.Exprs)
	case *plan.Filter:
		f.rows = func() float64 { return in.rows() * optimize.Selectivity(n.Input, n.Cond) }
	case *plan.FlatMap:
		f.ordered = f.ordered || want.order == required
		f.rows = func() float64 { return in.rows() * optimize.Rows(n) / optimize.Rows(n.Input) }
	}
	return f
}

// firstRows returns the number of rows that a limit and an offset need, or 0 if they need all.
func firstRows(limit, offset int64) int64 {
	if limit < 0 || offset > math.MaxInt64-limit {
		return 0
	}
	return limit + offset
}

func (p *planner) limit(n *plan.Limit, want need) pending {
	want = need{order: max(want.order, wanted), streams: true, limited: true}
	in := p.place(n.Input, want)
	if k := firstRows(n.Limit, n.Offset); in.spread && k > 0 {
		in = in.with(&plan.Limit{Input: in.node, Limit: k})
	}
	return onCoordinator(p.gather(in, want).with(n).node)
}

// union keeps the rows of all inputs on their nodes, unless their order matters.
func (p *planner) union(n *plan.Union, want need) pending {
	if n.Tied && !want.limited {
		want = need{}
	}
	var fs []pending
	for _, in := range n.Ins {
		fs = append(fs, p.place(in, want))
	}
	return p.unite(n, fs, want)
}

// unite returns n over some fragments.
func (p *planner) unite(n *plan.Union, fs []pending, want need) pending {
	spread, rows := want.order == anyOrder && slices.ContainsFunc(fs, func(f pending) bool { return f.spread }), 0.0
	ins, by := make([]plan.Node, len(fs)), fs[0].by
	for i, f := range fs {
		if !spread {
			f = p.gather(f, want)
		} else if !f.spread {
			f = p.materialize(f, want)
		}
		ins[i], rows, by = f.node, rows+f.rows(), by.common(f.by)
	}
	return pending{node: n.WithInputs(ins), spread: spread, ordered: !spread, rows: known(rows), by: by}
}

// prefer returns its argument, which says whether the first of two valid plans is the better one.
func (p *planner) prefer(first bool) bool {
	if p.random != nil {
		return p.random.IntN(2) == 0
	}
	return first
}

func (p *planner) fail(err error) { p.err = cmp.Or(p.err, err) }

// call returns a call of a function that every node has.
func (p *planner) call(name string, args ...plan.Expr) plan.Expr {
	x, err := plan.NewCall(name, args...)
	p.fail(err)
	return x
}

// readsRemote reports whether a scan in n reads chunks on other nodes.
func (p *planner) readsRemote(n plan.Node) bool {
	s, ok := n.(*plan.Scan)
	if !ok {
		x, _ := n.(*plan.Exchange)
		return p.kept[x].node != nil || slices.ContainsFunc(n.Inputs(), p.readsRemote)
	}
	if s.Table.Traits().ID == "" {
		return false
	}
	return s.Table.Chunks() > 0 && (s.Chunks == nil || len(s.Chunks) > 0) && p.opt.Remote(s)
}

// streams reports whether all of n can run on the data nodes, row by row.
func (p *planner) streams(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan:
		return portable(n) && p.readsRemote(n)
	case *plan.Filter, *plan.Project, *plan.FlatMap:
		return p.runsAnywhere(n) && p.streams(n.Inputs()[0])
	}
	return false
}

// withoutFilter returns n with those conditions in a Filter above it that cannot run remotely.
func (p *planner) withoutFilter(n *plan.Scan) plan.Node {
	var there, here []plan.Expr
	for _, c := range plan.Conjuncts(n.Filter) {
		if portableExpr(c) {
			there = append(there, c)
		} else {
			here = append(here, c)
		}
	}
	scan := *n
	scan.Filter = plan.And(there...)
	return &plan.Filter{Input: &plan.Remote{Fragment: &scan}, Cond: plan.And(here...)}
}

// runsAnywhere reports whether all nodes can run a filter, a projection or a flat map.
func (p *planner) runsAnywhere(n plan.Node) bool {
	f, ok := n.(*plan.FlatMap)
	isBuiltIn := ok && f.Func != nil && !f.Func.User
	return portable(n) && !(isBuiltIn && p.opt.RefusesBuiltIns)
}

// portable reports whether the expressions of n give the same in another process.
func portable(n plan.Node) bool {
	for _, e := range plan.Exprs(n) {
		if !portableExpr(e) {
			return false
		}
	}
	return true
}

func portableExpr(e plan.Expr) bool {
	ok := true
	plan.Walk(e, func(e plan.Expr) bool {
		switch e := e.(type) {
		case *plan.Call:
			ok = ok && overload(e) >= 0 && (e.Body == nil || portableExpr(e.Body))
		case *plan.Subquery:
			ok = ok && e.Step != "" // the subquery would be a constant
		}
		return ok
	})
	return ok
}
