package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
)

// startsQuery reports whether a query without parentheses starts at token i.
func (s *Tokens) startsQuery(i int) bool {
	return s.Is(i, "select", "with", "from") || s.Is(i,
		"values") && s.Kind(i+1) == OpenToken || s.startsPivot(i) || s.startsTable(i)
}

// startsTable reports whether TABLE t, which is SELECT * FROM t, starts at token i, within a query.
func (s *Tokens) startsTable(i int) bool {
	return s.Dialect.Rules().shorthands && s.Is(i, "table") && s.IsName(i+1) && !s.isReserved(i+1) &&
		(s.Kind(i-1) == OpenToken || s.Kind(i-1) == CloseToken || s.Is(i-1, "union", "all", "except", "intersect"))
}

// startsClause reports whether token i ends a SELECT list or FROM clause.
func (s *Tokens) startsClause(i int) bool {
	switch {
	case s.Is(i, "group", "order"):
		return s.Is(i+1, "by")
	case s.Is(i, "using"):
		return s.Is(i+1, "sample")
	case s.Is(i, "window"):
		return s.IsName(i+1) && s.Is(i+2, "as") && s.Kind(i+3) == OpenToken
	case s.Is(i, "returning"):
		before, after := s.isOperandEnd(i-1) || s.IsOp(i-1, "*"), s.startsOperand(i+1) || s.IsOp(i+1, "*")
		return before && after && !s.Is(i+1, "returning", "join", "on") && !s.startsClause(i+1)
	case s.Is(i, "qualify"):
		return s.isOperandEnd(i-1) && s.startsOperand(i+1) && !s.Is(i+1, "from")
	}
	return s.Is(i, "from", "where", "having") || s.startsLimit(i) || s.isSetOperator(i) || s.startsLock(i)
}

// startsPath reports whether token i starts the name of a file without quotes, such as ./x.csv.
func (s *Tokens) startsPath(i int) bool {
	if s.Kind(i) == DotToken {
		return s.Kind(i+1) == DotToken || s.IsOp(i+1, "/")
	}
	return s.IsOp(i, "/") || s.IsOp(i, "~")
}

// ReservedWords has the words that are always keywords, except after a dot or AS.
var ReservedWords = map[string]bool{
	"where": true, "having": true, "distinct": true, "and": true, "or": true, "not": true, "in": true, "is": true,
	"like": true, "regexp": true, "rlike": true, "between": true, "as": true, "from": true, "select": true,
	"union": true, "ilike": true, "null": true, "true": true, "false": true,
}

// isSetOperator reports whether token i is a UNION, INTERSECT, EXCEPT or MINUS between two queries.
func (s *Tokens) isSetOperator(i int) bool {
	if !s.Is(i, "intersect", "except", "minus") {
		return s.Is(i, "union")
	}
	if s.Is(i+1, "from") {
		return s.afterFrom(i) // not in SELECT a except FROM t
	}
	if i++; s.Is(i, "all", "distinct") {
		i++
	}
	for s.Kind(i) == OpenToken {
		i++
	}
	return s.startsQuery(i)
}

// afterFrom reports whether a FROM clause has begun between the last SELECT and token i.
func (s *Tokens) afterFrom(i int) bool {
	for i--; i >= 0 && !s.Kind(i).opens() && !s.Is(i, "select"); i = min(i, s.Mate(i)) - 1 {
		if s.Is(i, "from") && !s.Is(i-1, "distinct") {
			return true
		}
	}
	return false
}

// startsOperand reports whether an expression can start at token i.
func (s *Tokens) startsOperand(i int) bool {
	switch s.Kind(i) {
	case WordToken:
		return !infix[strings.ToLower(s.Raw(i))] && !s.Is(i, "div", "mod")
	case OpToken:
		return s.isSign(i)
	}
	return !slices.Contains([]TokenKind{CloseToken, CommaToken, ColonToken, AssignToken, DotToken, SemiToken,
		EOFToken}, s.Kind(i))
}

