package access

import "fmt"

// Deniedf returns an ErrDenied that says why.
func Deniedf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDenied, fmt.Sprintf(format, args...))
}
