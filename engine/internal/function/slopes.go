package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// This file says which functions are monotonic.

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

// monotonic has the functions of numbers, and of the numbers of times, whose result only rises or
// only falls with some leading arguments while the others stay the same. Where they have a result
// for two values, they have one for all between.
var monotonic = map[string]int{
	"+": 2, "-": 2, "*": 2, "/": 1, "DIV": 1, "NEG": 1, "SIGN": 1, "FLOOR": 1, "CEIL": 1, "ROUND": 1, "TRUNCATE": 1, "SQRT": 1, "DEGREES": 1, "RADIANS": 1,
	"NATIVE YEAR": 1, "NATIVE UNIX_TIMESTAMP": 1, "NATIVE EPOCH_MS": 1, "NATIVE EPOCH_US": 1, "NATIVE FROM_UNIXTIME": 1,
	"NATIVE TIME_BUCKET": 2, "NATIVE DATE_BIN": 2, // the width is a constant
	Rescale.Name: 1, TimeStart.Name: 1, Units.Name: 1, OfUnits.Name: 1,
}

// MonotonicArgs returns in how many of its first arguments f is monotonic, if they are numbers.
func (f *Func) MonotonicArgs() int {
	if f.IsUser() {
		return 0
	}
	return monotonic[strings.TrimPrefix(f.Name, "STRICT ")]
}
