package syntax

// JoinType is what the words before JOIN say.
type JoinType struct {
	Semi, Anti          bool
	KeepLeft, KeepRight bool
	Natural, AsOf       bool
	Positional          bool
}

// JoinTypes has the words before JOIN, without OUTER.
var JoinTypes = map[string]JoinType{
	"": {}, "inner": {}, "cross": {},
	"left": {KeepLeft: true}, "right": {KeepRight: true}, "full": {KeepLeft: true, KeepRight: true},
	"natural": {Natural: true}, "natural inner": {Natural: true}, "natural left": {Natural: true, KeepLeft: true},
	"natural right": {Natural: true, KeepRight: true}, "natural full": {Natural: true, KeepLeft: true, KeepRight: true},
	"asof": {AsOf: true}, "asof inner": {AsOf: true}, "asof left": {AsOf: true, KeepLeft: true}, "left asof": {AsOf: true, KeepLeft: true},
	"asof right": {AsOf: true, KeepRight: true}, "right asof": {AsOf: true, KeepRight: true},
	"asof full": {AsOf: true, KeepLeft: true, KeepRight: true}, "full asof": {AsOf: true, KeepLeft: true, KeepRight: true},
	"positional":   {Positional: true},
	"natural semi": {Natural: true, Semi: true}, "natural anti": {Natural: true, Anti: true},
	"semi": {Semi: true}, "left semi": {Semi: true},
	"anti": {Anti: true}, "left anti": {Anti: true},
}

func (t JoinType) outer() bool { return t.KeepLeft || t.KeepRight }

// needsCondition reports whether ON or USING must follow.
func (t JoinType) needsCondition() bool {
	filters := t.Semi || t.Anti
	if t.Natural {
		return false
	}
	return t.outer() || t.AsOf || filters
}

// isCondition reports whether token i, which follows a table in FROM, starts the condition of a
// join.
func (s *Tokens) isCondition(i int) bool {
	return s.is(i, "on") || s.is(i, "using") && s.kind(i+1) == openToken
}

// joinWord returns the token of JOIN if a join starts at token i, which follows a table or a
// condition in FROM, or -1.
func (s *Tokens) joinWord(i int) int {
	if s.is(i, "straight_join") {
		return i
	}
	if s.is(i, "positional") && s.Dialect.Rules().positionalJoins {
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
