package errno

import (
	"errors"
	"slices"
)

// equivalents returns the errors that this system returns in place of target.
var equivalents = func(target error) []error { return nil }

// Is is errors.Is, and also matches what this system returns in place of target.
func Is(err, target error) bool {
	return errors.Is(err, target) || slices.ContainsFunc(equivalents(target), func(e error) bool { return errors.Is(err, e) })
}
