package ast

import "github.com/eau2db/eau2/sor"

// Span has the first and the last token of a node.
type Span struct{ Lo, Hi int }

// Place returns s. Each node has this method, because it contains a Span.
func (s Span) Place() Span { return s }

// Node is any part of the tree.
type Node interface{ Place() Span }

// Query is a body with the clauses that apply to all of it. The Sources that see its WITH
// point to it, too.
type Query struct {
	Span
	With  []*With
	Body  Node // *Select, *Set, *Pivot, *Unpivot, *Describe, *Show, or a *Query in parentheses
	Order []*Key
	Limit *Limit
}

// With is a CTE: one query of a WITH.
type With struct {
	Name      *Name
	Columns   []*Name
	Key       []*Item // USING KEY: columns of the key, and aggregates of others
	Query     *Query
	Recursive bool  // Query sees this With
	Before    *With // the next one to look at for a name, or nil
}

// Set is a chain of queries with UNION, INTERSECT or EXCEPT between them, from left to right.
type Set struct {
	Span
	First Node // see Query.Body
	Rest  []SetOperand

	IsFileList bool // it stands for a list of files
}

// SetOperand is an operator of a Set with its right side.
type SetOperand struct {
	Op          string // UNION, INTERSECT or EXCEPT
	All, ByName bool
	Body        Node
}

// Select is a SELECT up to its ORDER BY.
type Select struct {
	Span
	Distinct     bool
	On           []Expr // DISTINCT ON
	Top          Expr
	Items        []*Item
	From         Node // *Source, *Join, *Values, or nil
	Sample       *Sample
	Where        Expr
	WhereColumns *Call  // the first COLUMNS in Where, if the dialect allows it there
	Group        []Expr // ROLLUP, CUBE and GROUPING SETS are a *Call
	GroupAll     bool   // GROUP BY ALL
	Having       Expr
	Windows      []*Window
	Qualify      Expr
}

// Item is an expression or a *Star, and its name.
type Item struct {
	X       Expr
	Alias   *Name // may be nil
	Columns *Call // the COLUMNS(…) in X, or nil
}

// Values is VALUES (1, 2), (3, 4).
type Values struct {
	Span
	Rows []Expr
}

// Source is a table, file, function or query in FROM.
type Source struct {
	Span
	Of         Node         // *Name, also of a file; *Call or *Query
	With       *With        // the innermost one that a Name may refer to, or nil
	Options    *sor.Options // how to read a file, or nil
	At         *At          // the AT after a table's name, or nil; that of a file is in Options
	FromNode   bool         // the file is one of the node, not of the client
	Lateral    bool
	Ordinality bool // WITH ORDINALITY follows a *Call
	Alias      *Name
	Columns    []*Name
	Sample     *Sample

	Definitions []*Cast // replaces Columns if they have types; each X is a *Name
	RowType     *Source // the t of json_populate_record(NULL::t, json), or nil

	// AsCall is READ_SOR(…) as a call of what the user has given that name, or nil. NoReader is its
	// error as a call of the built-in function.
	AsCall   *Call
	NoReader error
}

// At is AT (VERSION => X) or AT (TIMESTAMP => X).
type At struct {
	ByTime bool
	X      Expr
}

// Join is a join, or a comma in FROM.
type Join struct {
	Span
	At          int    // JOIN or the comma
	Kind        string // the words before JOIN in lower case, without OUTER
	Left, Right Node   // *Source or *Join
	On          Expr
	Using       []*Name
}

// Pivot has a column for each aggregate and each combination of the values of its keys.
type Pivot struct {
	Span
	From       Node // see Select.From
	Keys       []*PivotKey
	Aggregates []*Item
	Group      []Expr // nil means all columns that the keys and aggregates do not use
}

// PivotKey is an expression whose values become columns. Values is nil if they must be read,
// from Query or else from the table.
type PivotKey struct {
	X      Expr
	Values []*Item
	Query  *Query
}

// Unpivot has a row for each of Columns and each row of From.
type Unpivot struct {
	Span
	From         Node    // see Select.From
	Columns      []*Item // a *Row has an expression for each of Values
	Name         *Name   // the column that gets the names
	Values       []*Name // the columns that get the values
	IncludeNulls bool
}

// Sample is a random sample of rows.
type Sample struct {
	Size  float64
	Share bool // Size is a fraction of all rows, from 0 to 1, and not a number of rows
}

// Key is an element of ORDER BY.
type Key struct {
	X          Expr
	Desc       bool
	NullsFirst bool
	Columns    *Call // the COLUMNS(…) in X, or nil
}

// Limit is LIMIT, OFFSET and FETCH FIRST. Rows and Offset may be nil.
type Limit struct {
	Rows, Offset Expr
	Percent      bool
}

// Window is what follows OVER, or an element of the clause WINDOW.
type Window struct {
	Span
	Name      *Name // the name in the clause WINDOW
	Base      *Name // the window that this one continues, or nil
	Partition []Expr
	Order     []*Key
	Frame     *Frame
}

// Frame is ROWS BETWEEN … AND … EXCLUDE ….
type Frame struct {
	Span
	Unit     string // ROWS, RANGE or GROUPS
	From, To Bound
	Exclude  string // CURRENT ROW, GROUP, TIES or ""
}

// Bound is an end of a Frame.
type Bound struct {
	Side int  // -1 for PRECEDING, 0 for CURRENT ROW, 1 for FOLLOWING
	X    Expr // the distance; nil for UNBOUNDED and CURRENT ROW
}
