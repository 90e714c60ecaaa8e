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
)

// Join joins s with o. keys are names of columns on both sides, which appear only once.
func (s *Step) Join(method string, kind JoinKind, o *Step, keys []string, conds []Expr) *Step {
	return s.then(method, func(w *writer, left *cte) {
		right, width := w.input(o), len(left.names)
		w.scope = columnsCalled(joinedNames(left.columns, right.columns))
		items, on, err := mergeKeys(w.scope.all(), left.columns, right.columns, kind, keys)
		for _, c := range conds {
			on = append(on, joinCondition(c))
		}
		if err == nil && len(on) == 0 {
			err = errors.New("no column and no condition to join on; CrossJoin joins each row with each row")
		}
		if err != nil {
			w.fail(err)
			return
		}
		if len(keys) == 0 && min(width, len(right.names)) > 0 { // a star keeps the text of a long chain short
			w.print("SELECT * FROM ", left)
			w.columns = columnsCalled(namesOf(items))
		} else {
			w.project(items, left)
		}
		w.used = nil
		w.print(" "+string(kind)+" JOIN ", right, " AS `right`"+idList(w.scope.ids[width:]), " ON ", logic("AND", on))
		if err := w.checkSides(width); err != nil {
			w.describe() // an error of the binder says more
			w.fail(err)
		}
	})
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
