// Package sqltext has what the engine and the shell both know about the text of SQL: how a name is
// quoted, and the pieces that the engine's lexer finds.
package sqltext
