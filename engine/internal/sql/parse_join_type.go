package sql

// joinType is what the words before JOIN say.
type joinType struct {
	semi, anti          bool
	keepLeft, keepRight bool
	natural, asOf       bool
	positional          bool
}

// joinTypes has the words before JOIN, without OUTER.
var joinTypes = map[string]joinType{
	"": {}, "inner": {}, "cross": {},
	"left": {keepLeft: true}, "right": {keepRight: true}, "full": {keepLeft: true, keepRight: true},
	"natural": {natural: true}, "natural inner": {natural: true}, "natural left": {natural: true, keepLeft: true},
	"natural right": {natural: true, keepRight: true}, "natural full": {natural: true, keepLeft: true, keepRight: true},
	"asof": {asOf: true}, "asof inner": {asOf: true}, "asof left": {asOf: true, keepLeft: true}, "left asof": {asOf: true, keepLeft: true},
	"asof right": {asOf: true, keepRight: true}, "right asof": {asOf: true, keepRight: true},
	"asof full": {asOf: true, keepLeft: true, keepRight: true}, "full asof": {asOf: true, keepLeft: true, keepRight: true},
	"positional":   {positional: true},
	"natural semi": {natural: true, semi: true}, "natural anti": {natural: true, anti: true},
	"semi": {semi: true}, "left semi": {semi: true},
	"anti": {anti: true}, "left anti": {anti: true},
}

func (t joinType) outer() bool { return t.keepLeft || t.keepRight }

// needsCondition reports whether ON or USING must follow.
func (t joinType) needsCondition() bool {
	filters := t.semi || t.anti
	if t.natural {
		return false
	}
	return t.outer() || t.asOf || filters
}

// isCondition reports whether token i, which follows a table in FROM, starts the condition of a
// join.
func (s *tokens) isCondition(i int) bool {
	return s.is(i, "on") || s.is(i, "using") && s.kind(i+1) == open
}

// joinWord returns the token of JOIN if a join starts at token i, which follows a table or a
// condition in FROM, or -1.
func (s *tokens) joinWord(i int) int {
	if s.is(i, "straight_join") {
		return i
	}
	if s.is(i, "positional") && s.dialect.Rules().positionalJoins {
		i++
	}
	for s.is(i, "natural", "inner", "cross", "left", "right", "full", "outer", "semi", "anti", "asof") {
		i++
	}
	if !s.is(i, "join") {
		return -1
	}
	return i
}
