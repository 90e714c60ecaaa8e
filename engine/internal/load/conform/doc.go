// Package conform decides what a table stores for a value, whatever its way in.
//
// A way only reads its spellings: the parsers read amounts, the binder literals, pgtype the forms of
// PostgreSQL, and govalue Go's types. Then the [Rule] of the column admits the values. It rounds
// them, cuts what their type has no place for, and finds those that are invalid. For each of these
// rows it returns a [Verdict]:
//
//	rule := conform.NewRule(conform.Column{Name: "price", Type: sqltype.Decimal(5, 2)})
//	stored, verdicts, err := rule.Admit(prices, sqltype.Type{Storage: column.Float})
//
// # Files
//
// The reader of a file has a [Converter] for each column with a declared type. Its screens let the
// usual values pass. The others go to the Rule while their lines are known, and the session's cast
// reads those first that are in a spelling of its own. The reader then marks the column of its
// chunk as admitted. A query and a new table have no Rule, but only the cast.
//
// # Other rows
//
// The [Conformer] of a write gets every chunk, and applies the Rule to the columns without that
// mark. It also does what needs all rows: it gives dates the table's order of day and month, and
// the zone that depends on this order, and widens the shapes of nested columns.
//
// A strict table refuses the values for which plan.Misfit is true. The Rule of a file computes
// that, so that the error has a line. For all other rows the commit does, since a statement may
// still discard them.
//
// A statement needs the keys of its new rows before it writes them, so the binder reads the texts
// of times itself. It does so with function.TimeTexts, as the Rule does.
package conform
