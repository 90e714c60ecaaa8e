package sqlstate

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestOfFindsTheFirstCode(t *testing.T) {
	inner := New(DivisionByZero, "inner")
	for _, c := range []struct {
		err  error
		want string
	}{
		{nil, ""},
		{io.EOF, ""},
		{inner, DivisionByZero},
		{fmt.Errorf("outer: %w", inner), DivisionByZero},
		{errors.Join(io.EOF, inner), DivisionByZero},
		{Errorf(SyntaxError, "outer: %w", inner), SyntaxError},
		{Errorf("", "outer: %w", inner), DivisionByZero},
	} {
		if got := Of(c.err); got != c.want {
			t.Errorf("%v has the code %q, want %q", c.err, got, c.want)
		}
	}
}

func TestErrorfKeepsMessageAndCauses(t *testing.T) {
	err := Errorf(SyntaxError, "%w, then %w", io.EOF, io.ErrClosedPipe)
	if err.Error() != "EOF, then "+io.ErrClosedPipe.Error() || !errors.Is(err, io.EOF) || !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("the error is %#v", err)
	}
}