// startsLimit reports whether token i is the LIMIT, OFFSET or FETCH FIRST at the end of a query.
func (s *Tokens) startsLimit(i int) bool {
	if s.Is(i, "fetch") {
		return s.Is(i+1, "first", "next")
	}
	k := s.Kind(i + 1)
	negative := s.IsOp(i+1, "-") && s.Kind(i-1) != CommaToken // else it subtracts from a column
	return s.Is(i, "limit", "offset") && (k == NumberToken || k == ParamToken || k == StringToken || negative || s.Is(i+1, "all", "null") || k == OpenToken && s.Dialect.Rules().LimitExpressions)
}

// startsTop reports whether token i is the TOP of SELECT TOP 3 *, and not a column.
func (s *Tokens) startsTop(i int) bool {
	k := s.Kind(i + 2)
	return s.Is(i, "top") && s.Kind(i+1) == NumberToken && (k == WordToken || k == QuotedToken || k == DoubleQuotedToken || s.IsOp(i+2, "*"))
}

// isStarChange reports whether token i, which follows *, changes its columns.
func (s *Tokens) isStarChange(i int) bool {
	if s.Is(i, "replace", "rename") {
		return s.Kind(i+1) == OpenToken || s.Dialect.Rules().StarExpressions && s.startsOperand(i+1) && !s.startsClause(i+1)
	}
	return s.Is(i, "exclude", "except") && (s.Kind(i+1) == OpenToken || s.IsName(i+1)) && !s.isSetOperator(i)
}

// startsInterval reports whether the word INTERVAL at i begins something like INTERVAL 1 DAY.
func (s *Tokens) startsInterval(i int) bool {
	j := i + 1
	for s.IsOp(j, "-") || s.IsOp(j, "+") {
		j++
	}
	signed := j > i+1
	switch s.Kind(j) {
	case OpenToken:
		return s.startsUnit(s.Mate(j)+1, signed)
	case NumberToken, StringToken, DoubleQuotedToken, ParamToken:
		return s.Kind(j+1) == WordToken && (!signed || s.startsUnit(j+1, signed))
	case WordToken, QuotedToken:
		if signed || s.followsOperand(j) || s.Is(j, "not") {
			return false
		}
		next := s.Kind(j + 1) // in SELECT interval n FROM t, n is an alias
		return next != CommaToken && next != CloseToken && next != SemiToken && next != EOFToken && !s.startsClause(j+1) && !s.Is(j+1, "as")
	}
	return false
}

// startsUnit reports whether token i is meant as the unit of an INTERVAL. After a number with a
// sign it must be one, because interval - 1 may also subtract from a column.
func (s *Tokens) startsUnit(i int, signed bool) bool {
	return s.IsName(i) && (!signed || function.IsUnit(s.Value(i)))
}

// followsOperand reports whether token i is a word that continues a statement after an operand. So
// a word before it that is not reserved, such as BINARY or INTERVAL, is the name of a column.
func (s *Tokens) followsOperand(i int) bool {
	switch {
	case s.Kind(i) != WordToken || s.Kind(i+1) == DotToken:
		return false
	case s.Is(i, "not"):
		return s.Is(i+1, "in", "like", "ilike", "regexp", "rlike", "between") || s.isSimilarTo(i+1)
	case s.isSimilarTo(i):
		return true
	case s.Is(i, "nulls"):
		return s.Is(i+1, "first", "last")
	case s.Is(i, "ignore", "respect"):
		return s.Is(i+1, "nulls")
	case s.Is(i, "at"):
		return s.Is(i+1, "time") && s.Is(i+2, "zone")
	case s.Is(i, "rows", "range", "groups"):
		return s.Is(i+1, "between", "unbounded", "current", "interval") || s.Kind(i+1) == NumberToken
	case s.Is(i, "separator", "escape"):
		return s.Kind(i+1) == StringToken
	case s.Is(i, "asc", "desc"):
		return s.Kind(i+1) != OpToken && !function.IsUnit(s.Raw(i+1))
	case s.Is(i, "end"):
		return s.inCase(i)
	}
	return !s.startsOperand(i) || s.startsClause(i) || s.joinWord(i) >= 0 || s.Is(i, "when", "then", "else", "on", "using", "for", "with", "into")
}

