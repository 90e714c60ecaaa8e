// Package sqltext has what the engine and the shell both know about the text of SQL: how a name is
// quoted, the pieces that the engine's lexer finds, and the version at the end of stored SQL.
package sqltext
