// Package display names types for people, at the prompt and in the page of --web. Programs see a
// date as a STRING with the kind DATE, and rely on that. People see a DATE.
//
//	header := display.TypeName(rows, 0)
//	if display.IsDescription(statement, rows) {
//		shown, err := display.Description(statement, rows, query)
//	}
//
// It works on the client's side, so it needs nothing new of a node.
package display
