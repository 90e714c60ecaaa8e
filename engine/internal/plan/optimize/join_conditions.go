package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// regionCond is a condition over the columns of a region.
type regionCond struct {
	plan.Expr
	uses  relations // those with its columns
	needs relations // those that must be joined before it is tested; more than uses if it can fail

	fails        bool
	hasPrefilter bool         // until then, its prefilter may be tested
	keys         []failingKey // the operands that can fail, if it is an equality between relations
	checked      []plan.Expr  // its checkedParts, whose errors CheckJoins raises

	isPrefiltered, done bool // how far build has come
}

// earliest returns the relations from whose join on c drops rows.
func (c *regionCond) earliest() relations {
	if c.hasPrefilter {
		return c.uses
	}
	return c.needs
}

// isFirstTestedBy reports whether c drops rows at the join of a and b, and not within one of them.
func (c *regionCond) isFirstTestedBy(a, b relations) bool {
	s := c.earliest()
	return s.in(a|b) && !s.in(a) && !s.in(b)
}

// addConds adds a condition over n, which in has flattened. n has no condition of its own if it is
// the join that cond belongs to.
func (r *region) addConds(cond plan.Expr, n plan.Node, in flattened) {
	var failing []plan.Expr
	for _, e := range plan.Conjuncts(cond) {
		c := withColumns(e, in.columns)
		if r.canFail(c) {
			failing = append(failing, e)
			continue
		}
		r.conds = append(r.conds, regionCond{Expr: c, uses: r.usedBy(c), needs: r.usedBy(c)})
	}
	// Keys are computed before the conditions beside them, so none of these is their guard.
	conds := make([]regionCond, len(failing))
	for i, e := range failing {
		c := regionCond{Expr: withColumns(e, in.columns), fails: true}
		c.uses = r.usedBy(c.Expr)
		c.keys = r.failingKeys(c.Expr, e, n, in, canComputeAgain(cond))
		c.needs, c.checked = c.uses|waitedFor(c.keys), checkedKeys(c.keys)
		if c.keys == nil && canComputeAgain(cond) && canRunAgain(n) {
			c.checked = r.checkedParts(c.Expr)
		}
		conds[i] = c
	}
	for _, c := range conds {
		if c.keys != nil {
			r.conds = append(r.conds, c)
		}
	}
	for _, c := range conds {
		if c.keys == nil {
			c.needs = c.uses | r.dropping(in.all)
			c.hasPrefilter = !isRecheck(c.Expr) && !plan.Volatile(c.Expr)
			r.conds = append(r.conds, c)
		}
	}
}

// canFail reports whether e can fail for the rows of the relations.
func (r *region) canFail(e plan.Expr) bool { return canFail(e) && canFailIn(r.overRelations(e)) }

// guard returns the relations that must be joined before a key that uses some of them sees only the
// rows that it sees as the query is written. There, it follows the joins of within. Relations that
// no condition links to it are left out, since waiting for them would make a cross join.
func (r *region) guard(uses, within relations) relations {
	return uses | r.dropping(r.linked(uses, within))
}

// linked returns the relations that the conditions among those of within link to uses.
func (r *region) linked(uses, within relations) relations {
	reached := uses
	reach := func(s relations) {
		if s.in(within) && s&reached != 0 {
			reached |= s
		}
	}
	for before := relations(0); before != reached; {
		before = reached
		for _, c := range r.conds {
			reach(c.uses)
		}
		for at, d := range r.joins {
			reach(d.uses | 1<<at)
		}
	}
	return reached
}

