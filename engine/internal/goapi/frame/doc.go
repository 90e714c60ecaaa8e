// Package frame writes the SQL of a DataFrame, so that the one binder makes its plan.
//
// A [Step] is a source, or an operation on other steps, with [Expr] and [Agg] as its arguments. All
// three are immutable, and report their mistakes only to [Generate]. That makes a CTE of each step,
// however often it is used, and a parameter of each value:
//
//	WITH step1 AS (SELECT * FROM `sales`),
//	step2 AS (SELECT * FROM step1 WHERE `units` > $1)
//	SELECT `day`, `units` FROM step2
//
// The package knows the names of columns, and needs their types only for [Columns]. It asks the
// [Target] for the names of each source, and derives those of most other steps. A name that is
// repeated, or that SQL cannot spell, has another identifier until the last SELECT.
//
// A step first writes its expressions in a dry run. That finds the columns that they select, and
// their traits. What SQL cannot nest, such as an aggregate in another, is hoisted into a hidden
// column of the input.
//
// The engine keeps the order of a CTE through filters, projections and UNION ALL, and its sorts are
// stable. Before any other operator, ordered rows get their position as hidden columns: the keys of
// their sort and a number for its ties, or else their number after it. Steps pass these on, until
// one needs the rows in order and sorts by them. A window that sorts anyway takes them as its last
// keys. Last, the sorts and positions that nothing observes are removed. The optimizer moves
// filters below a number that is only a sort key. Slices and files count as ordered where a step
// reads their order after one that would lose it.
//
// Go code is a parameter too, of GO_CALL or GO_TABLE, which only an engine in this process can
// bind. The rows and files of a program are parameters in FROM, which a client sends ahead.
// [Query.Locate] turns the position of an error into the method that caused it.
package frame
