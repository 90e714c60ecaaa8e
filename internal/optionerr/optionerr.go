package optionerr

// Option is the name of an option, as the cause of an error. errors.As finds it, and errors.Is
// compares it.
type Option string

// Error returns a message that is not meant for users, because With keeps that of the error.
func (o Option) Error() string { return "option " + string(o) }

// With returns err with the same message, and the option as a further cause. nil stays nil.
func With(err error, name Option) error {
	if err == nil {
		return nil
	}
	return &with{err, name}
}

type with struct {
	error
	name Option
}

// Unwrap returns err and the option.
func (w *with) Unwrap() []error { return []error{w.error, w.name} }
