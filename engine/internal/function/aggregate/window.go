package aggregate

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

var (
	anInt  = Types{column.Int: column.Int}
	aFloat = Types{column.Int: column.Float}
)

// These functions exist only with OVER. Package exec/window computes them. Args counts the
// arguments of a plan.WindowCall, in which the second of two is an INT.
var (
	RowNumber = &Func{Name: "ROW_NUMBER", Usage: "ROW_NUMBER() OVER (…)",
		Doc: "the number of the row in its partition, from 1", Types: anInt, SplitsPeers: true, Position: true}
	Rank = &Func{Name: "RANK", Usage: "RANK() OVER (…)",
		Doc: "the number of the first row with the same place in the order: 1, 1, 3", Types: anInt, Position: true}
	DenseRank   = &Func{Name: "DENSE_RANK", Usage: "DENSE_RANK() OVER (…)", Doc: "the rank without gaps: 1, 1, 2", Types: anInt}
	PercentRank = &Func{Name: "PERCENT_RANK", Usage: "PERCENT_RANK() OVER (…)", Doc: "the rank as a number from 0 to 1", Types: aFloat}
	CumeDist    = &Func{Name: "CUME_DIST", Usage: "CUME_DIST() OVER (…)", Doc: "the part of the rows that come no later in the order", Types: aFloat}
	Ntile       = &Func{Name: "NTILE", Usage: "NTILE(n) OVER (…)",
		Doc: "which of n groups of about the same size the row is in, from 1", Args: 1, Types: anInt, EndsWithInt: true, SplitsPeers: true}
	Lag = &Func{Name: "LAG", Usage: "LAG(x[, n[, otherwise]]) OVER (…)",
		Doc: "x of the row before, or n rows before", Args: 2, Types: likeArgument, Ordered: true, Offset: true}
	Lead = &Func{Name: "LEAD", Usage: "LEAD(x[, n[, otherwise]]) OVER (…)",
		Doc: "x of the next row, or n rows later", Args: 2, Types: likeArgument, Ordered: true, Offset: true}
	FirstValue = &Func{Name: "FIRST_VALUE", Usage: "FIRST_VALUE(x) OVER (…)", Doc: "x of the first row of the frame",
		Args: 1, Types: likeArgument, Ordered: true}
	LastValue = &Func{Name: "LAST_VALUE", Usage: "LAST_VALUE(x) OVER (…)", Doc: "x of the last row of the frame", Args: 1, Types: likeArgument, Ordered: true}
	NthValue  = &Func{Name: "NTH_VALUE", Usage: "NTH_VALUE(x, n) OVER (…)", Doc: "x of row n of the frame, from 1",
		Args: 2, Types: likeArgument, Ordered: true, EndsWithInt: true}
)

// Windows lists the functions that exist only with OVER. It must not be changed.
var Windows = []*Func{CumeDist, DenseRank, FirstValue, Lag, LastValue, Lead, NthValue, Ntile, PercentRank, Rank, RowNumber}

// LookupWindow returns the function of Windows with a name in upper case, or nil.
func LookupWindow(name string) *Func {
	for _, f := range Windows {
		if f.Name == name {
			return f
		}
	}
	return nil
}

// WindowOnly reports whether f is one of Windows.
func (f *Func) WindowOnly() bool { return slices.Contains(Windows, f) }

// Framed reports whether f looks at the frame of a window.
func (f *Func) Framed() bool { return !f.WindowOnly() || f.Picks() && !f.Offset }
