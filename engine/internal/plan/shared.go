package plan

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/contract"
	"github.com/eau2db/eau2/internal/sqltype"
)

// Reasons says why an operator with several readers should run once.
type Reasons struct {
	Must      bool // it may return other rows each time, which its readers would notice
	SavesTime bool // it has groups, windows, joins or recursions
	CallsGo   bool // see SavesGoCalls
}

// Shared returns an operator of n that is used in several places, and should be materialized once,
// or nil. It returns the innermost first, and none of those in skip. It looks at subqueries, too,
// but not for operators that use the outer query. SavesTime counts only if costly is set.
func Shared(n Node, costly bool, skip []Node) (part Node, why Reasons) {
	s := sharing{uses: map[Node]*use{}}
	s.visit(n)
	for _, part := range s.order {
		u := s.uses[part]
		if u.correlated || u.readers == 1 || slices.Contains(skip, part) {
			continue
		}
		savesTime := u.costly || u.recursive && !mayStopEarly(n, part, false)
		why = Reasons{Must: u.nondeterministic, SavesTime: costly && savesTime, CallsGo: u.callsGo}
		if why != (Reasons{}) {
			return part, why
		}
	}
	return nil, Reasons{}
}

// mayStopEarly reports whether n may need only the first rows of part. limited says that of n.
func mayStopEarly(n, part Node, limited bool) bool {
	if n == part {
		return limited
	}
	switch n.(type) {
	case *Limit:
		limited = true
	case *Sort, *Aggregate:
		limited = false
	}
	inSubquery := func(q *Subquery) bool { return mayStopEarly(q.Plan, part, q.Kind == Exists) }
	return slices.ContainsFunc(n.Inputs(), func(in Node) bool { return mayStopEarly(in, part, limited) }) ||
		slices.ContainsFunc(Subqueries(n), inSubquery)
}

// OnlyGroups reports whether all rows of n are groups of aggregates.
func OnlyGroups(n Node) bool {
	switch n.(type) {
	case *Filter, *Project, *Window, *Sort, *Union:
		return !slices.ContainsFunc(n.Inputs(), func(in Node) bool { return !OnlyGroups(in) })
	}
	_, groups := n.(*Aggregate)
	return groups
}

// use describes an operator and all below it.
type use struct {
	readers                  int
	correlated               bool // the plan has a Param of an outer query, or reads a round of a recursion
	nondeterministic, costly bool
	callsGo                  bool
	recursive                bool // the plan has a recursion that takes longer than storing its rows
}

type sharing struct {
	uses  map[Node]*use
	order []Node // each after its inputs
}

func (s *sharing) visit(n Node) *use {
	u := s.uses[n]
	if u != nil {
		if u.readers++; u.correlated && u.readers == 2 { // n cannot run first, so its inputs run again
			s.below(n, u)
		}
		return u
	}
	u = &use{readers: 1, nondeterministic: nondeterministic(n), callsGo: callsGo(n)}
	s.below(n, u)
	switch n.(type) {
	case *Aggregate, *Window, *Join:
		u.costly = true
	case *Working:
		u.correlated = true
	case *Recursion: // a recursion may need the LIMIT of its reader to end, so is not costly
		u.correlated, u.costly = ReadsWorking(n) || HasParams(n), false
		u.recursive = !slices.ContainsFunc(Kinds(n), sqltype.Kind.IsNested) || Has[*Aggregate](n.Inputs()[1])
	}
	s.uses[n], s.order = u, append(s.order, n)
	return u
}

// below visits the inputs and the subqueries of n.
func (s *sharing) below(n Node, u *use) {
	add := func(v *use) {
		u.nondeterministic, u.costly = u.nondeterministic || v.nondeterministic, u.costly || v.costly
		u.recursive, u.callsGo = u.recursive || v.recursive, u.callsGo || v.callsGo
	}
	for _, in := range n.Inputs() {
		v := s.visit(in)
		add(v)
		u.correlated = u.correlated || v.correlated
	}
	u.correlated = u.correlated || slices.ContainsFunc(Exprs(n), hasParam)
	for _, q := range Subqueries(n) {
		v := s.visit(q.Plan)
		if q.Kind == AnyRow && v.recursive { // NULLs take further joins: see splitDisjunction
			v.readers++
		}
		add(v)
		u.correlated = u.correlated || q.PerRound
	}
}

// OrderMatters reports whether a sort, a window or an aggregate in n would notice if the rows of
// part came in another order.
func OrderMatters(n, part Node) bool {
	seen := map[bool]map[Node]bool{false: {}, true: {}}
	var visit func(n Node, matters bool) bool
	visit = func(n Node, matters bool) bool {
		if n == part || seen[matters][n] {
			return n == part && matters
		}
		seen[matters][n] = true
		switch n := n.(type) {
		case *Sort, *Window:
			matters = true
		case *Aggregate:
			matters = ordered(n)
		}
		return slices.ContainsFunc(n.Inputs(), func(in Node) bool { return visit(in, matters) }) ||
			slices.ContainsFunc(Subqueries(n), func(s *Subquery) bool { return visit(s.Plan, false) })
	}
	return visit(n, false)
}

