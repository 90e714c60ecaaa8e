package group

import (
	"fmt"
	"math"
	"math/bits"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// program says what an aggregation does with rows: which operands it reads, which accumulators it
// has, and how their words become results.
type program struct {
	input        plan.Node
	keyExprs     []plan.Expr
	rows         int64           // upper bound of input rows
	exprs        []plan.Expr     // the operands
	index        plan.Index      // finds an expression in exprs
	programs     []*eval.Program // the compiled operands, which all workers share
	bounds       []plan.Bounds   // the value range of each operand
	keys         []int           // operands of the keys
	formatted    map[int]bool    // operands that some accumulator needs as texts; see carry
	accumulators []accumulator
	phases       []phase
	shareKey     map[shareKey][]accumulator
	results      []result
	labels       []*plan.Label // one for each result; may have nil
	listResults  map[*list]*listResults
	precise      map[*sumFloat]bool // sums of which differences are computed
	rowCount     *countRows         // the first accumulator
	useRows      bool               // a result reads rowCount
	unnest       bool               // a result has several rows for a group
	onlyDistinct bool               // the first child finds all groups, and the first phase has no other job
	local        bool               // see NewLocal
	small        bool               // no accumulator has memory outside of its words
}

// phase takes one stream of batches. The first phase takes the input. Each other phase takes the
// distinct tuples of the arguments of DISTINCT aggregates. They come from a child aggregation that
// groups by the keys and these arguments. For MODE and HISTOGRAM, it also counts their rows.
type phase struct {
	loads        []int // operands of accumulators
	accumulators []accumulator
	child        *Aggregation
	column       map[int]int // column of the child for each operand
	position     int         // column of the child with the position of the first row, or -1
}

// onlyCounts reports whether the accumulators of ph look at nothing but NULLs.
func (ph *phase) onlyCounts() bool {
	for _, f := range ph.accumulators {
		switch f.(type) {
		case *countRows, *countValues:
		default:
			return false
		}
	}
	return true
}

func compile(n *plan.Aggregate, threads int, budget column.Budget, local bool) (*program, error) {
	p := &program{local: local, input: n.Input, keyExprs: n.Keys, rows: plan.MaxRows(n.Input),
		rowCount: &countRows{}, phases: make([]phase, 1), shareKey: map[shareKey][]accumulator{},
		precise: map[*sumFloat]bool{}, listResults: map[*list]*listResults{}, formatted: map[int]bool{}}
	for _, k := range n.Keys {
		p.keys = append(p.keys, p.operand(k))
	}
	p.accumulators = append(p.accumulators, p.rowCount)
	p.phases[0].accumulators = append(p.phases[0].accumulators, p.rowCount)
	p.keepLists(n)
	for i := range n.Aggs {
		a := &n.Aggs[i]
		ph, err := p.phaseOf(n, a, threads, budget)
		if err != nil {
			return nil, err
		}
		r, err := p.aggregate(ph, a)
		if err != nil {
			return nil, err
		}
		p.results, p.labels = append(p.results, r), append(p.labels, a.Label)
	}
	if len(p.phases) > 1 && len(p.phases[0].accumulators) == 1 && !p.useRows && plan.Reporters(n.Keys...) == 0 {
		p.onlyDistinct = true
		p.phases[1].accumulators = append(p.phases[1].accumulators, p.rowCount)
	}
	p.small = true
	for _, f := range p.accumulators {
		switch f.(type) {
		case *list, *concat, *sketch, *custom:
			p.small = false
		}
	}
	return p, nil
}

// keepLists adds the accumulators of quantiles. Other aggregates of the same FLOATs are computed at
// the end from the same lists.
func (p *program) keepLists(n *plan.Aggregate) {
	for i := range n.Aggs {
		if a := &n.Aggs[i]; a.Func == aggregate.Quantile && !a.Distinct {
			p.list(0, p.number(a.Args[0]))
		}
	}
}

// list returns the accumulator that has the values of an operand as FLOATs.
func (p *program) list(ph, operand int) *list {
	return share(p, ph, &list{args: p.need(ph, operand), asFloat: true})
}

// listOf returns the accumulator that already has the values of a FLOAT operand, if there is one.
func (p *program) listOf(ph, operand int) (*list, bool) {
	if !p.isFloat(operand) {
		return nil, false
	}
	for _, f := range p.phases[ph].accumulators {
		if l, ok := f.(*list); ok && l.asFloat && l.args[0] == operand {
			return l, true
		}
	}
	return nil, false
}

// operand returns the number of e. An equal expression has the same number.
func (p *program) operand(e plan.Expr) int {
	if i := p.index.Expr(p.exprs, e); i >= 0 {
		if plan.Reporters(e) > plan.Reporters(p.exprs[i]) { // a TRY_CAST must not silence a CAST
			p.exprs[i], p.programs[i] = e, key.Prepare(e)
		}
		return i
	}
	p.exprs = append(p.exprs, e)
	p.programs = append(p.programs, key.Prepare(e))
	p.bounds = append(p.bounds, plan.BoundsOf(p.input, e))
	return len(p.exprs) - 1
}

// phaseOf returns the phase that a needs. For a DISTINCT aggregate, it makes the child aggregation.
func (p *program) phaseOf(n *plan.Aggregate, a *plan.Agg, threads int, budget column.Budget) (int, error) {
	if !needsDistinct(a) && !p.countsTuples(a) {
		return 0, nil
	}
	child := &plan.Aggregate{Input: n.Input, Keys: slices.Concat(n.Keys, arguments(a))}
	ph := phase{column: map[int]int{}, position: -1}
	for i, e := range child.Keys {
		if o := p.operand(e); !has(ph.column, o) {
			ph.column[o] = i
		}
	}
	if p.countsTuples(a) {
		ph.column[p.tupleCount()] = len(child.Keys)
		child.Aggs = append(child.Aggs, plan.Agg{Func: aggregate.Count, T: column.Int})
	}
	if a.Func.Ordered {
		ph.position = len(child.Keys)
		child.Aggs = append(child.Aggs, plan.Agg{Func: firstPosition, T: column.Int})
		for _, k := range a.OrderBy {
			if o := p.operand(k.Expr); !has(ph.column, o) {
				ph.column[o] = len(child.Keys) + len(child.Aggs)
				child.Aggs = append(child.Aggs, plan.Agg{Func: firstValue, Args: []plan.Expr{k.Expr}, T: k.Expr.Type()})
			}
		}
	}
	for i := 1; i < len(p.phases); i++ {
		if old := &p.phases[i]; old.position == ph.position && reflect.DeepEqual(old.column, ph.column) {
			return i, nil
		}
	}
	var err error
	ph.child, err = New(child, threads, budget)
	p.phases = append(p.phases, ph)
	return len(p.phases) - 1, err
}

// countsTuples reports whether a is computed from its distinct values and their counts.
func (p *program) countsTuples(a *plan.Agg) bool {
	return p.local && !a.Distinct && (a.Func == aggregate.Mode || a.Func == aggregate.Histogram)
}

// tupleCount returns the operand with these counts, which only the phases of children can load.
func (p *program) tupleCount() int {
	e := &plan.Column{Index: len(p.input.Fields()), T: column.Int}
	if i := p.index.Expr(p.exprs, e); i >= 0 {
		return i
	}
	p.exprs, p.programs, p.bounds = append(p.exprs, e), append(p.programs, nil), append(p.bounds, plan.Bounds{NonNull: true})
	return len(p.exprs) - 1
}

func has(m map[int]int, k int) bool { _, ok := m[k]; return ok }

func needsDistinct(a *plan.Agg) bool {
	return a.Distinct && !a.Func.Idempotent && len(a.Args) > 0
}

// shareKey is the key of accumulators with the same phase, first operand and type.
type shareKey struct {
	phase, operand int
	of             reflect.Type
}

// share returns the accumulator of phase ph that is equal to f. If there is none, it adds f.
func share[F accumulator](p *program, ph int, f F) F {
	k := shareKey{ph, -1, reflect.TypeOf(f)}
	if args := reflect.ValueOf(f).Elem().FieldByName("args"); args.IsValid() && args.Len() > 0 {
		k.operand = int(args.Index(0).Int())
	}
	for _, old := range p.shareKey[k] {
		if reflect.DeepEqual(old, accumulator(f)) {
			return old.(F)
		}
	}
	p.shareKey[k] = append(p.shareKey[k], f)
	p.accumulators = append(p.accumulators, f)
	p.phases[ph].accumulators = append(p.phases[ph].accumulators, f)
	return f
}

// need notes that a phase must load these operands.
func (p *program) need(ph int, operands ...int) []int {
	for _, o := range operands {
		p.formatted[o] = true
	}
	return p.carry(ph, operands...)
}

// carry is need for an accumulator that also takes the form key.Nested.
func (p *program) carry(ph int, operands ...int) []int {
	for _, o := range operands {
		if !slices.Contains(p.phases[ph].loads, o) {
			p.phases[ph].loads = append(p.phases[ph].loads, o)
		}
	}
	return operands
}

// count returns the offset of the number of rows in which no operand is NULL.
func (p *program) count(ph int, args ...int) *slot {
	var nullable []int
	for _, o := range args {
		if !p.bounds[o].NonNull {
			nullable = append(nullable, o)
		}
	}
	if len(nullable) == 0 && ph == 0 {
		p.useRows = true
		return &p.rowCount.slot
	}
	if len(nullable) == 0 {
		nullable = args
	}
	return &share(p, ph, &countValues{args: p.carry(ph, nullable...)}).slot
}

// hasValues returns the offset of a word that is 0 only if all values of an operand are NULL. That
// is their count, or word if nonZero says that it is such a word itself.
func (p *program) hasValues(ph, operand int, word *slot, nonZero bool) *slot {
	if p.local && nonZero {
		return word
	}
	return p.count(ph, operand)
}

// number returns the operand for an argument of an aggregate of numbers.
func (p *program) number(e plan.Expr) int { return p.operand(uncast(e)) }

// uncast removes the cast of an INT to FLOAT from e, because exact sums of INTs are better.
func uncast(e plan.Expr) plan.Expr {
	if c, ok := e.(*plan.Cast); ok && c.To == column.Float && (c.X.Type() == column.Int || c.X.Type() == column.Bool) {
		return c.X
	}
	return e
}

// arguments returns the expressions that the accumulators of a read.
func arguments(a *plan.Agg) []plan.Expr {
	if a.Func.Types[column.Int] != column.Float || a.Func.New != nil {
		return a.Args
	}
	args := make([]plan.Expr, len(a.Args))
	for i, e := range a.Args {
		args[i] = uncast(e)
	}
	return args
}

func (p *program) isFloat(operand int) bool { return p.exprs[operand].Type() == column.Float }

// fits reports whether a sum over all rows fits in 64 bits. It is the sum of operand x or, if y is
// not negative, of the products of x and y.
func (p *program) fits(x, y int) bool {
	limit := p.magnitude(x)
	if y >= 0 {
		hi, lo := bits.Mul64(limit, p.magnitude(y))
		if hi > 0 {
			return false
		}
		limit = lo
	}
	hi, lo := bits.Mul64(limit, uint64(p.rows))
	return hi == 0 && lo <= math.MaxInt64
}

func (p *program) magnitude(operand int) uint64 {
	b := p.bounds[operand]
	switch {
	case p.exprs[operand].Type() == column.Bool:
		return 1
	case !b.Min.Valid:
		return math.MaxUint64
	}
	// This is also right for the smallest INT.
	return max(uint64(max(b.Max.Int, -b.Max.Int)), uint64(max(b.Min.Int, -b.Min.Int)))
}

// sum is the offset and the kind of a sum.
type sum struct {
	*slot
	kind sumKind
}

type sumKind uint8

const (
	intSum sumKind = iota
	wideSum
	floatSum
)

// sum returns the sum of the first operand over the rows in which no operand is NULL. A sum must be
// precise if it is used in a difference that may be much smaller than the sum.
func (p *program) sum(ph int, precise bool, args ...int) sum {
	p.need(ph, args...)
	switch {
	case p.isFloat(args[0]):
		f := share(p, ph, &sumFloat{args: args})
		p.precise[f] = p.precise[f] || precise
		return sum{&f.slot, floatSum}
	case p.fits(args[0], -1):
		return sum{&share(p, ph, &sumInt{args: args}).slot, intSum}
	}
	return sum{&share(p, ph, &sumWide{args: args}).slot, wideSum}
}

// product returns the sum of args[x]*args[y] over the rows in which none of args is NULL.
func (p *program) product(ph int, x, y int, args ...int) sum {
	p.need(ph, args...)
	if !p.isFloat(args[x]) && !p.isFloat(args[y]) && p.fits(args[x], args[y]) {
		return sum{&share(p, ph, &sumProductInt{args: args, x: x, y: y}).slot, intSum}
	}
	return sum{&share(p, ph, &sumProduct{args: args, x: x, y: y}).slot, floatSum}
}

// aggregate adds the accumulators of a, and returns how the result is computed from them.
func (p *program) aggregate(ph int, a *plan.Agg) (result, error) {
	switch a.Func {
	case aggregate.WideSum:
		return p.decimalSum(ph, a), nil
	case aggregate.SumLow, aggregate.SumHigh, aggregate.SumClamped:
		return p.sumWord(ph, a), nil
	case aggregate.MinLow, aggregate.MaxLow:
		return p.extremeLow(ph, a), nil
	case aggregate.ArgMin, aggregate.ArgMax, aggregate.Last:
		return p.best(ph, a, 1).result(), nil
	case aggregate.Mode:
		if p.countsTuples(a) {
			return p.best(ph, a, 1).result(), nil
		}
	case aggregate.QuantileDisc:
		if o := p.operand(a.Args[0]); p.local && (p.isFloat(o) || a.T == column.Int && p.magnitude(o) < 1<<53) {
			return p.fromList(p.list(ph, o), a), nil
		}
	case aggregate.MinN, aggregate.MaxN:
		if r := p.bestList(ph, a); r != nil {
			return r, nil
		}
	case aggregate.Product:
		return share(p, ph, &product{args: p.need(ph, p.operand(a.Args[0]))}), nil
	case aggregate.Count:
		args := make([]int, len(a.Args))
		for i, e := range a.Args {
			if x, unit := optimize.SmallUnits(p.input, e); unit > 0 && !a.Distinct {
				e = x
			}
			args[i] = p.operand(e)
		}
		return &countResult{p.count(ph, args...)}, nil
	case aggregate.Sum:
		if x, unit := optimize.SmallUnits(p.input, a.Args[0]); unit > 0 && !a.Distinct {
			o := p.operand(x)
			f := share(p, ph, &sumFloat{args: p.need(ph, o), unit: unit})
			return &sumResult{agg: a, sum: sum{&f.slot, floatSum}, n: p.count(ph, o), unit: unit}, nil
		}
		o := p.operand(a.Args[0])
		if l, ok := p.listOf(ph, o); ok {
			return p.fromList(l, a), nil
		}
		s, b := p.sum(ph, false, o), p.bounds[o]
		nonZero := s.kind == intSum && b.Min.Valid && (b.Min.Int > 0 || b.Max.Int < 0)
		return &sumResult{agg: a, sum: s, n: p.hasValues(ph, o, s.slot, nonZero), of: plan.SummandsOf(p.input, a)}, nil
	case aggregate.Avg:
		o := p.number(a.Args[0])
		if l, ok := p.listOf(ph, o); ok {
			return p.fromList(l, a), nil
		}
		return &avgResult{agg: a, sum: p.sum(ph, false, o), n: p.count(ph, o)}, nil
	case aggregate.StddevPop, aggregate.StddevSamp, aggregate.VarPop, aggregate.VarSamp:
		o := p.number(a.Args[0])
		if l, ok := p.listOf(ph, o); ok {
			return p.fromList(l, a), nil
		}
		return &varResult{agg: a, sum: p.sum(ph, true, o), squares: p.product(ph, 0, 0, o), n: p.count(ph, o)}, nil
	case aggregate.Corr, aggregate.CovarPop, aggregate.CovarSamp:
		return p.corr(ph, a), nil
	case aggregate.Min, aggregate.Max, aggregate.BoolAnd, aggregate.BoolOr:
		if f := p.extremeNested(ph, a); f != nil {
			return &stringResult{&f.extremeString}, nil
		}
		return p.extreme(ph, a), nil
	case aggregate.AnyValue:
		f := share(p, ph, &anyValue{args: p.carry(ph, p.filteredColumn(ph, a.Args[0])...)})
		return &anyResult{of: &f.slot, operand: f.args[0]}, nil
	case aggregate.Quantile:
		if !(a.Param >= 0 && a.Param <= 1) {
			return nil, fmt.Errorf("%s: the quantile must be from 0 to 1", a)
		}
		return p.fromList(p.list(ph, p.number(a.Args[0])), a), nil
	case aggregate.ApproxCountDistinct:
		o := p.operand(a.Args[0])
		return &sketchResult{sketch: share(p, ph, &sketch{args: p.need(ph, o)})}, nil
	case aggregate.GroupConcat, aggregate.Collect, aggregate.CollectJSON:
		if len(a.OrderBy) > maxConcatKeys {
			return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "%s: more than %d keys in ORDER BY", a.Func.Name, maxConcatKeys)
		}
		return p.concat(ph, a), nil
	case aggregate.Largest, aggregate.Smallest:
		if a.K < 1 {
			return nil, fmt.Errorf("%s: the number of values must be at least 1", a)
		}
		return p.top(ph, a), nil
	case firstValue:
		return &firstResult{share(p, ph, &first{operand: p.need(ph, p.operand(a.Args[0]))[0]})}, nil
	case firstPosition:
		return &firstResult{share(p, ph, &first{operand: -1})}, nil
	}
	if a.Func.New != nil {
		return p.custom(ph, a), nil
	}
	return nil, fmt.Errorf("exec: no aggregate %s", a)
}

