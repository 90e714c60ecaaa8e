package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
)

// startsQuery reports whether a query without parentheses starts at token i.
func (s *Tokens) startsQuery(i int) bool {
	return s.is(i, "select", "with", "from") || s.is(i,
		"values") && s.kind(i+1) == openToken || s.startsPivot(i) || s.startsTable(i)
}

// startsTable reports whether TABLE t, which is SELECT * FROM t, starts at token i, within a query.
func (s *Tokens) startsTable(i int) bool {
	return s.Dialect.Rules().tableQueries && s.is(i, "table") && s.isName(i+1) && !s.isReserved(i+1) &&
		(s.kind(i-1) == openToken || s.kind(i-1) == closeToken || s.is(i-1, "as", "union", "all", "except", "intersect"))
}

// startsClause reports whether token i ends a SELECT list or FROM clause.
func (s *Tokens) startsClause(i int) bool {
	switch {
	case s.is(i, "group", "order"):
		return s.is(i+1, "by")
	case s.is(i, "using"):
		return s.is(i+1, "sample")
	case s.is(i, "window"):
		return s.isName(i+1) && s.is(i+2, "as") && s.kind(i+3) == openToken
	case s.is(i, "returning"):
		before, after := s.isOperandEnd(i-1) || s.isOp(i-1, "*"), s.startsOperand(i+1) || s.isOp(i+1, "*")
		return before && after && !s.is(i+1, "returning", "join", "on") && !s.startsClause(i+1)
	case s.is(i, "qualify"):
		return s.isOperandEnd(i-1) && s.startsOperand(i+1) && !s.is(i+1, "from")
	}
	return s.is(i, "from", "where", "having") || s.startsLimit(i) || s.isSetOperator(i) || s.startsLock(i)
}

// startsPath reports whether token i starts the name of a file without quotes, such as ./x.csv.
func (s *Tokens) startsPath(i int) bool {
	if s.kind(i) == dotToken {
		return s.kind(i+1) == dotToken || s.isOp(i+1, "/")
	}
	return s.isOp(i, "/") || s.isOp(i, "~")
}

// ReservedWords has the words that are always keywords, except after a dot or AS.
var ReservedWords = map[string]bool{
	"where": true, "having": true, "distinct": true, "and": true, "or": true, "not": true, "in": true, "is": true,
	"like": true, "regexp": true, "rlike": true, "between": true, "as": true, "from": true, "select": true,
	"union": true, "ilike": true, "null": true, "true": true, "false": true,
}

// isSetOperator reports whether token i is a UNION, INTERSECT, EXCEPT or MINUS between two queries.
func (s *Tokens) isSetOperator(i int) bool {
	if !s.is(i, "intersect", "except", "minus") {
		return s.is(i, "union")
	}
	if s.is(i+1, "from") {
		return s.afterFrom(i) // the word is an alias in SELECT a except FROM t
	}
	if i++; s.is(i, "all", "distinct") {
		i++
	}
	for s.kind(i) == openToken {
		i++
	}
	return s.startsQuery(i)
}

// afterFrom reports whether a FROM clause has begun between the last SELECT and token i.
func (s *Tokens) afterFrom(i int) bool {
	for i--; i >= 0 && !s.kind(i).opens() && !s.is(i, "select"); i = min(i, s.mate(i)) - 1 {
		if s.is(i, "from") && !s.is(i-1, "distinct") {
			return true
		}
	}
	return false
}

// startsOperand reports whether an expression can start at token i.
func (s *Tokens) startsOperand(i int) bool {
	switch s.kind(i) {
	case wordToken:
		return !infix[strings.ToLower(s.raw(i))] && !s.is(i, "div", "mod")
	case opToken:
		return s.isSign(i)
	}
	return !slices.Contains([]tokenKind{closeToken, commaToken, colonToken, assignToken, dotToken, semiToken,
		eofToken}, s.kind(i))
}

// startsLimit reports whether token i is the LIMIT, OFFSET or FETCH FIRST at the end of a query.
func (s *Tokens) startsLimit(i int) bool {
	if s.is(i, "fetch") {
		return s.is(i+1, "first", "next")
	}
	k := s.kind(i + 1)
	negative := s.isOp(i+1, "-") && s.kind(i-1) != commaToken // else it subtracts from a column
	return s.is(i, "limit", "offset") && (k == numberToken || k == paramToken || k == stringToken ||
		negative || s.is(i+1, "all", "null") || k == openToken && s.Dialect.Rules().LimitExpressions)
}

// startsTop reports whether token i is the TOP of SELECT TOP 3 *, and not a column.
func (s *Tokens) startsTop(i int) bool {
	k := s.kind(i + 2)
	return s.is(i, "top") && s.kind(i+1) == numberToken && (k == wordToken || k == quotedToken || k == doubleQuotedToken || s.isOp(i+2, "*"))
}

// isStarChange reports whether token i, which follows *, changes its columns.
func (s *Tokens) isStarChange(i int) bool {
	if s.is(i, "replace", "rename") {
		return s.kind(i+1) == openToken || s.Dialect.Rules().StarExpressions && s.startsOperand(i+1) && !s.startsClause(i+1)
	}
	return s.is(i, "exclude", "except") && (s.kind(i+1) == openToken || s.isName(i+1)) && !s.isSetOperator(i)
}