// Subqueries returns the subqueries in the expressions of n itself.
func Subqueries(n Node) (all []*Subquery) {
	for _, e := range Exprs(n) {
		Walk(e, func(e Expr) bool {
			if s, ok := e.(*Subquery); ok && !slices.Contains(all, s) {
				all = append(all, s)
			}
			return true
		})
	}
	return all
}

// Needed returns the rows and columns of part, an operator of n, that some of its readers need. as
// returns an operator with the columns of part for one that has them. fold folds constants.
func Needed(n, part Node, fold func(Node) Node) (needed Node, as func(Node) Node) {
	t := &Pending{Schema: part.Fields(), Estimate: 1}
	all, used := ColumnsOf(part), make([]bool, WidthOf(part))
	var conds []Expr
	eachScan(fold(Replace(n, part, NewScan(t))), t, func(s *Scan) {
		for _, c := range s.Cols {
			used[c] = true
		}
		plain, _ := split(Conjuncts(s.Filter), func(e Expr) bool { return cost(e) == 0 })
		conds = append(conds, remap(And(append(plain, boolean(true))...), s.Cols))
	})
	if len(conds) > maxReaders {
		conds = nil
	}
	// The OR of the readers' conditions, and what follows for single columns, which can be pushed
	// further down.
	wanted := []Expr{Or(conds...)}
	for i := range all {
		wanted = append(wanted, impliedByOr(wanted[0], func(c int) bool { return c == i }))
	}
	p := &Project{Input: filter(part, wanted)}
	used[0] = used[0] || !slices.Contains(used, true)
	for i, c := range all {
		if used[i] {
			p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.String())
		}
	}
	return p, func(rows Node) Node {
		out := &Project{Input: rows, Exprs: nulls(part), Names: NamesOf(part)}
		for i, at := range prunedIndexes(used) {
			if used[i] {
				out.Exprs[i] = ColumnFor(all[i], at, out.Names[i])
			}
		}
		return out
	}
}

// Stored returns an optimized plan with numbers in place of the strings of its times, and the
// columns of n as expressions over those of that plan.
func Stored(n Node) (Node, []Expr) {
	if p, ok := n.(*Project); ok {
		if m, columns := p.useScales(); columns != nil {
			return m, columns
		}
	}
	return n, ColumnsOf(n)
}

// maxReaders is the largest number of readers whose conditions Needed combines.
const maxReaders = 32

// Pending is a Table that stands for rows that have not been computed. It cannot be read.
type Pending struct {
	Title    string
	Schema   []column.Field
	Estimate int64 // the expected number of rows
}

func (t *Pending) Name() string                     { return t.Title }
func (t *Pending) Fields() []column.Field           { return t.Schema }
func (t *Pending) Kinds() sqltype.Kinds             { return nil }
func (t *Pending) Traits() contract.Traits          { return contract.Traits{} }
func (t *Pending) Rows() int64                      { return t.Estimate }
func (t *Pending) Chunks() int                      { return 1 }
func (t *Pending) ChunkStats(_, _ int) column.Stats { return column.Stats{} }
func (t *Pending) ChunkRows(int) int                { return int(t.Estimate) }

func (t *Pending) Column(context.Context, int, int) (*column.Array, error) {
	return nil, errors.New("the rows have not been computed")
}

// nondeterministic reports whether n may return other rows for the same input.
func nondeterministic(n Node) bool {
	switch n := n.(type) {
	case *Limit, *Window:
		return true
	case *Aggregate:
		for _, a := range n.Aggs {
			// The last digits of a sum depend on the order in which the workers add.
			if a.Func.Ordered || a.T == column.Float && a.Func.Extreme == 0 {
				return true
			}
		}
	}
	return slices.ContainsFunc(Exprs(n), VariesPerRow)
}

// Replace returns n with by in place of old, also in subqueries. Operators that n uses in several
// places stay the same in all of them.
func Replace(n, old, by Node) Node {
	done := map[Node]Node{old: by}
	var replace func(n Node) Node
	replace = func(n Node) Node {
		if r, ok := done[n]; ok {
			return r
		}
		r := MapInputs(n, replace)
		r = MapExprs(r, func(e Expr) Expr {
			return Rewrite(e, func(e Expr) Expr {
				s, ok := e.(*Subquery)
				if !ok {
					return e
				}
				p := replace(s.Plan)
				if p == s.Plan {
					return e
				}
				c := *s
				c.Plan = p
				return &c
			})
		})
		done[n] = r
		return r
	}
	return replace(n)
}
