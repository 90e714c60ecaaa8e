package frame

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// traits are what the expressions of a step need. A dry run finds them before the step is written.
type traits struct {
	calls             int  // the number of Aggs
	hasAggregate      bool // one of them is outside all others, and has no window
	hasWindow         bool
	hasRawWindow      bool // one is in SQL text or in a macro
	hasSubquery       bool
	hasNestedSubquery bool // one is in an argument or a key of an Agg
	reorders          bool // a window or a subquery may change the order of the rows
	mayVary           bool // a function may give another value each time, or is Go code
	isPerRow          bool // there is a window or a column outside all Aggs
	collapses         bool // an aggregate in SQL text or in a Call makes one row of all
	seesOrder         bool // the values may depend on the order of the rows
	readsOrder        bool // they do, or that of the peers in a window
	ranks             bool // see Agg.ranksByFrame
	takesPositions    bool // see Agg.takesPositions
	needsStage        bool // see hoist
	needsAlias        bool // a column is written with inputAlias
}

// isRepeatable reports whether a second copy of the step would give the same for each row.
func (t traits) isRepeatable() bool {
	return !t.mayVary && !t.reorders && !t.hasWindow && !t.needsStage
}

// setting is what surrounds the part of an expression that is being written.
type setting struct {
	isGrouped bool    // an Agg without a window is one of GROUP BY
	keys      []Expr  // those of GROUP BY, within which all windows of single rows stay
	filter    *Expr   // the rows of a cell of Pivot; may be nil
	window    *Window // may be nil
	function  string  // the name of the outermost Agg, or ""

	isNested   bool // SQL allows no aggregate and no window here
	isShadowed bool // SQL text may give names another meaning
	inSubquery bool
}

// printIn is print in another setting.
func (w *writer) printIn(s setting, parts ...any) {
	outer := w.setting
	w.setting = s
	w.print(parts...)
	w.setting = outer
}

// allIn returns expressions for a setting.
func allIn(s setting, es []Expr) []Expr {
	all := slices.Clone(es)
	for i, e := range es {
		all[i].write = func(w *writer) { w.printIn(s, e) }
	}
	return all
}

// dryRun notes the traits and the mistakes of e, and returns the columns that it uses.
func (w *writer) dryRun(e Expr) []int {
	wasDry, operations, known := w.isDry, w.operations, len(w.used)
	w.isDry = true
	w.expr(e)
	if !wasDry {
		w.isDry, w.operations = false, operations
	}
	return w.used[known:]
}

// noteCall notes the traits of a call that is no Agg.
func (w *writer) noteCall(name string, hasWindow bool) {
	f, isScalar := function.Lookup(name)
	isOpaque := !isScalar || isAggregate(name) || strings.EqualFold(name, "UNNEST")
	if isOpaque || f.IsUser() || f.Varies == function.PerRow {
		w.traits.mayVary = true
	}
	if !isOpaque {
		return
	}
	c := w.contentsOf(name)
	if c.hasSubquery {
		w.noteSubquery()
	}
	if c.hasAggregate && !hasWindow && w.setting.function == "" {
		w.traits.collapses = true
	}
	w.traits.reorders = w.traits.reorders || c.hasWindow
	w.traits.hasRawWindow = w.traits.hasRawWindow || c.hasWindow
	w.traits.seesOrder = w.traits.seesOrder || !w.setting.isNested
	isOrderedAggregate := isAggregate(name) && Agg{Func: name}.seesOrder()
	w.traits.readsOrder = w.traits.readsOrder || c.hasWindow || isOrderedAggregate
}

// noteSubquery notes a subquery, which may become a join.
func (w *writer) noteSubquery() {
	w.traits.hasSubquery, w.traits.reorders = true, true
	w.traits.hasNestedSubquery = w.traits.hasNestedSubquery || w.setting.isNested
}

func isAggregate(name string) bool {
	_, ok := function.LookupAggregate(name)
	return ok
}

// notePerRow notes a value that each row has, unless it is an argument of an Agg.
func (w *writer) notePerRow() { w.traits.isPerRow = w.traits.isPerRow || w.setting.function == "" }

// prepare returns in as the expressions of the step need it. They must have been expanded.
func (w *writer) prepare(in *cte) *cte {
	t := &w.traits
	if t.ranks {
		w.readOrder(in, ranking)
	} else if t.readsOrder && !w.isSample {
		w.readOrder(in, direct)
	}
	needsKeys := t.ranks || w.keepsOrder[w.current]
	if needsKeys && in.isOrdered && !t.collapses {
		return w.withKeys(in)
	}
	if t.takesPositions && !t.seesOrder {
		in = w.untied(in)
		in.observe()
		w.ties = in.keys()
	}
	if t.seesOrder {
		if t.hasSubquery && (t.collapses || t.hasRawWindow) {
			// The engine keeps the order around subqueries only above a sort, and in may be
			// materialized.
			in = w.numbered(in)
		}
		in = w.observed(in)
	}
	switch {
	case !in.isOrdered || !t.reorders || t.collapses:
	case !t.seesOrder:
		in = w.numbered(in)
	default:
		in = w.renumbered(in)
		if t.hasNestedSubquery {
			w.sortsStage, t.needsStage = true, true
			in.observe()
		}
	}
	return w.staged(in)
}

// inOrder returns arguments or keys of an Agg so that their subqueries do not change the order in
// which it gets its rows.
func inOrder(es []Expr) []Expr {
	all := slices.Clone(es)
	for i, e := range es {
		all[i].write = func(w *writer) {
			mayHoist := w.sortsStage && !w.isDry && w.setting.isNested && !w.setting.isShadowed
			if !mayHoist || !w.hasSubquery(e) {
				w.print(e)
				return
			}
			w.hoist(e.whole())
			own := w.over(new(*w.stage))
			own.print("SELECT * FROM ", own.source)
			own.orderBy(w.stage.keys())
			w.stage.body = own.body
		}
	}
	return all
}

func (w *writer) hasSubquery(nested Expr) bool {
	own := *w
	own.traits = traits{}
	own.dryRun(nested)
	return own.traits.hasNestedSubquery
}

// staged returns in as a CTE to which hoist can add columns, if it will.
func (w *writer) staged(in *cte) *cte {
	if !w.traits.needsStage {
		return in
	}
	own := w.over(in)
	own.order = in.order
	own.print("SELECT * FROM ", in)
	w.stage = own.cte
	return w.stage
}

// hoist computes e in a hidden column of the input, and writes that column. A join has no input
// with all columns, so there e stays in its place.
func (w *writer) hoist(e Expr) {
	w.traits.needsStage = true
	if w.isDry || w.stage == nil {
		w.print(e)
		return
	}
	own, id := *w, w.hiddenID()
	own.cte = &cte{method: w.method}
	own.setting.isNested, own.setting.isShadowed, own.setting.inSubquery = false, false, false
	own.print("SELECT *, ", e, " AS "+id)
	below := *w.stage // with what e has hoisted
	own.from(&below)
	w.stage.body, w.operations = own.body, own.operations
	w.print(id)
}

// hiddenPrefix starts the ids of the hidden columns, and of no others.
const hiddenPrefix = plan.HiddenPrefix

func (g *generator) hiddenID() string {
	g.hidden++
	return quote(hiddenPrefix + strconv.Itoa(g.hidden))
}

func (w *writer) hasHidden(in *cte) bool { return len(in.positions) > 0 || in == w.stage }
