package plan

import (
	"math"

	"github.com/eau2db/eau2/internal/sqltype"
)

// Foreign is a table of another system. It has no sample, so only a Read can read it.
type Foreign interface {
	Streamer
	// Push returns the table for a Read of s of which only those rows are needed that pass a filter,
	// which may be nil, and only limit of them unless that is negative. It may still have others.
	Push(s *Scan, filter Expr, limit int64) Foreign
	// Pushed returns the clauses that the other system gets, each after a blank, for EXPLAIN.
	Pushed() string
}

// AllOf returns a plan for all rows of t, with the types that queries see.
func AllOf(t Table) Node { return RowsOf(t, t.Kinds()) }

// RowsOf is AllOf for columns with some kinds, whose Base is that of the table.
func RowsOf(t Table, kinds sqltype.Kinds) Node {
	n := (&Scan{Table: t, Kinds: kinds, Cols: Identity(len(t.Fields()))}).Seen()
	if f, ok := t.(Foreign); ok {
		return ReadInstead(n, t, f, t.Rows())
	}
	return n
}

// PushToForeign tells the Foreign tables of an optimized plan of the filters and limits above them.
// These stay in the plan.
func PushToForeign(n Node) Node { return pushToForeign(n, nil, -1) }

func pushToForeign(n Node, filter Expr, limit int64) Node {
	if filter != nil {
		if _, ok := n.(*Read); !ok {
			filter, limit = nil, -1
		}
	}
	switch n := n.(type) {
	case *Read:
		if f, ok := n.File.(Foreign); ok {
			return &Read{f.Push(n.Sample, filter, limit), n.Sample, n.Estimate}
		}
	case *Filter:
		filter = n.Cond
	case *Project:
	case *Limit:
		limit = -1
		if n.Limit >= 0 && n.Limit <= math.MaxInt64-n.Offset {
			limit = n.Limit + n.Offset
		}
	default:
		limit = -1
	}
	return MapInputs(n, func(in Node) Node { return pushToForeign(in, filter, limit) })
}
