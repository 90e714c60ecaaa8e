package sql

import "errors"

// Causes of errors on which the binder decides something. Users see other messages.
var (
	errStringCondition = errors.New("a STRING as a condition")
	errUnknownColumn   = errors.New("unknown column")
	errUnknownFunction = errors.New("unknown function")
	errNoFrom          = errors.New("no FROM")
	errTooLarge        = errors.New("the plan is too large")
	errUsesItself      = Named(errors.New("a view or macro uses itself"))
	errMacroCall       = Named(errors.New("wrong call of a macro"))
)

// Named marks an error whose message begins with the view or macro that is wrong. The views and
// macros that use this one do not add their names.
func Named(err error) error { return namedError{err} }

type namedError struct{ error }

func (e namedError) Unwrap() error { return e.error }
