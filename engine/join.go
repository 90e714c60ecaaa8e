package engine

import (
	"fmt"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
)

// Join returns each row of d next to each row of o that matches it. Both must have the same
// Querier. on lists join keys, as names of columns that both have, and conditions:
//
//	orders.Join(customers, "customer")
//	orders.Join(customers, engine.Col("buyer").Eq(engine.Col("id")))
//
// The result has the columns of d and then those of o. Where both have a column of the same name,
// that of o gets the suffix _right, also in conditions. A column that is given by its name appears
// only once, at its position among those of d. So a table can be joined with itself:
//
//	sales.Join(sales, "day", engine.Col("price").Lt(engine.Col("price_right")))
//
// on may also have slices of these, and Cols for keys. If d is sorted, the result has its order.
// The matches of a row then have the order of o, if that is sorted too.
func (d *DataFrame) Join(o *DataFrame, on ...any) *DataFrame {
	return d.join("Join", o, frame.Inner, on)
}

// LeftJoin is a left outer Join: it also returns the rows of d that match no row of o, with NULL
// in the columns of o.
func (d *DataFrame) LeftJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("LeftJoin", o, frame.Left, on)
}

// RightJoin is a right outer Join: it also returns the rows of o that match no row of d, with NULL
// in the columns of d, except for those that on names. They come last if d is sorted. If only o is,
// the result has its order.
func (d *DataFrame) RightJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("RightJoin", o, frame.Right, on)
}

// FullJoin is a full outer Join: it also returns the unmatched rows of both sides.
func (d *DataFrame) FullJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("FullJoin", o, frame.Full, on)
}

// SemiJoin keeps the rows of d that match a row of o. on is as in Join.
func (d *DataFrame) SemiJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("SemiJoin", o, frame.Semi, on)
}

// AntiJoin keeps the rows of d that match no row of o. on is as in Join.
func (d *DataFrame) AntiJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("AntiJoin", o, frame.Anti, on)
}

// CrossJoin returns each row of d next to each row of o, with the names of Join.
func (d *DataFrame) CrossJoin(o *DataFrame) *DataFrame {
	return d.join("CrossJoin", o, frame.Inner, []any{Lit(true)})
}

// AsOfJoin is a LeftJoin that gives each row of d only its nearest match. If on ends with a name,
// that is the row of o with the greatest value there that is not above that of d. Otherwise
// on needs a condition with Lt, Le, Gt or Ge, and the first one says what is near. Of rows that
// are as near, the match is the last in the order of o.
//
//	trades.AsOfJoin(prices, "symbol", "at")
//	trades.AsOfJoin(prices, "symbol", engine.Col("at").Le(engine.Col("at_right"))) // the next price
func (d *DataFrame) AsOfJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("AsOfJoin", o, frame.AsOf, on)
}

// join joins d and o. method is the one that was called.
func (d *DataFrame) join(method string, o *DataFrame, kind frame.JoinKind, on []any) *DataFrame {
	var terms []frame.JoinTerm
	for _, c := range flatKeys(on) {
		switch c := c.(type) {
		case string:
			terms = append(terms, frame.JoinTerm{Key: c})
		case Expr:
			terms = append(terms, frame.JoinTerm{Cond: &c.x})
		default:
			wrong := frame.Invalid(fmt.Errorf("it takes column names and Exprs, not %T", c))
			terms = append(terms, frame.JoinTerm{Cond: &wrong})
		}
	}
	return d.both(o, d.step().Join(method, kind, o.step(), terms))
}