// fromList returns the result of a, computed from a list.
func (p *program) fromList(l *list, a *plan.Agg) result {
	all := p.listResults[l]
	if all == nil {
		all = &listResults{list: l}
		p.listResults[l] = all
	}
	all.aggs, all.of = append(all.aggs, a), append(all.of, plan.SummandsOf(p.input, a))
	return &listResult{all, len(all.aggs) - 1}
}

func (p *program) corr(ph int, a *plan.Agg) result {
	x, y := p.number(a.Args[0]), p.number(a.Args[1])
	r := &corrResult{agg: a, n: p.count(ph, x, y)}
	alone := p.bounds[x].NonNull && p.bounds[y].NonNull || x == y
	if alone {
		r.x, r.y = p.sum(ph, true, x), p.sum(ph, true, y)
	} else {
		r.x, r.y = p.sum(ph, true, x, y), p.sum(ph, true, y, x)
	}
	switch {
	case a.Func != aggregate.Corr: // a covariance needs no squares
	case alone:
		r.xx, r.yy = p.product(ph, 0, 0, x), p.product(ph, 0, 0, y)
	default:
		r.xx, r.yy = p.product(ph, 0, 0, x, y), p.product(ph, 1, 1, x, y)
	}
	r.xy = p.product(ph, 0, 1, x, y)
	return r
}

