package server

import "errors"

var classStates = [...]string{Invalid: "42000", Canceled: "57014", Timeout: "57014", Exhausted: "53200", Denied: "42501", Unavailable: "57P03",
	Corrupt: "XX001", NotFound: "42P01", Exists: "42P07", Conflict: "40001", Constraint: "23505", Unknown: "40003"}

// SQLState returns PostgreSQL's code for an error. Any error in the chain may have its own, from a
// method SQLState() string.
func SQLState(err error) string {
	for e := err; e != nil; e = errors.Unwrap(e) {
		if c, ok := e.(interface{ SQLState() string }); ok && c.SQLState() != "" {
			return c.SQLState()
		}
	}
	return classStates[ClassOf(err)]
}
