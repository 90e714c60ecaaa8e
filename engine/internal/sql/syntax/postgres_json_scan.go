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
	for i := 1; i < len(s.all); i++ {
		if s.kind(i) != paramToken || s.raw(i) != "?" || !s.endsLeftOperand(i-1) {
			continue
		}
		next := i + 1
		if (s.isOp(next, "|") || s.isOp(next, "&")) && s.Pos(next) == int(s.token(i).end) {
			next++ // see queryParser.sign
		}
		if s.startsRightOperand(next) {
			s.all[i].kind = opToken
		}
	}
}

// endsLeftOperand reports whether an operator can follow token i.
func (s *Tokens) endsLeftOperand(i int) bool {
	switch {
	case s.kind(i) == closeToken:
		return !s.is(s.mate(i)-1, "on") || !s.is(s.mate(i)-2, "distinct")
	case s.kind(i) != wordToken || s.kind(i-1) == dotToken:
		return s.kind(i) == wordToken || s.isOperandEnd(i)
	case i == 0: // the first word of a statement
		return false
	}
	// Such a keyword is the name of a column if an operand is due.
	isColumn := !s.isOperandEnd(i-1) && s.kind(i+2) == stringToken
	return s.isOperandEnd(i) && (isColumn || !beforeParameter[strings.ToLower(s.raw(i))])
}

// startsRightOperand reports whether token i can follow an operator of jsonb.
func (s *Tokens) startsRightOperand(i int) bool {
	if s.kind(i) != wordToken {
		return s.kind(i) != opToken && s.startsOperand(i)
	}
	return s.is(i, "null") || !s.isReserved(i) && (s.kind(i+1) == dotToken || !afterParameter[strings.ToLower(s.raw(i))])
}

// existenceSign returns the ?, ?| or ?& that starts at token i, or "".
func (s *Tokens) existenceSign(i int) string {
	switch {
	case !s.isOp(i, "?"):
		return ""
	case s.isOp(i+1, "|"), s.isOp(i+1, "&"):
		return "?" + s.raw(i+1)
	}
	return "?"
}
