package syntax

// Long lists of constants get no nodes in the syntax tree, which would take many times their
// size. Their values are read from the tokens: those of IN, and the rows of INSERT.

// longList is the smallest number of tokens of a list in IN that is read this way.
const longList = 200

// constants reports whether the parentheses that open at token i have only constants and
// parameters, separated by commas.
func (s *Tokens) constants(i int) bool {
	end := s.Mate(i)
	for i++; i < end; i++ {
		if i = s.AfterConstant(i); i < 0 || i < end && s.Kind(i) != CommaToken {
			return false
		}
	}
	return i > 0
}

// AfterConstant returns the token after the constant or parameter at token i, or -1 if there is
// none.
func (s *Tokens) AfterConstant(i int) int {
	switch s.Kind(i) {
	case NumberToken, StringToken, HexToken, ParamToken:
		return i + 1
	case OpToken:
		if s.Kind(i+1) == NumberToken && (s.Raw(i) == "-" || s.Raw(i) == "+") {
			return i + 2
		}
	case WordToken:
		switch {
		case s.Is(i, "null", "true", "false"):
			return i + 1
		case s.Kind(i+1) == StringToken && s.Is(i, "date", "time", "timestamp", "datetime"):
			return i + 2
		}
	}
	return -1
}
