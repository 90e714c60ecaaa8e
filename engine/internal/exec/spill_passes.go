package exec

import (
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// An operator that needs only a few times its memory runs in passes, each for as many partitions as
// fit. An input that is cheap to read is read again in each pass, and not written at all. The probe
// side of a join is read once: the rows of the first pass go on at once, as in a hybrid hash join,
// and only the others are written.

const (
	maxPasses = 8
	// rescanRatio is how many rows can be scanned in the time that one is written and read back.
	rescanRatio = 12
)

// errPassTooLarge says that a pass must take fewer partitions. It has emitted no row.
var errPassTooLarge = errors.New("exec: a pass does not fit in memory")

// passCount estimates the passes for some rows of in.
func (p *spiller) passCount(in plan.Node, rows float64) int {
	if !p.keepsMost || p.opt.Trial.Spill > 0 || p.isPass(p.node) {
		return math.MaxInt
	} else if p.opt.Trial.Gradual > 0 {
		return 3
	}
	bytes, fits := keptBytes(in.Fields()), min(p.opt.Memory.available()/6*5, p.refusedAt)
	return int(min(max(math.Ceil(rows*float64(bytes)/float64(fits+1)), 2), math.MaxInt32))
}

// keptBytes estimates the memory of a row that an operator keeps.
func keptBytes(fields []column.Field) int64 {
	const rowBytes, numberBytes, textBytes = 24, 12, 64
	bytes := int64(rowBytes)
	for _, f := range fields {
		bytes += numberBytes
		if f.Type == column.String {
			bytes += textBytes - numberBytes
		}
	}
	return bytes
}

// isCheap reports whether in is a scan with simple operators, which may be repeated. None must lose
// values, or a warning would count them in each pass.
func (q *query) isCheap(in plan.Node) bool {
	if !scansOnly(in) || !plan.Rescannable(in) || q.opt.Claims != nil {
		return false
	}
	for {
		if slices.ContainsFunc(plan.Exprs(in), isCostly) {
			return false
		}
		if scan, ok := in.(*plan.Scan); ok {
			return !scan.Table.Traits().ReadsFile
		}
		in = in.Inputs()[0]
	}
}

func isCostly(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool {
		call, ok := e.(*plan.Call)
		return ok && call.Func.Class != "operator" || plan.MayLose(e)
	})
}

// mayRescan reports whether reading in for each pass is faster than writing it.
func (p *spiller) mayRescan(in plan.Node, keys []plan.Expr, passes int) bool {
	if passes > maxPasses || !p.isCheap(in) || slices.ContainsFunc(keys, isCostly) {
		return false
	}
	return float64(passes)*float64(plan.MaxRows(in)) <= rescanRatio*optimize.Rows(in) || p.opt.Trial.Gradual > 0
}

// passInput is an input of an operator that runs in passes.
type passInput struct {
	node plan.Node
	routing
	rescans bool
	rows    *spooled   // unless it rescans; nil for a probe side until the first pass has ended
	ranges  *keyRanges // what its partitions have, if it rescans; may be nil
}

// passes is an operator that runs in passes.
type passes struct {
	plan.Node
	spiller *spiller
	inputs  []*passInput
	used    int // the partitions that are expected to have rows
	count   int // the estimated number of passes
}

// inPasses returns the plan that runs n in passes, or nil if that does not pay.
func (p *spiller) inPasses(n plan.Node) (plan.Node, error) {
	all, routings := &passes{Node: n, spiller: p, used: p.parts}, p.routings(n)
	for i, in := range n.Inputs() {
		all.inputs = append(all.inputs, &passInput{node: in, routing: routings[i]})
	}
	j, isJoin := n.(*plan.Join)
	kept := all.inputs[0]
	if isJoin {
		kept = all.inputs[buildInput(j)]
	}
	rows := optimize.Rows(kept.node)
	if kept.rows = p.diverted; kept.rows != nil {
		rows = float64(total(kept.rows.Spool))
	}
	all.count = p.passCount(kept.node, rows)
	for _, in := range all.inputs {
		in.rescans = in.rows == nil && p.mayRescan(in.node, in.keys, all.count)
	}
	if all.count > maxPasses || !isJoin && !kept.rescans {
		return nil, nil
	}
	if isJoin {
		probe := all.inputs[1-buildInput(j)]
		if !probe.rescans && (p.disk.writing > 0 || !runsInLittle(probe.node)) {
			return nil, nil // it would not run well beside the first pass
		}
		all.useRanges(j)
	}
	if !kept.rescans && kept.rows == nil {
		var err error
		if kept.rows, err = p.write(kept.node, kept.routing, false); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// runsInLittle reports whether all operators of n need little memory, or can spill.
func runsInLittle(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan, *plan.Read, *plan.Exchange, *plan.Filter, *plan.Project, *plan.Union:
	case *plan.Join:
		if keysOf(n) == nil {
			return false
		}
	default:
		return false
	}
	return !slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return !runsInLittle(in) })
}

