// Package optimize rewrites plans into faster ones, and estimates their rows.
//
//	n, err := optimize.Unnest(bound)
//	n = optimize.Optimize(lower.Plan(n))
//
// [Optimize] applies the rules. Each rule is a pure function from plan to plan in a file of its
// own, rule_*.go. A rule never changes the rows of the result. At the root, it also keeps their
// order and the names of the columns. The engine calls [FoldConstants] before the rules, because it
// needs an evaluator.
//
// [Unnest] runs before all of them, and decorrelates subqueries into joins: decorrelate_subquery.go
// and decorrelate_outer.go choose the join, decorrelate_predicates.go pulls the correlated
// predicates up into it, and decorrelate_domain.go joins the subquery with its distinct outer
// values where they cannot be pulled up.
//
// [UseScales] replaces the strings of times and their keys by integers (time_*.go): time_scales.go
// carries them through the operators, time_native.go through date functions, and time_merge.go
// through CASE, COALESCE and UNION.
//
// [Shared] finds the common subplans that should be materialized. [Lateral] and [AsOf] rewrite
// these joins in terms of other operators. [ShareInRounds] is Shared within a recursion.
//
// Join order depends on cardinality estimates, which only decide how a query runs. Results may
// depend only on the guaranteed bounds of package plan.
//
// # What the rules do
//
// Rules push filters down to the scans, prune columns, and prune chunks whose statistics exclude
// them, also through monotonic functions. A join passes what is known of one column to those that
// equal it. An attached table is told its columns, filter and limit (scan_foreign.go).
//
// The order of joins does not depend on how the query is written. A region (join_region.go) has all
// but the full joins of a query block and of its views, whose computed columns are lifted out. The
// right side of a join that is not inner waits only for the relations that its condition needs,
// which is a simple form of the conflict rules of Moerkotte, Fender and Eich (2013). Up to 10,000
// pairs of sets of tables are compared; beyond that, the two parts with the smallest result are
// joined first. A join costs the pairs that it tests (rule_join_order_cost.go). A cross product is
// considered if it lets a comparison of three tables become a join key, or if only a condition of
// three tables connects them. More than 64 tables become several regions.
//
// Estimates come from statistics, and from trying each filter on up to 16,000 rows, since no
// statistics know how many rows pass a LIKE. A Parquet or Arrow file is sampled in one chunk, and
// those of a join in parallel. If both sides of a join repeat their keys, a sample also shows the
// frequent ones (estimate_measure.go).
//
// dependencies.go derives what some columns determine, and whether they are a unique key. Estimates
// take a column of a table for unique if its statistics say so. A rule needs a proof, for which the
// column is read. Such rules drop the aggregates of single rows and the joins that nothing reads,
// and move a top-k below lookups.
//
// An aggregate moves below one or both sides of a join, with counts as weights, where that costs
// less (rule_eager_aggregation.go, estimate_cost.go). So do ARG_MAX, FIRST and DISTINCT lists,
// which keep the order of a child's rows unless a group has several parents (eager_ordered.go).
// DISTINCT aggregates of several tables may become aggregates of their own. The levels of a ROLLUP
// are computed from each other. Keys that follow from other keys, and several sums of one column
// plus constants, are computed once for each group if statistics exclude an overflow. A call on
// strings that an operator has several times is computed once, and a costly function below the join
// that repeats its arguments. A stored struct is grouped by its leaves. The result of a Go function
// in a condition becomes a column if it is a join key, or if an equal call follows
// (rule_go_calls.go).
//
// A call with side effects stays even if nothing reads its result. As a condition it comes after
// all others, and after a sort that has a limit (plan/side_effects.go).
//
// An IN becomes a join if its outer query has few rows, which then filter the scans of the
// subquery, or if it has many values that fit no bitmap. A subquery that is correlated by a list is
// joined by the digest of the list, which would otherwise be hashed again for each element. UNNEST
// (plan.FlatMap) returns only the parts of the elements that are used, and repeats other columns
// only where they are read.
//
// A subquery for the latest row before an outer value becomes an ASOF join
// (decorrelate_nearest.go). A long list of tuples stays one OR, which package eval looks up in an
// index.
//
// # Expressions that can fail
//
// An expression raises its error only for a row that reaches the place where the query has it.
// Functions declare which calls cannot fail, and statistics exclude most overflows (failure.go).
// The others move early only in a form that does not fail:
//
//   - A condition stays, and its prefilter moves down (prefilter.go).
//   - A key or condition of a region gives NULL for an error, and notes that in a plan.JoinCheck
//     (join_errors.go). If its input cannot run twice, the join waits.
//   - So do the expressions of all operators below a join (join_check_sites.go).
//   - Only after such an error, package exec calls [CheckJoins]. That follows the bad rows through
//     the operators above them (join_check_rows.go), and raises the error if one is left.
//   - Other errors, such as that of a sum, end the plan. It then runs once more, with semi joins
//     below the operators that can fail ([ReduceBeforeErrors]).
//   - A join that is not inner waits if a pair of rows can fail. It then tests each distinct value
//     once, if that pays (rule_distinct_values.go).
//   - A correlated subquery is tried on all its rows. If that fails or would take long, it first
//     drops the rows that belong to no outer row (decorrelate_guard.go).
//
// # Where text is parsed
//
// Times are strings to the binder, so no answer depends on how they are stored. A chunk stores them
// as numbers if they have the year first, two digits for month, day and hour, and at most 127
// formats, such as offsets. Each string that is no time uses up one format. The optimizer merges
// what the chunks say into one numbering for the column, its scale (see package times). A function
// of a date is then computed once for each day. Kernels compute in UTC, and the binder puts the
// zone of the session around them. For times in stored lists, a first pass finds the scale
// (statement/query_list_times.go). Package shapes describes the hidden columns, or leaves, that
// have the numbers of other values.
//
// In these cases a query parses strings instead, which is slower and gives the same answers:
//
//   - Times with a value leaf are parsed if one value has another format, or if the first chunk
//     does not show the order of day and month. GROUP BY, MIN and MAX parse such timestamps,
//     because they return their text.
//   - Times of day and intervals are parsed in files other than Parquet. Intervals with months are
//     also parsed in comparisons, and in a table that was created empty.
//   - Times in lists are parsed in a cluster, if the query reads few rows, and in files, except for
//     the timestamps of Parquet.
//   - A date function parses its argument if the format or width is no constant, or if it returns a
//     time and the column has both infinity and other words.
//   - Times have no scale beside a string that sorts among them, such as 2024-02-30, with
//     nanoseconds and years before 1907 or after 2190, and in files with years beyond 0 to 9999.
//   - Times without statistics (in lists, Arrow and INT96) need a first pass to find their range.
//     There is none for files that several nodes read, for Arrow files of more than 16 columns, or
//     in an object store for a statement that no other follows.
//   - Wide decimals are parsed in lists and if they have no fixed scale, and LONG_DIGITS by GROUP
//     BY, joins, MIN and MAX. So are rows without units leaves, until the table is rewritten: those
//     of an older release, of an added column, and of a column whose first thousands of values all
//     fit FLOATs.
//
// # Source files
//
// The first word of a file's name says what it is about:
//
//	rule_         a rewrite rule each
//	decorrelate_  subqueries to joins
//	estimate_     rows, distinct values and costs
//	scan_         what scans read and skip
//	leaves_       hidden columns in place of texts
//	shared_       operators with several readers
//	time_         times as numbers
//	words_        wide numbers as INTs
//	join_         join regions, their conditions, and inequalities
//	eager_        aggregates below joins
package optimize
