package frame

import (
	"errors"
	"fmt"
	"slices"
)

// JoinKind is the word before JOIN.
type JoinKind string

// The kinds of joins.
const (
	Inner JoinKind = "INNER"
	Left  JoinKind = "LEFT"
	Right JoinKind = "RIGHT"
	Full  JoinKind = "FULL"
	Semi  JoinKind = "SEMI"
	Anti  JoinKind = "ANTI"
	AsOf  JoinKind = "ASOF LEFT"
)

// JoinTerm is the name of a column on both sides, which appears only once, or else a condition.
type JoinTerm struct {
	Key  string
	Cond *Expr // nil for a key; a plain result of Columns stands for keys
}

// Join joins s with o. In an AsOf join, a key that is the last term is compared with >=.
func (s *Step) Join(method string, kind JoinKind, o *Step, terms []JoinTerm) *Step {
	return s.then(method, func(w *writer, left *cte) {
		right, width := w.input(o), len(left.names)
		w.scope = columnsCalled(joinedNames(left.columns, right.columns))
		keys, conds, endsWithKey := w.joinTerms(terms)
		items, on, err := mergeKeys(w.scope.all(), left.columns, right.columns, kind, keys)
		if err == nil && kind == AsOf && endsWithKey {
			key := keys[len(keys)-1]
			on[len(on)-1] = Call(">=", columnAt(left.first[key]), columnAt(width+right.first[key]))
		}
		on = append(on, conds...)
		if err == nil && len(on) == 0 {
			err = errors.New("no column and no condition to join on; CrossJoin joins each row with each row")
		}
		if err != nil {
			w.fail(err)
			return
		}
		left, right = w.joinInputs(kind, left, right)
		w.cte.reorders = true
		joined, rightIDs := left.order, w.scope.ids[width:]
		for _, p := range right.positions {
			id := w.hiddenID() // both sides may be the same
			joined = order{true, append(slices.Clip(joined.positions), position{id, p.direction, p.isKey && !left.isOrdered})}
			rightIDs = append(slices.Clip(rightIDs), id)
		}
		if len(keys) == 0 && min(width, len(right.names)) > 0 && !joined.isOrdered {
			w.print("SELECT *") // a star keeps the text of a long chain short
			w.columns = columnsCalled(namesOf(items))
		} else {
			w.selectInOrder(items, joined)
		}
		w.from(left)
		w.used = nil
		w.print(" "+string(kind)+" JOIN ", right, " AS "+rightAlias+idList(rightIDs), " ON ", logic("AND", on))
		if err := w.checkSides(width); err != nil {
			w.describe() // an error of the binder says more
			w.fail(err)
		}
	})
}

func (w *writer) joinTerms(terms []JoinTerm) (keys []string, conds []Expr, endsWithKey bool) {
	for _, t := range terms {
		endsWithKey = t.Cond == nil || t.Cond.isMany
		switch {
		case t.Cond == nil:
			keys = append(keys, t.Key)
		case t.Cond.isMany:
			keys = append(keys, namesOf(w.expand(t.Cond.As("")))...)
		default:
			conds = append(conds, w.expand(joinCondition(*t.Cond))...)
		}
	}
	return keys, conds, endsWithKey
}

// joinInputs returns the sides of a join with the positions that order its rows. Those of the right
// side order the matches of a row, and the rows that only that side has.
func (w *writer) joinInputs(kind JoinKind, left, right *cte) (_, _ *cte) {
	hasMatches := kind != Semi && kind != Anti
	switch {
	case kind == AsOf: // the last of the nearest rows is the match
		w.readOrder(right, direct)
		return w.numbered(left), w.observed(right)
	case hasMatches && left.isOrdered, kind == Right:
		right = w.bounded(right)
	default:
		right = w.unordered(right)
	}
	if right.isOrdered {
		left = w.untied(left)
	}
	if kind == Right || kind == Full {
		left = w.beforePadding(w.bounded(left))
	}
	return w.numbered(left), right
}

// joinedNames returns the names of both sides. One on the right gets a suffix if the left has it.
func joinedNames(left, right columns) []string {
	all, given := slices.Clone(left.names), map[string]bool{}
	for _, name := range right.names {
		for taken := left.has(name); taken; taken = left.has(name) || right.has(name) || given[name] {
			name += "_right"
		}
		all, given[name] = append(all, name), true
	}
	return all
}

// mergeKeys returns the columns of the result, given those of both sides, and the conditions that
// the keys are equal.
func mergeKeys(both []Expr, left, right columns, kind JoinKind, keys []string) (items, on []Expr, err error) {
	width := len(left.names)
	for _, key := range keys {
		i, err := left.find(key)
		if err != nil {
			return nil, nil, err
		}
		j, err := right.find(key)
		if err != nil {
			return nil, nil, err
		}
		l, r := columnAt(i), columnAt(width+j)
		on, both[width+j] = append(on, Call("=", l, r)), Expr{}
		if kind == Right || kind == Full {
			both[i] = Call("COALESCE", l, r).As(key)
		}
	}
	if kind == Semi || kind == Anti {
		return both[:width], on, nil
	}
	return slices.DeleteFunc(both, func(e Expr) bool { return e.write == nil }), on, nil
}

// joinCondition returns c, with a hint if it is a column that may be meant as a key.
func joinCondition(c Expr) Expr {
	if c.form == isColumn {
		c = c.condition(fmt.Sprintf("to join on a column that both sides have, give its name: %q", c.Name))
		c.isBool = true
	}
	return c
}

// checkSides returns an error if the condition has used columns of only one side. The left one has
// the first width columns of the scope.
func (w *writer) checkSides(width int) error {
	const msg = "the condition uses no column of the %s side; they are called %q here"
	switch {
	case w.hasSQL || len(w.used) == 0:
	case slices.Max(w.used) < width:
		return fmt.Errorf(msg, "right", w.scope.names[width:])
	case slices.Min(w.used) >= width:
		return fmt.Errorf(msg, "left", w.scope.names[:width])
	}
	return nil
}
