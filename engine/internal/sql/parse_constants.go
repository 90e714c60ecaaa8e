package sql

// Long lists of constants get no nodes in the syntax tree, which would take many times their
// size. Their values are read from the tokens: those of IN, and the rows of INSERT.

// longList is the smallest number of tokens of a list in IN that is read this way.
const longList = 200

// constants reports whether the parentheses that open at token i have only constants and
// parameters, separated by commas.
func (s *tokens) constants(i int) bool {
	end := s.mate(i)
	for i++; i < end; i++ {
		if i = s.afterConstant(i); i < 0 || i < end && s.kind(i) != comma {
			return false
		}
	}
	return i > 0
}

// afterConstant returns the token after the constant or parameter at token i, or -1 if there is
// none.
func (s *tokens) afterConstant(i int) int {
	switch s.kind(i) {
	case number, stringLit, hexLit, param:
		return i + 1
	case op:
		if s.kind(i+1) == number && (s.raw(i) == "-" || s.raw(i) == "+") {
			return i + 2
		}
	case word:
		switch {
		case s.is(i, "null", "true", "false"):
			return i + 1
		case s.kind(i+1) == stringLit && s.is(i, "date", "time", "timestamp", "datetime"):
			return i + 2
		}
	}
	return -1
}