// guardDependent sets what d needs of its left side, and what is checked. It waits for its guard if
// it can fail for a pair of rows, or for a second match.
func (r *region) guardDependent(d *dependentJoin, left flattened) {
	j, width := d.written, plan.WidthOf(d.written.Left)
	guard, fails := d.uses|r.dropping(left.all), r.canFail(d.test)
	for _, e := range plan.Conjuncts(j.On) {
		k, isKey := plan.JoinKeyOf(e, width)
		if !isKey {
			continue
		}
		kept, written := j.Left, k.Left
		if j.KeepRight {
			kept, written = j.Right, k.Right
		}
		if x := withColumns(written, left.columns); r.canFail(x) {
			d.keys = append(d.keys, r.newFailingKey(x, kept, left.all, canComputeAgain(j.On)))
		}
	}
	for _, e := range plan.Conjuncts(d.on) {
		fails = fails || r.canFail(e) && !r.isKeyOf(e, left.all)
	}
	d.needs, d.checked = d.uses|waitedFor(d.keys), checkedKeys(d.keys)
	if parts := r.checkedParts(plan.And(d.on, d.test)); parts != nil && canRunAgain(j) {
		d.checked = parts
	}
	mayMatchTwice := func() bool { return j.Kind == plan.Single && !r.estimator.matchesOnce(j) }
	if guard != d.uses && (fails || mayMatchTwice()) {
		d.needs |= guard
	}
}

// isKeyOf reports whether e is an equality between some of the relations in s and others.
func (r *region) isKeyOf(e plan.Expr, s relations) bool {
	x, y := r.operandsOf(e)
	if y.in(s) {
		x, y = y, x
	}
	return x != 0 && x.in(s) && y&s == 0
}

// operandsOf returns the relations of the two operands if e is an equality between different
// relations, and else 0.
func (r *region) operandsOf(e plan.Expr) (x, y relations) {
	c, ok := e.(*plan.Call)
	if !ok || !c.Func.Equality {
		return 0, 0
	}
	x, y = r.usedBy(c.Args[0]), r.usedBy(c.Args[1])
	if x == 0 || y == 0 || x&y != 0 {
		return 0, 0
	}
	return x, y
}

// condPlace says how a join tests a condition.
type condPlace uint8

const (
	inJoin      condPlace = iota // as a part of its own condition
	asPrefilter                  // likewise, but only the prefilter
	afterJoin                    // by a filter above it
)

// placeOf returns how the join of a and b tests c, whose earliest relations they have.
func (r *region) placeOf(c *regionCond, a, b relations) condPlace {
	isUnguarded := func(k failingKey) bool { return k.waits && k.isEarly(a, b) }
	switch {
	case r.joinOf(a) != nil || r.joinOf(b) != nil:
		return afterJoin
	case !c.needs.in(a | b):
		return asPrefilter
	case slices.ContainsFunc(c.keys, isUnguarded):
		return afterJoin
	case c.isPrefiltered, isRecheck(c.Expr):
		return afterJoin
	case c.fails && (c.uses.in(a) || c.uses.in(b)):
		return afterJoin // a join may compute such a condition for all rows of its side
	}
	return inJoin
}

// takeConds returns the conditions that the join of t is the first to test: its own, and those of
// a filter above it.
func (r *region) takeConds(t *joinTree) (on, after []plan.Expr) {
	var last plan.Expr // the last one of after, without its checks
	for i := range r.conds {
		c := &r.conds[i]
		if c.done || !c.earliest().in(t.set) {
			continue
		}
		place := r.placeOf(c, t.left.set, t.right.set)
		// An earlier condition in the filter above the join may be a guard, too.
		followsFilter := c.hasPrefilter && after != nil && place != afterJoin
		if !c.isPrefiltered && (followsFilter || !c.needs.in(t.set)) {
			if place == afterJoin {
				after, last = append(after, prefilter(c.Expr)), nil
			} else {
				on = append(on, prefilter(c.Expr))
			}
			c.isPrefiltered = true
		}
		if !c.needs.in(t.set) {
			continue
		}
		c.done = true
		switch e := r.withChecks(c.Expr, c.checked); {
		case c.isPrefiltered:
			after, last = append(after, recheck(e)), recheck(c.Expr)
		case place == afterJoin:
			after, last = append(after, e), c.Expr
		default:
			on = append(on, e)
		}
	}
	if last != nil && r.dropping(r.all()).in(t.set) { // nothing else here can drop its rows
		after[len(after)-1] = last
	}
	return on, after
}
