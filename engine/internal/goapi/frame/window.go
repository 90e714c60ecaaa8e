package frame

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
)

// Window is what follows OVER.
type Window struct {
	Partition []Expr
	Order     []Expr // SortKey makes these
	Unit      string // ROWS, GROUPS or RANGE; "" for the default frame
	From, To  int64  // offsets from the current row
	IsSpan    bool   // the offsets are microseconds
}

// unbounded is the distance to the end of a partition.
const unbounded = math.MaxInt64

// Span returns w with a frame of the times within two distances, which are rounded inwards.
func (w Window) Span(from, to time.Duration) Window {
	w.Unit, w.IsSpan = "RANGE", true
	w.From, w.To = -floorMicros(-max(from, -unbounded)), floorMicros(max(to, -unbounded))
	return w
}

func floorMicros(d time.Duration) int64 {
	switch {
	case d.Abs() == unbounded:
		return int64(d)
	case d%time.Microsecond < 0:
		return d.Microseconds() - 1
	}
	return d.Microseconds()
}

// Over adds a column for each call.
func (s *Step) Over(window Window, calls []Agg) *Step {
	return s.then("Over", func(w *writer, in *cte) {
		var items []Expr
		for _, a := range calls {
			items = append(items, w.expand(a.Over(window))...)
		}
		w.extend(items, w.prepare(in))
	})
}

// Over returns a with a window for each of its calls that has none.
func (a Agg) Over(window Window) Expr {
	e := a.Expr()
	return Expr{form: e.form, write: func(w *writer) {
		inner, before := w.setting, w.traits.calls
		inner.window = &window
		w.printIn(inner, e)
		if w.isDry && w.traits.calls == before {
			w.fail(errNoAgg)
		}
	}}.NamedLike(e)
}

// writeOfWindow writes a over the window of its setting, or else over all rows. An Agg in its
// arguments is one of the partition, unless the rows are groups.
func (a Agg) writeOfWindow(w *writer) {
	s, window := w.setting, Window{}
	if s.window != nil {
		window = *s.window
	}
	if s.window != nil || a.needsWindow() {
		w.notePerRow()
	} else if s.function == "" {
		w.traits.hasAggregate = true
	}
	w.traits.hasWindow = true
	readsInOrder := window.Unit == "ROWS" || ordersPeers(a.function())
	sorts := len(window.Partition)+len(window.Order)+len(s.keys) > 0
	if !readsInOrder || sorts {
		w.traits.reorders = true
	}
	switch {
	case !s.isGrouped && a.ranksByFrame(window):
		w.traits.ranks, window.Order = true, w.peers
	case sorts && !s.isGrouped && a.takesPositions(window):
		w.traits.takesPositions, w.traits.readsOrder = true, true
		window.Order = slices.Concat(window.Order, w.ties)
	case window.Unit == "ROWS" || a.seesOrder():
		w.traits.seesOrder, w.traits.readsOrder = true, true
	}
	args := setting{keys: s.keys, window: &Window{Partition: window.Partition}, isNested: true}
	keys := setting{function: a.Func, isNested: true, isShadowed: s.isShadowed}
	if s.isGrouped {
		s.window = nil
		args, keys = s, s
	} else {
		window.Partition = slices.Concat(s.keys, window.Partition)
	}
	a.writeCall(w, args)
	w.printIn(keys, " OVER (", Expr{write: window.write}, ")")
}

var rankFunctions = []string{"RANK", "DENSE_RANK", "PERCENT_RANK", "CUME_DIST"}

// ranksByFrame reports whether a ranks rows by the order of the DataFrame, since its window has
// none.
func (a Agg) ranksByFrame(window Window) bool {
	return len(window.Order) == 0 && window.Unit == "" && slices.Contains(rankFunctions, strings.ToUpper(a.Func))
}

// takesPositions reports whether a ignores which rows are peers. Then the positions can end the
// order of its window, and the rows need no sort before it.
func (a Agg) takesPositions(window Window) bool {
	f := a.function()
	mayHaveOrderBy := slices.ContainsFunc(a.Args, func(e Expr) bool { return e.form == isText })
	switch {
	case f == nil, mayHaveOrderBy:
		return false
	case f.Framed():
		return window.Unit == "ROWS"
	}
	return window.Unit == "" && (f.SplitsPeers || f.Offset)
}

func (w Window) write(to *writer) {
	partition, order := to.expand(w.Partition...), to.expand(w.Order...)
	if to.isDry { // a second visit would double the work for each window in a key of another
		return
	}
	if len(partition) > 0 {
		to.print("PARTITION BY ")
	}
	for i, key := range inOrder(partition) {
		to.print(comma(i), key.whole())
	}
	if len(order) > 0 {
		to.orderBy(inOrder(order))
	}
	to.print(w.frame())
}

// frame returns the clause for the frame of w.
func (w Window) frame() string {
	switch {
	case w.Unit == "":
		return ""
	case w.From == unbounded, w.To <= -unbounded:
		return " ROWS" + emptyFrame
	case cmp.Compare(w.From, 0) > cmp.Compare(w.To, 0): // SQL refuses that
		return " " + w.Unit + emptyFrame
	}
	return " " + w.Unit + " BETWEEN " + w.bound(w.From) + " AND " + w.bound(w.To)
}

const emptyFrame = " BETWEEN 2 FOLLOWING AND 1 FOLLOWING"

func (w Window) distance(n int64) string {
	if w.IsSpan {
		return "INTERVAL '" + number(n) + " microseconds'"
	}
	return number(n)
}

func (w Window) bound(offset int64) string {
	switch {
	case offset <= -unbounded:
		return "UNBOUNDED PRECEDING"
	case offset < 0:
		return w.distance(-offset) + " PRECEDING"
	case offset == 0:
		return "CURRENT ROW"
	case offset < unbounded:
		return w.distance(offset) + " FOLLOWING"
	}
	return "UNBOUNDED FOLLOWING"
}