// useRanges lets the scans of a join skip the chunks of other passes.
func (n *passes) useRanges(j *plan.Join) {
	left, right := n.inputs[0], n.inputs[1]
	ranges := n.spiller.denseRanges(j)
	isClustered := func(in *passInput) bool { return in.rescans && plan.Ranges(in.node, in.keys[0]) != nil }
	if ranges == nil && isClustered(left) && isClustered(right) {
		ranges = n.spiller.rangesOf(j.Left, left.keys[0])
	}
	if ranges == nil {
		return
	}
	n.used = ranges.used()
	for _, in := range n.inputs {
		in.routing = same(in.keys[:1], ranges.parts, ranges.route)
		if in.rescans && ranges.covers(plan.BoundsOf(in.node, in.keys[0])) {
			in.ranges = ranges
		}
	}
}

func (n *passes) feed(q *query, s sink) error {
	all := q.newConcatenation(n.Node, s)
	defer all.done()
	step, parts := (n.used+n.count-1)/n.count, n.inputs[0].parts
	least := max(n.used/maxPasses, 1)
	for lo := 0; lo < parts && !all.stopped; {
		if lo > 0 && !slices.ContainsFunc(n.inputs, func(in *passInput) bool { return in.rescans }) {
			rest := n.spiller.partitions(n.Node, []*spooled{n.inputs[0].rows, n.inputs[1].rows}, lo)
			if err := all.add(rest, nil); err != nil {
				return err
			}
			break
		}
		hi := lo + step
		if hi >= n.used {
			hi = parts
		}
		switch err := n.pass(q, all, lo, hi, step > least); {
		case err == errPassTooLarge:
			step = max(step*2/3, least)
		case err != nil:
			return err
		default:
			lo = hi
			q.opt.Stats.passed(n.spiller.node)
		}
	}
	return q.finish(s)
}

// pass runs the operator for the partitions from lo up to hi. If that does not fit in memory, it
// returns errPassTooLarge if it mayShrink, and otherwise spills.
func (n *passes) pass(q *query, all *concatenation, lo, hi int, mayShrink bool) error {
	filters := q.runtimeFilters // those of one pass would drop the rows of the next
	q.runtimeFilters = maps.Clone(filters)
	defer func() { q.runtimeFilters = filters }()
	var inputs []plan.Node
	var probe *routed
	for _, in := range n.inputs {
		if in.rows != nil {
			inputs = append(inputs, in.rows.parts(lo, hi))
			continue
		}
		r, whole := &routed{spiller: n.spiller, input: in, lo: lo, hi: hi}, plan.NewExchange(in.node)
		x := &plan.Exchange{Schema: whole.Schema, Limits: whole.Limits, Most: whole.Most}
		q.disk.routed[x], inputs = r, append(inputs, x)
		defer delete(q.disk.routed, x)
		if !in.rescans {
			probe = r
		}
	}
	one := n.WithInputs(inputs)
	q.opt.Stats.alias(one, n.spiller.node)
	q.disk.passes[one] = mayShrink
	defer delete(q.disk.passes, one)
	if err := all.add(one, nil); err != nil || probe == nil || probe.input.rows != nil || all.stopped {
		return err
	}
	discard := eachSink(func(int, *vector.Batch) error { return nil })
	return probe.feed(q, anyOrder{discard}, nil) // the join had no use for the rows of this pass
}

// isPass reports whether n is the operator of a pass.
func (q *query) isPass(n plan.Node) bool {
	_, ok := q.disk.passes[n]
	return ok
}

// routed has the rows of an input for one pass. A plan.Exchange stands for it in a plan.
type routed struct {
	spiller *spiller
	input   *passInput
	lo, hi  int
}

// feed runs the rows into s. If the input does not rescan, it writes those of later passes. x is
// the Exchange, or nil.
func (r *routed) feed(q *query, s sink, x plan.Node) (err error) {
	in, p := r.input, r.spiller
	k := &routeSink{routing: in.routing, spiller: p, memory: q.opt.Memory.child(), lo: r.lo, hi: r.hi, down: s}
	defer k.memory.close()
	if in.rescans {
		if in.ranges != nil {
			in.ranges.narrow(q, in.node, in.keys[0], r.lo, r.hi)
		}
		return q.feed(in.node, q.observe(in.node, x, k))
	}
	rows, err := p.newSpool(in.node, in.parts)
	if err == nil {
		err = k.addWriters(rows, q.threads)
	}
	if err != nil {
		return err
	}
	q.disk.writing++
	err = q.feed(in.node, q.observe(in.node, x, k))
	q.disk.writing--
	in.rows = p.written(in.node, rows)
	return err
}

// rescanned returns the input that n reads again for a pass, or else n.
func (q *query) rescanned(n plan.Node) plan.Node {
	if r := q.routedOf(n); r != nil && r.input.rescans {
		return r.input.node
	}
	return n
}

func (q *query) routedOf(n plan.Node) *routed {
	if x, ok := n.(*plan.Exchange); ok && q.disk != nil {
		return q.disk.routed[x]
	}
	return nil
}
