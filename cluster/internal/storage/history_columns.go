package storage

import (
	"maps"
	"slices"
)

// DroppedColumns returns the sorted names of the columns that a kept version of t has, and present
// lacks. present is the schema of t, or the one that a transaction has given it. t may be nil.
func (t *TableState) DroppedColumns(present *Schema) (_ []string, err error) {
	if t == nil || t.History == nil {
		return nil, nil
	}
	dropped := map[int]string{}
	noteDropped(dropped, t.Schema, present)
	state := t
	for _, d := range t.History.earlier.All() {
		successor := state.Schema
		if state, err = d.undo(state); err != nil {
			return nil, err
		}
		noteDropped(dropped, state.Schema, successor)
	}
	for _, c := range present.Columns { // a RESTORE may have brought it back
		delete(dropped, c.ID)
	}
	return slices.Compact(slices.Sorted(maps.Values(dropped))), nil
}

// noteDropped adds the names of the columns that a commit has dropped, by their ids. A change of
// the type drops none, although the column gets a new id.
func noteDropped(dropped map[int]string, before, after *Schema) {
	if slices.EqualFunc(before.Columns, after.Columns, func(a, b Column) bool { return a.ID == b.ID }) {
		return
	}
	gone, added := map[int]string{}, map[string]bool{}
	for _, c := range before.Columns {
		gone[c.ID] = c.Name
	}
	for _, c := range after.Columns {
		_, existed := gone[c.ID]
		added[c.Name] = !existed
		delete(gone, c.ID)
	}
	maps.DeleteFunc(gone, func(_ int, name string) bool { return added[name] })
	maps.Copy(dropped, gone)
}