func (p *program) extreme(ph int, a *plan.Agg) result {
	o := p.operand(a.Args[0])
	args := p.need(ph, o)
	reverse := a.Func == aggregate.Min || a.Func == aggregate.BoolAnd
	if p.exprs[o].Type() == column.String {
		return &stringResult{share(p, ph, &extremeString{args: args, reverse: reverse})}
	}
	f := share(p, ph, &extreme{args: args, reverse: reverse})
	nonZero := p.isFloat(o) || p.magnitude(o) < math.MaxInt64
	return &extremeResult{of: f, typ: a.T, n: p.hasValues(ph, o, &f.slot, nonZero)}
}

func (p *program) concat(ph int, a *plan.Agg) result {
	o := p.operand(a.Args[0])
	f := &concat{args: p.need(ph, o), keys: a.OrderBy}
	if last := len(a.Args) - 1; last > 0 {
		o = p.operand(a.Args[last])
	}
	f.value = p.carry(ph, o)[0]
	if !p.local || a.Func != aggregate.CollectJSON { // state has texts
		p.need(ph, f.value)
	}
	for _, k := range a.OrderBy {
		f.order = append(f.order, p.need(ph, p.operand(k.Expr))...)
	}
	r := concatResult{agg: a, concat: share(p, ph, f), typ: p.exprs[f.value].Type()}
	if a.Func == aggregate.GroupConcat {
		return &r
	}
	return &collectResult{r}
}

func (p *program) top(ph int, a *plan.Agg) result {
	p.unnest = true
	o := p.operand(a.Args[0])
	args := p.need(ph, o)
	reverse := a.Func == aggregate.Smallest
	if a.K <= maxTop && p.exprs[o].Type() != column.String {
		return &topResult{of: share(p, ph, &top{args: args, k: a.K, reverse: reverse}), typ: a.T, n: p.count(ph, o)}
	}
	f := &list{args: args}
	if a.K <= maxTop {
		f.top, f.reverse = a.K, reverse
	}
	return &topListResult{list: share(p, ph, f), k: a.K, reverse: reverse, typ: p.exprs[o].Type()}
}