// inCase reports whether a THEN or ELSE stands before token i, with no END, comma or open
// parenthesis between them.
func (s *Tokens) inCase(i int) bool {
	for i--; i >= 0 && !s.Kind(i).opens() && s.Kind(i) != CommaToken && !s.Is(i, "end"); i = min(i, s.Mate(i)) - 1 {
		if s.Is(i, "then", "else") {
			return true
		}
	}
	return false
}

// hasUnit reports whether an interval such as '7 days' has its unit in the string.
func hasUnit(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return r|0x20 >= 'a' && r|0x20 <= 'z' })
}

// selectsSeries reports whether the statement is SELECT GENERATE_SERIES(1, 9) without FROM, which
// returns the rows of SELECT * FROM the call.
func (p *parser) selectsSeries() bool {
	if !p.Is(0, "select") || !p.Is(1, "generate_series") || p.Kind(2) != OpenToken || p.Dialect.Rules().seriesIsList {
		return false
	}
	end := p.Mate(2) + 1
	return end == p.end || p.Is(end, "as") && end+2 == p.end
}

// Skip returns the token after token i, or after the parentheses that open there.
func (s *Tokens) Skip(i int) int {
	if s.Kind(i).opens() {
		return s.Mate(i) + 1
	}
	return i + 1
}

// next returns the next token from i on that is word, outside of parentheses, before those around
// token i close. If there is none, it returns the end of the statement.
func (s *Tokens) next(i int, word string) int {
	for s.Kind(i) != EOFToken && s.Kind(i) != CloseToken && !s.Is(i, word) {
		i = s.Skip(i)
	}
	return i
}

func (s *Tokens) isOperandEnd(i int) bool {
	switch s.Kind(i) {
	case WordToken:
		return !ReservedWords[strings.ToLower(s.Raw(i))] || s.Is(i, "null", "true", "false")
	case QuotedToken, DoubleQuotedToken, StringToken, NumberToken, HexToken, ParamToken, CloseToken:
		return true
	}
	return false
}

// isReserved reports whether token i cannot be a name, unless it follows a dot or AS.
func (s *Tokens) isReserved(i int) bool {
	return s.Kind(i) == WordToken && s.Kind(i+1) != DotToken && ReservedWords[strings.ToLower(s.Raw(i))]
}

// isSign reports whether token i is an operator that can stand before an operand.
func (s *Tokens) isSign(i int) bool {
	return s.Kind(i) == OpToken && strings.Contains("+-~!", s.Raw(i))
}

// startsBinary reports whether token i is the operator of BINARY 'a', and not a column.
func (s *Tokens) startsBinary(i int) bool {
	return s.Is(i, "binary") && s.Kind(i+1) != OpToken && s.Kind(i+1) != BracketToken && s.startsOperand(i+1) && !s.followsOperand(i+1)
}

// startsStar reports whether * or t.* begins at token i, where an operand may stand.
func (s *Tokens) startsStar(i int) bool {
	for s.IsName(i) && s.Kind(i+1) == DotToken {
		i += 2
	}
	return s.IsOp(i, "*") && !s.startsUnpack(i)
}

// isQuery reports whether token i opens the parentheses of a query. In ((SELECT 1) + 2), only the
// inner ones do. twice says whether both do in ((SELECT 1)).
func (s *Tokens) isQuery(i int, twice bool) bool {
	if s.Kind(i) != OpenToken {
		return false
	}
	if s.Kind(i+1) != OpenToken {
		return s.startsQuery(i+1) && s.Kind(i+2) != DotToken
	}
	after := s.Mate(i+1) + 1
	return (twice && s.Kind(after) == CloseToken || s.startsClause(after)) && s.isQuery(i+1, true)
}
