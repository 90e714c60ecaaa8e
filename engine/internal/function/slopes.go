package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// This file has the values of Func.Slopes.

// always returns the Slopes of a function whose slopes are the same in all calls.
func always(slopes ...int) func(*Overload, []Known) []int {
	return func(*Overload, []Known) []int { return slopes }
}

// slopesOfDateDiff is for DATEDIFF(a, b) and DATEDIFF(unit, a, b), which subtracts the other way.
func slopesOfDateDiff(_ *Overload, args []Known) []int {
	if len(args) == 2 {
		return []int{1, -1}
	}
	return []int{0, -1, 1}
}

// slopesOfWholeUnits is for f(unit, a, b), which counts the whole units from a to b.
func slopesOfWholeUnits(_ *Overload, args []Known) []int {
	if isSteady(args[0].Text) {
		return []int{0, -1, 1}
	}
	return nil
}

// slopesOfMove is for f(time, n, unit).
func slopesOfMove(_ *Overload, args []Known) []int {
	if len(args) == 3 && (isSteady(args[2].Text) || args[0].Kind == column.Date) {
		return []int{1, 0, 0}
	}
	return nil
}

// slopesOfEpoch is for a function that turns a time into a number, and may also do the reverse.
func slopesOfEpoch(o *Overload, args []Known) []int {
	if len(args) == 1 && o.arg(0) == column.String {
		return []int{1}
	}
	return nil
}

// isSteady reports whether a unit always has the same length. A month has not: a month after noon
// on January 30 is later than a month after the morning of January 31.
func isSteady(unit string) bool {
	steady := []string{"MICROSECOND", "MILLISECOND", "SECOND", "MINUTE", "HOUR", "DAY", "WEEK"}
	return slices.Contains(steady, strings.TrimSuffix(strings.ToUpper(unit), "S"))
}
