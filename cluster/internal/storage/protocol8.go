package storage

import (
	"fmt"
	"maps"
	"slices"
)

// This file has the encodings that release 4e2b92c8 uses in place of tagged fields. They are written
// only for its nodes. The readers must stay for its directories.

// termKey is the key under which the Index of a TermChange is among the epochs of a snapshot.
const termKey = "term %016x %x"

// withTermKeys returns s with changes among its epochs.
func withTermKeys(s *State, changes []TermChange) *State {
	keyed := *s
	keyed.Epochs = maps.Collect(maps.All(s.Epochs))
	for _, c := range changes {
		keyed.Epochs[fmt.Sprintf(termKey, c.From, c.To)] = c.Index
	}
	return &keyed
}

// takeTermKeys removes from epochs what withTermKeys has added, and returns it.
func takeTermKeys(epochs map[string]uint64) (changes []TermChange) {
	for _, key := range slices.Sorted(maps.Keys(epochs)) {
		c := TermChange{Index: epochs[key]}
		if _, err := fmt.Sscanf(key, termKey, &c.From, &c.To); err == nil {
			changes = append(changes, c)
			delete(epochs, key)
		}
	}
	return changes
}
