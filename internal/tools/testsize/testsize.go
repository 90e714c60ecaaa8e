package testsize

import "testing"

// Of returns the size for this run: race under the race detector, short with -short, and else long.
// Call it from a test, when the flags are parsed.
func Of[T any](race, short, long T) T {
	switch {
	case Race:
		return race
	case testing.Short():
		return short
	}
	return long
}
