// Package matching has the rule by which the names in a file belong to the columns of a table or
// of a list. All formats and all statements use it.
//
// A name belongs to the column that is spelled like it, or else differs only in case, or else has
// the same letters and digits:
//
//	matching.Positions([]string{"order_no", "qty"}, []string{"QTY", "Order No."}) // 1, 0
//
// Names that both have signs must have the same ones, so "price $" is not "price €". A name that
// fits two columns equally well belongs to neither.
//
// Formats that fill columns by name take [Positions] or an [Index], and report [Gaps]. Those that
// fill them by position look for a [Conflict].
package matching
