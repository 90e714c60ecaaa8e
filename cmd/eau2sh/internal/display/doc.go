// Package display names types for people, at the prompt and in the page of --web. Programs see a
// date as a STRING with the kind DATE, and rely on that. People see a DATE.
//
//	header := display.TypeName(rows, 0)
//	if display.IsDescription(statement, rows) {
//		shown, err := display.Description(rows)
//	}
//
// The names are those of the session's dialect, and come with each result: see sqltype.Naming.
package display