// startsInterval reports whether the word INTERVAL at i begins something like INTERVAL 1 DAY.
func (s *Tokens) startsInterval(i int) bool {
	j := i + 1
	for s.isOp(j, "-") || s.isOp(j, "+") {
		j++
	}
	signed := j > i+1
	switch s.kind(j) {
	case openToken:
		return s.startsUnit(s.mate(j)+1, signed)
	case numberToken, stringToken, doubleQuotedToken, paramToken:
		return s.kind(j+1) == wordToken && (!signed || s.startsUnit(j+1, signed))
	case wordToken, quotedToken:
		if signed || s.followsOperand(j) || s.is(j, "not") {
			return false
		}
		next := s.kind(j + 1) // n is an alias in SELECT interval n FROM t
		return next != commaToken && next != closeToken && next != semiToken && next != eofToken && !s.startsClause(j+1) && !s.is(j+1, "as")
	}
	return false
}

// startsUnit reports whether token i is meant as the unit of an INTERVAL. After a number with a
// sign it must be one, because interval - 1 may also subtract from a column.
func (s *Tokens) startsUnit(i int, signed bool) bool {
	return s.isName(i) && (!signed || function.IsUnit(s.value(i)))
}

// followsOperand reports whether token i is a word that continues a statement after an operand. So
// a word before it that is not reserved, such as BINARY or INTERVAL, is the name of a column.
func (s *Tokens) followsOperand(i int) bool {
	switch {
	case s.kind(i) != wordToken || s.kind(i+1) == dotToken:
		return false
	case s.is(i, "not"):
		return s.is(i+1, "in", "like", "ilike", "regexp", "rlike", "between") || s.isSimilarTo(i+1)
	case s.isSimilarTo(i):
		return true
	case s.is(i, "nulls"):
		return s.is(i+1, "first", "last")
	case s.is(i, "ignore", "respect"):
		return s.is(i+1, "nulls")
	case s.is(i, "at"):
		return s.is(i+1, "time") && s.is(i+2, "zone")
	case s.is(i, "rows", "range", "groups"):
		return s.is(i+1, "between", "unbounded", "current", "interval") || s.kind(i+1) == numberToken
	case s.is(i, "separator", "escape"):
		return s.kind(i+1) == stringToken
	case s.is(i, "asc", "desc"):
		return s.kind(i+1) != opToken && !function.IsUnit(s.raw(i+1))
	case s.is(i, "end"):
		return s.inCase(i)
	}
	return !s.startsOperand(i) || s.startsClause(i) || s.joinWord(i) >= 0 || s.is(i, "when", "then", "else", "on", "using", "for", "with", "into")
}

// inCase reports whether a THEN or ELSE stands before token i, with no END, comma or open
// parenthesis between them.
func (s *Tokens) inCase(i int) bool {
	for i--; i >= 0 && !s.kind(i).opens() && s.kind(i) != commaToken && !s.is(i, "end"); i = min(i, s.mate(i)) - 1 {
		if s.is(i, "then", "else") {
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
	if !p.is(0, "select") || !p.is(1, "generate_series") || p.kind(2) != openToken || p.Dialect.Rules().seriesIsList {
		return false
	}
	end := p.mate(2) + 1
	return end == p.end || p.is(end, "as") && end+2 == p.end
}

// skip returns the token after token i, or after the parentheses that open there.
func (s *Tokens) skip(i int) int {
	if s.kind(i).opens() {
		return s.mate(i) + 1
	}
	return i + 1
}

// next returns the next token from i on that is word, outside of parentheses, before those around
// token i close. If there is none, it returns the end of the statement.
func (s *Tokens) next(i int, word string) int {
	for s.kind(i) != eofToken && s.kind(i) != closeToken && !s.is(i, word) {
		i = s.skip(i)
	}
	return i
}

func (s *Tokens) isOperandEnd(i int) bool {
	switch s.kind(i) {
	case wordToken:
		return !ReservedWords[strings.ToLower(s.raw(i))] || s.is(i, "null", "true", "false")
	case quotedToken, doubleQuotedToken, stringToken, numberToken, hexToken, paramToken, closeToken:
		return true
	}
	return false
}

// isReserved reports whether token i cannot be a name, unless it follows a dot or AS.
func (s *Tokens) isReserved(i int) bool {
	return s.kind(i) == wordToken && s.kind(i+1) != dotToken && ReservedWords[strings.ToLower(s.raw(i))]
}

// isSign reports whether token i is an operator that can stand before an operand.
func (s *Tokens) isSign(i int) bool {
	return s.kind(i) == opToken && strings.Contains("+-~!", s.raw(i))
}

// startsBinary reports whether token i is the operator of BINARY 'a', and not a column.
func (s *Tokens) startsBinary(i int) bool {
	return s.is(i, "binary") && s.kind(i+1) != opToken && s.kind(i+1) != bracketToken && s.startsOperand(i+1) && !s.followsOperand(i+1)
}

// startsStar reports whether * or t.* begins at token i, where an operand may stand.
func (s *Tokens) startsStar(i int) bool {
	for s.isName(i) && s.kind(i+1) == dotToken {
		i += 2
	}
	return s.isOp(i, "*") && !s.startsUnpack(i)
}

// isQuery reports whether token i opens the parentheses of a query. In ((SELECT 1) + 2), only the
// inner ones do. twice says whether both do in ((SELECT 1)).
func (s *Tokens) isQuery(i int, twice bool) bool {
	if s.kind(i) != openToken {
		return false
	}
	if s.kind(i+1) != openToken {
		return s.startsQuery(i+1) && s.kind(i+2) != dotToken || s.startsInspection(i+1)
	}
	after := s.mate(i+1) + 1
	return (twice && s.kind(after) == closeToken || s.startsClause(after)) && s.isQuery(i+1, true)
}
