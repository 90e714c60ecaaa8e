package access

import "fmt"

// Deniedf returns an ErrDenied with a message of its own, whose first words clients may look at.
func Deniedf(format string, args ...any) error { return denial(fmt.Sprintf(format, args...)) }

type denial string

func (d denial) Error() string { return string(d) }
func (denial) Unwrap() error   { return ErrDenied }
