package match

import (
	"regexp"
	"sync"
)

// Regexp returns a function that compiles a regular expression on its first call. Use it for
// package variables, so that a process does not compile at its start what it never needs.
func Regexp(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
