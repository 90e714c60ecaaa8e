package sqlstate

import (
	"errors"
	"fmt"
	"strings"
)

// Error is an error that may have a code. SQLState returns "" if it leaves that to its causes.
type Error interface {
	error
	SQLState() string
}

// New is errors.New with a code.
func New(code, message string) error { return &coded{code: code, message: message} }

// Errorf is fmt.Errorf with a code.
func Errorf(code, format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	return &coded{code: code, message: err.Error(), cause: err}
}

type coded struct {
	code    string
	message string
	cause   error
}

func (e *coded) Error() string    { return e.message }
func (e *coded) Unwrap() error    { return e.cause }
func (e *coded) SQLState() string { return e.code }

// Of returns the first code in the tree of err, or "" if there is none.
func Of(err error) string {
	if err == nil {
		return ""
	}
	if e, ok := err.(Error); ok {
		if code := e.SQLState(); code != "" {
			return code
		}
	}
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return Of(errors.Unwrap(err))
	}
	for _, cause := range joined.Unwrap() {
		if code := Of(cause); code != "" {
			return code
		}
	}
	return ""
}

// IsAboutValue reports whether err is of the classes for a second row, a bad value or ERROR().
func IsAboutValue(err error) bool {
	code := Of(err)
	return strings.HasPrefix(code, "21") || strings.HasPrefix(code, "22") || strings.HasPrefix(code, "P0")
}
