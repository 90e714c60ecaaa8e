package storage

import (
	"fmt"
	"maps"
	"slices"
)

// termKey is the key under which the Index of a TermChange is among the epochs of a snapshot.
// Release 0.10 stored that in place of tagTerms, and 0.11 sends both.
const termKey = "term %016x %x"

// takeTermKeys removes the changes of terms from epochs, and returns them.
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
