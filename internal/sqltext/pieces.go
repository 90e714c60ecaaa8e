package sqltext

import "iter"

// Kind is the class of a piece of SQL.
type Kind uint8

// The kinds of pieces.
const (
	Other Kind = iota // a sign, a parameter or white space
	Word
	Number
	String
	Quoted // a name in quotes
	Comment
)

// Lexer returns the kind and the length of the first piece of a text that is not empty. The engine
// sets it when the program starts: its lexer is in a package that the shell cannot import.
var Lexer func(text string) (kind Kind, length int)

// Pieces cuts SQL, which may be unfinished or wrong, into pieces that together are all of it.
func Pieces(text string) iter.Seq2[Kind, string] {
	return func(yield func(Kind, string) bool) {
		for rest := text; rest != ""; {
			kind, n := Lexer(rest)
			if !yield(kind, rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}
