package sql

import "errors"

// Causes of errors on which the binder decides something. Users see other messages.
var (
	errStringCondition = errors.New("a STRING as a condition")
	errUnknownColumn   = errors.New("unknown column")
	errUnknownFunction = errors.New("unknown function")
	errNoFrom          = errors.New("no FROM")
	errUsesItself      = Named(errors.New("a view or macro uses itself"))
	errMacroCall       = Named(errors.New("wrong call of a macro"))
)

// Named marks an error whose message begins with the view or macro that is wrong. The views and
// macros that use this one do not add their names.
func Named(err error) error { return namedError{err} }

type namedError struct{ error }

func (e namedError) Unwrap() error { return e.error }

// because sets the causes of e, and returns it.
func (e *Error) because(causes ...error) *Error {
	e.Err = errors.Join(causes...)
	return e
}

// nestedError is the cause of an error in the text of a view, a macro or a default.
type nestedError struct{ error }

func (e nestedError) Unwrap() error { return e.error }

// isNested reports whether e comes from another text than that of its statement.
func (e *Error) isNested() bool { return errors.As(e.Err, new(nestedError)) }

// Reason returns the message of e, without the name of the view, macro or default in which it is.
func (e *Error) Reason() string {
	nested, ok := errors.AsType[nestedError](e.Err)
	if !ok {
		return e.Msg
	}
	if inner, ok := errors.AsType[*Error](nested.error); ok {
		return inner.Msg
	}
	return nested.Error()
}
