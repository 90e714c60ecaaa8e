package frame

import (
	"cmp"
	"math"
)

// Window is what follows OVER.
type Window struct {
	Partition []Expr
	Order     []Expr // SortKey makes these
	Unit      string // ROWS, GROUPS or RANGE; "" for the default frame
	From, To  int64  // offsets from the current row
}

// unbounded is the distance to the end of a partition.
const unbounded = math.MaxInt64

// Over adds a column for each call.
func (s *Step) Over(window Window, calls []Agg) *Step {
	return s.then("Over", func(w *writer, in *cte) {
		var items []Expr
		for _, a := range calls {
			items = append(items, a.call(" OVER w"))
		}
		w.extend(items, in)
		w.print(" WINDOW w AS (")
		if len(window.Partition) > 0 {
			w.print("PARTITION BY ")
		}
		for i, key := range window.Partition {
			w.print(comma(i), key.whole())
		}
		if len(window.Order) > 0 {
			w.print(" ORDER BY ", window.Order)
		}
		w.print(window.frame() + ")")
	})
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
	return " " + w.Unit + " BETWEEN " + bound(w.From) + " AND " + bound(w.To)
}

const emptyFrame = " BETWEEN 2 FOLLOWING AND 1 FOLLOWING"

func bound(offset int64) string {
	switch {
	case offset <= -unbounded:
		return "UNBOUNDED PRECEDING"
	case offset < 0:
		return number(-offset) + " PRECEDING"
	case offset == 0:
		return "CURRENT ROW"
	case offset < unbounded:
		return number(offset) + " FOLLOWING"
	}
	return "UNBOUNDED FOLLOWING"
}
