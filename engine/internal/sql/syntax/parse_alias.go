package syntax

import (
	"strings"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// foreignJoinWords has the words before JOIN in other databases, with what to write instead. Here
// they would be taken for an alias of the table before them.
var foreignJoinWords = map[string]string{
	"all": oneMatch, "any": oneMatch, "apply": lateralHint, "array": "write FROM t, UNNEST(list) AS u(x)",
	"broadcast": noJoinHints, "global": noJoinHints, "hash": noJoinHints, "lateral": lateralHint, "local": noJoinHints, "loop": noJoinHints,
	"merge": noJoinHints, "paste": noPositions, "positional": noPositions, "remote": noJoinHints, "shuffle": noJoinHints,
}

// foreignTableWords has the words that mean something after the name of a table in other databases.
var foreignTableWords = map[string]string{
	"connect": noRecursion, "distribute": sortHint, "final": "leave it out: a query sees no older versions of rows", "indexed": "there are no indexes",
	"match_recognize": "", "nolock": noLocks, "option": noJoinHints, "partition": "write a condition in WHERE", "prewhere": "write WHERE",
	"returning": "", "sort": sortHint, "start": noRecursion, "unpivot": "the statement is " + unpivotOfUsage,
	"with": "",
}

const (
	joinsHint   = "the joins are [INNER], CROSS, LEFT, RIGHT, FULL, NATURAL, SEMI, ANTI, ASOF and POSITIONAL JOIN"
	lateralHint = "write CROSS JOIN LATERAL (SELECT …)"
	noJoinHints = "leave it out: the order and the way of joins are chosen from the data"
	noLocks     = "leave it out: a query takes no locks, unless it says FOR UPDATE"
	noPositions = "the rows of a table have no numbers: join by a column that both tables have"
	noRecursion = "write WITH RECURSIVE"
	oneMatch    = "for rows with a match, write SEMI JOIN; for one match of each, a derived table with SELECT DISTINCT ON"
	sortHint    = "write ORDER BY"
)

// checkAlias returns an error if the word at token i, which follows a table in FROM, is probably
// not an alias: it means something in other databases, or is a misspelt word of a join. If the
// statement uses the word, it is a name.
func (s *Tokens) checkAlias(i int) error {
	if s.is(i, "cross", "outer") && s.is(i+1, "apply") {
		i++
	}
	word := strings.ToLower(s.raw(i))
	if s.joinWord(i+1) < 0 && word != "apply" {
		hint, known := foreignTableWords[word]
		anyWord := s.kind(i-1) == closeToken || s.Dialect.Rules().anyTableAlias && word != "returning" // can be the alias
		if !known || anyWord && word != "with" || s.uses(i) {
			return nil
		}
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, hint, "%s is not supported here", strings.ToUpper(word))
	}
	hint, known := foreignJoinWords[word]
	if !known && s.kind(i-1) != closeToken {
		hint, known = foreignTableWords[word]
	}
	if near := match.Nearest(word, joinWords); !known && near != "" && strings.Trim(word, near)+strings.Trim(near, word) == "" { // the same letters
		hint, known = "did you mean "+strings.ToUpper(near)+" JOIN?", true
	}
	if !known || s.uses(i) {
		return nil
	}
	return s.Errorf(i, hint, "there is no %s JOIN", strings.ToUpper(word))
}

// joinWords has the words before JOIN.
var joinWords = []string{"inner", "cross", "left", "right", "full", "natural", "semi", "anti"}

// uses reports whether the statement uses the word at token i as the name of a table, as in
// word.column. A series has a column of its own name.
func (s *Tokens) uses(i int) bool {
	for j := range s.all {
		if j != i && s.isName(j) && strings.EqualFold(s.value(j), s.raw(i)) && (s.kind(j+1) == dotToken || s.kind(i-1) == closeToken) {
			return true
		}
	}
	return false
}
