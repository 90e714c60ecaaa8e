package fragment

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Options say where a plan can run.
type Options struct {
	Remote func(*plan.Scan) bool // reports whether the chunks of a scan are on other nodes
	Nodes  int                   // nodes that can exchange rows; below 2 there is no Shuffle
	Always bool                  // use a Shuffle wherever possible, for tests
	Memory int64                 // bytes that a query may use on this node; 0 if there is no limit
	Basic  bool                  // a node runs an older release, so fragments may have only what isBasic accepts
	Read   plan.Reader           // runs the plans that measure groups; may be nil
}

// Split returns n, an optimised plan, with a plan.Remote for each part that can run on the data
// nodes. It returns n itself if there is no such part.
func Split(n plan.Node, o Options) (plan.Node, error) {
	s := splitter{opt: o, result: resultOf(n)}
	n = s.split(n)
	return n, s.err
}

// Gather returns a plan that was split as one in which other nodes only scan, filter and project.
// It returns nil if that is so already.
func Gather(n plan.Node, o Options) plan.Node {
	s, changed := splitter{opt: o, gathers: true}, false
	n = plan.Transform(n, func(n plan.Node) plan.Node {
		switch n := n.(type) {
		case *plan.Remote:
			changed = changed || !s.streams(n.Fragment)
			return n.Fragment
		case *plan.Partial:
			return n.Aggregate
		case *plan.Merge, *plan.Shuffle, *plan.Broadcast, *plan.Top:
			changed = true
			return n.Inputs()[0]
		}
		return n
	})
	if !changed {
		return nil
	}
	return s.split(n)
}

// Streams reports whether all of n can run on the data nodes, row by row. n must not be split yet.
func Streams(n plan.Node, remote func(*plan.Scan) bool) bool {
	s := splitter{opt: Options{Remote: remote}}
	return s.streams(n)
}

type splitter struct {
	opt        Options
	err        error
	gathers    bool            // see Gather
	result     *plan.Aggregate // all of its groups are part of the result; may be nil
	strategies map[*plan.Aggregate]strategy
}

// split returns n with its lower part in a plan.Remote.
func (s *splitter) split(n plan.Node) plan.Node {
	if s.streams(n) {
		return &plan.Remote{Fragment: n}
	}
	if g, ok := s.grouped(n); ok {
		return &plan.Remote{Fragment: g}
	}
	switch n := n.(type) {
	case *plan.Scan:
		if s.reads(n) { // the filter cannot run remotely
			return s.withoutFilter(n)
		}
	case *plan.Aggregate:
		if s.gathers || s.strategy(n) == gatherRows {
			break
		}
		if s.streams(n.Input) && s.portable(n) {
			return s.aggregate(n)
		}
		in, ok := s.broadcastJoin(n.Input)
		if !ok && !group.EstimateOf(n).Order { // rows lose their order in a Shuffle
			in, ok = s.shuffleJoin(n.Input)
		}
		if ok && s.portable(n) && s.reduces(n) {
			return s.aggregate(n.WithInputs([]plan.Node{in}).(*plan.Aggregate))
		}
	case *plan.Sort:
		if in, k, ok := s.pushLimit(n.Input, n.Limit, n.Offset); ok && !s.gathers && s.portable(n) {
			top := &plan.Top{Input: in, Keys: n.Keys, K: k}
			return n.WithInputs([]plan.Node{&plan.Remote{Fragment: top}})
		}
		if in, ok := s.broadcastJoin(n.Input); ok && s.portable(n) && n.Limit > 0 && n.Offset <= math.MaxInt64-n.Limit {
			top := &plan.Top{Input: in, Keys: n.Keys, K: n.Limit + n.Offset}
			return n.WithInputs([]plan.Node{&plan.Remote{Fragment: top}})
		}
	case *plan.Limit:
		if in, k, ok := s.pushLimit(n.Input, n.Limit, n.Offset); ok {
			head := &plan.Limit{Input: in, Limit: k}
			return n.WithInputs([]plan.Node{&plan.Remote{Fragment: head}})
		}
	}
	ins := n.Inputs()
	if len(ins) == 0 {
		return n
	}
	cut, changed := make([]plan.Node, len(ins)), false
	for i, in := range ins {
		cut[i] = s.split(in)
		changed = changed || cut[i] != in
	}
	if !changed {
		return n
	}
	return n.WithInputs(cut)
}

// pushLimit returns n as it runs remotely, and the number of its rows that a limit and an offset
// need. It returns false if n cannot run remotely, or if the limit does not help.
func (s *splitter) pushLimit(n plan.Node, limit, offset int64) (plan.Node, int64, bool) {
	if limit < 0 || offset > math.MaxInt64-limit || limit+offset == 0 {
		return nil, 0, false
	}
	if s.streams(n) {
		return n, limit + offset, true
	}
	g, ok := s.grouped(n)
	return g, limit + offset, ok
}

func (s *splitter) aggregate(n *plan.Aggregate) plan.Node {
	p, err := group.PartialOf(n)
	if err != nil {
		s.err = err
		return n
	}
	return &plan.Merge{Aggregate: n, Input: &plan.Remote{Fragment: p}}
}

// reads reports whether n reads chunks on other nodes.
func (s *splitter) reads(n *plan.Scan) bool {
	if _, ok := n.Table.(Identified); !ok {
		return false
	}
	if s.opt.Basic && slices.ContainsFunc(n.Views, parsesTimes) {
		return false
	}
	return n.Table.Chunks() > 0 && (n.Chunks == nil || len(n.Chunks) > 0) && s.opt.Remote(n)
}

// streams reports whether all of n can run on the data nodes, row by row.
func (s *splitter) streams(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan:
		return s.portable(n) && s.reads(n)
	case *plan.Filter, *plan.Project, *plan.FlatMap:
		return s.portable(n) && s.streams(n.Inputs()[0])
	}
	return false
}

// withoutFilter returns n as a plan.Remote, with those conditions in a Filter above it that cannot
// run remotely.
func (s *splitter) withoutFilter(n *plan.Scan) plan.Node {
	var there, here []plan.Expr
	for _, c := range plan.Conjuncts(n.Filter) {
		// A condition may keep a later one from failing, and that must hold during an upgrade, too.
		if portableExpr(c) && (!s.opt.Basic || here == nil && isBasicExpr(c)) {
			there = append(there, c)
		} else {
			here = append(here, c)
		}
	}
	scan := *n
	scan.Filter = plan.And(there...)
	return &plan.Filter{Input: &plan.Remote{Fragment: &scan}, Cond: plan.And(here...)}
}

// portable reports whether the expressions of n give the same in another process.
func (s *splitter) portable(n plan.Node) bool {
	for _, e := range plan.Exprs(n) {
		if !portableExpr(e) {
			return false
		}
	}
	return !s.opt.Basic || isBasic(n)
}

func portableExpr(e plan.Expr) bool {
	ok := true
	plan.Walk(e, func(e plan.Expr) bool {
		switch e := e.(type) {
		case *plan.Call:
			ok = ok && overload(e) >= 0 && (e.Body == nil || portableExpr(e.Body))
		case *plan.Subquery:
			ok = ok && e.Step != "" // it would be a constant
		}
		return ok
	})
	return ok
}
