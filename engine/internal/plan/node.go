package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Table is what a Scan reads. Package contract declares it, and what only some tables can do.
type Table = contract.Table

// Node is an operator. It reads the rows of its inputs, so a plan is a tree of nodes. Nodes never
// change: rules make new ones.
type Node interface {
	Fields() []column.Field // columns of the result; several may have the same name
	Inputs() []Node
	WithInputs([]Node) Node // returns a copy with other inputs
	String() string         // the line of this operator in EXPLAIN, without its inputs
}

// Scan reads the columns Cols of a table in the order of its rows. It returns the rows for which
// Filter, an expression over those columns, is true. It reads only the listed Chunks, or all if
// Chunks is nil.
type Scan struct {
	Table  Table
	Cols   []int
	Filter Expr // nil if there is none
	Chunks []int
	Views  []View        // how each of Cols is read; nil reads all as they are
	Kinds  sqltype.Kinds // the kinds of the columns of Table; see KindOf

	// AsNumbers says that the columns that store digits have the types that queries see. Only a
	// bound plan has such a scan: package lower chooses what it reads.
	AsNumbers bool

	Tiebreakers []Expr // the columns of Table that [Tiebreakers] has returned for its rows

	// RuntimeFilter is a further condition. It became known while the query ran, so nothing else in
	// the plan may follow from it. All parts of a fragment must choose the same layout for their
	// groups.
	RuntimeFilter Expr

	memo *scanMemo // see Memoized
}

// Values returns literal rows. SELECT without FROM reads one row without columns.
type Values struct {
	sqltype.Schema
	Rows [][]column.Value
}

// NewValues returns rows whose columns have no kinds.
func NewValues(columns []column.Field, rows ...[]column.Value) *Values {
	return &Values{Schema: sqltype.Schema{Columns: columns}, Rows: rows}
}

// Filter returns the rows for which Cond is true.
type Filter struct {
	Input Node
	Cond  Expr
}

// Project computes one column for each expression.
type Project struct {
	Input Node
	Exprs []Expr
	Names []string
}

// Aggregate groups its input by Keys. It returns a row for each group with the keys and then the
// aggregates, in no defined order. NULL is a key like any other. Without Keys there is exactly one
// group, even if there is no input. Without Aggs it is DISTINCT.
type Aggregate struct {
	Input Node
	Keys  []Expr
	Names []string // names of the keys, then of the aggregates
	Aggs  []Agg
}

// SortKey is an expression by which rows are sorted. NULLs come first if ascending and last if
// descending.
type SortKey struct {
	Expr Expr
	Desc bool
	Tie  bool // the optimizer has added the key, which only few rows may need
}

// Sort is a stable sort. Unless Limit is negative, it skips the first Offset rows and returns at
// most Limit of the others.
type Sort struct {
	Input         Node
	Keys          []SortKey
	Limit, Offset int64
}

// Limit skips the first Offset rows of its input, and returns at most Limit of the others. If Limit
// is negative, it returns all others.
type Limit struct {
	Input         Node
	Limit, Offset int64
	// Percent is the Limit in percent of the rows of Input, or 0 if Limit is a number. Package
	// statement counts the rows before it optimizes a plan, so nothing else sees a Percent.
	Percent float64
}

// Union returns the rows of its inputs, one input after the other (UNION ALL). All inputs have
// columns of the same types.
type Union struct {
	Ins []Node
	// Tied says that the order of the inputs does not matter: all rows are groups, and their
	// Tiebreakers have the number of their input.
	Tied bool
}
