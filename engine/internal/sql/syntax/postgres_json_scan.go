package syntax

import "strings"

// beforeParameter has the keywords after which a ? is a parameter, and that are not reserved.
var beforeParameter = WordSet("all", "by", "case", "when", "then", "else", "on", "limit", "offset", "first", "next", "rows", "range", "groups",
	"interval", "zone", "escape", "div", "mod", "for", "to", "join", "qualify", "returning", "both", "leading", "trailing", "placing", "sample")

// afterParameter has the keywords before which a ? is a parameter, and that are not reserved.
var afterParameter = WordSet("then", "when", "else", "end", "asc", "desc", "nulls", "limit", "offset", "order", "group", "rows", "row",
	"percent", "preceding", "following", "escape", "for", "on", "using", "join", "with", "into", "append", "returning", "except", "intersect")

// findExistence makes operators of the ?, ?| and ?& that stand between two operands. Any other ?
// stays a parameter, as in the other dialects.
func (s *Tokens) findExistence() {
	for i := 1; i < len(s.List); i++ {
		if s.Kind(i) != ParamToken || s.Raw(i) != "?" || !s.endsLeftOperand(i-1) {
			continue
		}
		next := i + 1
		if (s.IsOp(next, "|") || s.IsOp(next, "&")) && s.Pos(next) == int(s.Token(i).End) {
			next++ // see queryParser.sign
		}
		if s.startsRightOperand(next) {
			s.List[i].kind = OpToken
		}
	}
}

// endsLeftOperand reports whether an operator can follow token i.
func (s *Tokens) endsLeftOperand(i int) bool {
	switch {
	case s.Kind(i) == CloseToken:
		return !s.Is(s.Mate(i)-1, "on") || !s.Is(s.Mate(i)-2, "distinct")
	case s.Kind(i) != WordToken || s.Kind(i-1) == DotToken:
		return s.Kind(i) == WordToken || s.isOperandEnd(i)
	case i == 0: // the first word of a statement
		return false
	}
	// Such a keyword is the name of a column if an operand is due.
	isColumn := !s.isOperandEnd(i-1) && s.Kind(i+2) == StringToken
	return s.isOperandEnd(i) && (isColumn || !beforeParameter[strings.ToLower(s.Raw(i))])
}

// startsRightOperand reports whether token i can follow an operator of jsonb.
func (s *Tokens) startsRightOperand(i int) bool {
	if s.Kind(i) != WordToken {
		return s.Kind(i) != OpToken && s.startsOperand(i)
	}
	return s.Is(i, "null") || !s.isReserved(i) && (s.Kind(i+1) == DotToken || !afterParameter[strings.ToLower(s.Raw(i))])
}

// existenceSign returns the ?, ?| or ?& that starts at token i, or "".
func (s *Tokens) existenceSign(i int) string {
	switch {
	case !s.IsOp(i, "?"):
		return ""
	case s.IsOp(i+1, "|"), s.IsOp(i+1, "&"):
		return "?" + s.Raw(i+1)
	}
	return "?"
}
