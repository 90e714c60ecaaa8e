package ast

// Insert is an INSERT. With neither Rows nor a Query, it has DEFAULT VALUES.
type Insert struct {
	Columns    []*Name // the columns that get the values; none means all
	ByName     bool    // the columns are those that have the names of the query's
	Overriding bool    // OVERRIDING SYSTEM VALUE
	Rows       []InsertedRow
	Query      *Query
	Subqueries bool // some are written in Rows
}

// InsertedRow is a row of INSERT … VALUES.
type InsertedRow struct {
	At    int    // the token of its parenthesis
	Exprs []Expr // nil if it has only constants
}

// Upsert is an INSERT with ON CONFLICT, OR IGNORE or OR REPLACE.
type Upsert struct {
	Insert     *Insert
	At         int     // the token that makes it an upsert
	Columns    []*Name // the columns of the key, or nil
	Constraint *Name   // the name of the key, or nil
	Update     Branch  // the action for rows that match
	Replaces   bool
	HasOr      bool // the statement begins with INSERT OR
}

// Update is an UPDATE, or without Set a DELETE.
type Update struct {
	Set   *Assignments
	Join  *Join // the right side has the tables of FROM or USING; may be nil
	Where Expr
	Order []*Key
	Limit *Limit
}

// Assignments is the clause SET: columns, and the value of each.
type Assignments struct {
	Columns []*Name
	Values  []Expr
	Paths   map[*Name]*List // the subscripts after a column, if only that part is set
}

// Merge is a MERGE.
type Merge struct {
	Source   Node
	On       Expr // nil if Using is set
	Using    []*Name
	Branches []*Branch
}

// Matching says which sides a row of the join of a MERGE has.
type Matching uint8

// The kinds of rows in a MERGE.
const (
	Matched    Matching = iota
	OnlySource          // NOT MATCHED [BY TARGET]
	OnlyTarget          // NOT MATCHED BY SOURCE
)

// Branch is a WHEN of a MERGE. Without Set, Insert and Deletes, it does nothing.
type Branch struct {
	At         int // the token of WHEN
	When       Matching
	Cond       Expr // may be nil
	Set        *Assignments
	Insert     *Assignments
	Overriding bool
	Deletes    bool

	// WholeRow means that Set or Insert is empty, and stands for the columns of the source. They are
	// assigned by position, unless ByName is set.
	WholeRow, ByName bool
}
