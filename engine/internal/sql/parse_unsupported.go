package sql

import (
	"cmp"
	"fmt"
	"strings"

	address "github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func wordSet(words ...string) map[string]bool {
	m := map[string]bool{}
	for _, w := range words {
		m[w] = true
	}
	return m
}

// unsupported returns an error if the next token starts syntax that eau2 does not support. The
// error says what to use instead. after means that the token follows an operand.
func (p *parser) unsupported(after bool) error {
	s, i := p.tokens, p.i
	next := s.kind(i + 1)
	switch {
	case s.is(i, "glob") && after && (next == stringLit || next == param):
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, `write LIKE, with % for * and _ for ?, and \% and \_ for these signs themselves; [a-z] needs REGEXP`, "GLOB is not supported")
	case s.is(i, "over") && s.kind(i-1) == closed && (next == open || s.isName(i+1)):
		return s.errorf(i, "", "OVER must follow a call of an aggregate or a window function")
	case s.is(i, "filter") && s.kind(i-1) == closed && next == open:
		return s.errorf(i, "write SUM(x) FILTER (WHERE condition)", "FILTER must follow a call, and have a WHERE")
	case s.is(i, "within") && s.is(i+1, "group"):
		hint := "for a quantile, write PERCENTILE_CONT(p) WITHIN GROUP (ORDER BY x)"
		if s.kind(i-1) == closed {
			hint = cmp.Or(foreignFunctions[strings.ToUpper(s.raw(s.mate(i-1)-1))], hint)
		}
		return s.errorf(i, hint, "WITHIN GROUP must follow a call of an aggregate")
	case s.is(i, "isnull", "notnull") && after && next != open && s.kind(i-1) != closed && !s.is(i-1, "null"):
		not := map[bool]string{true: " NOT"}[s.is(i, "notnull")]
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, "write IS"+not+" NULL, and AS before a name", "%s is not supported", strings.ToUpper(s.raw(i)))
	case s.is(i, "xor") && after:
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, "write (a) <> (b)", "XOR is not supported")
	case s.is(i, "collate") && after:
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, "strings compare by their bytes; LOWER(x) ignores case", "COLLATE is not supported")
	case s.is(i, "for") && s.is(i+1, "read"):
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, noLocks, "FOR READ ONLY is not supported")
	case s.is(i, "into") && after:
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, "write CREATE TABLE "+s.raw(i+1)+" AS SELECT …, or COPY (SELECT …) TO 'file'", "SELECT … INTO is not supported")
	case s.is(i, "use", "force", "ignore") && s.is(i+1, "index", "key"):
		return s.codedErrorf(sqlstate.FeatureNotSupported, i, "", "eau2 has no indexes: index hints are not supported")
	}
	return nil
}

// syntaxError returns the error for token at, which the grammar does not allow there. If hint is
// empty, it looks for a common mistake.
func (p *parser) syntaxError(at int, hint string) *Error {
	if at >= p.end {
		if at > 0 && p.kind(at) == eof {
			return p.errorAfter(at-1, hint, "the statement ends too early")
		}
		return p.errorf(at, hint, "the query ends too early")
	}
	near := address.Redact(p.raw(at))
	if len(near) > 40 {
		near = near[:40] + "…"
	}
	prev, w := p.kind(at-1), strings.ToLower(near)
	switch k := p.kind(at); {
	case hint != "":
	case k == colon:
		hint = "parameters are ? or :name"
	case k == bracket && p.isName(at+1) && p.kind(at+2) == closed:
		hint = "names do not go in brackets: write " + Name(p.value(at+1))
	case k == stringLit && prev == stringLit:
		hint = joinHint
	case p.is(at-2, "interval") && prev == stringLit:
		hint = unitsHint
	case (k == stringLit || k == number) && p.isOperandEnd(at-1):
		hint = "an operator or comma is missing; an alias in quotes needs AS before it"
		if meant := DidYouMean(strings.ToUpper(p.raw(at-1)), clauseWords); meant != "" && prev == word {
			hint = meant
		}
	case k == op && comparison[near] && p.meansOr(at):
		hint = orHint
	case k == op && comparison[near]:
		hint = "write a = b AND b = c, or use parentheses"
	case k == closed && prev == open && p.is(at-2, "in"):
		hint = "IN needs at least one value"
	case k == word && (w == "select" || w == "create" || w == "drop" || w == "insert") && p.isOperandEnd(at-1):
		hint = "a semicolon stands between two statements"
	case w == "from" && p.is(at-1, "select"):
		hint = "write the names of columns, or * for all"
	case k == word && reserved[w] && infix[w] && !p.isOperandEnd(at-1):
		hint = fmt.Sprintf("something is missing before %s; a column of that name is `%s` in backticks", strings.ToUpper(near), near)
	case w == "where" && p.isOperandEnd(at-1):
		hint = "WHERE comes after FROM, and before GROUP BY, ORDER BY and LIMIT"
	case k == word && reserved[w]:
		hint = fmt.Sprintf("%s is a reserved word: a column of that name is `%s` in backticks, or t.%s", strings.ToUpper(near), near, near)
	case k == word && (w == "using" || w == "on"):
		hint = "ON and USING follow the right side of a JOIN, and only once; a JOIN there needs parentheses"
	}
	return p.errorf(at, hint, "syntax error at %s", near)
}

// clauseWords are words that a string or number may follow, and that get misspelt.
var clauseWords = []string{"FROM", "JOIN", "LIMIT", "OFFSET", "WHERE"}

// infix has the words that stand between operands.
var infix = map[string]bool{"and": true, "or": true, "in": true, "is": true, "like": true, "rlike": true, "regexp": true, "ilike": true, "between": true, "as": true}

var comparison = map[string]bool{"=": true, "==": true, "<": true, ">": true, "<=": true, ">=": true, "<>": true, "!=": true, "<=>": true}
