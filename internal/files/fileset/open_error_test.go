package fileset

import (
	"errors"
	"fmt"
	"io/fs"
	"testing"
)

func TestErrorsCarryTheirPaths(t *testing.T) {
	for want, err := range map[string]error{
		"a.csv": fmt.Errorf("first: %w", Wrap("read", "a.csv", fs.ErrNotExist)),
		"b.csv": OpenError("b.csv", fs.ErrNotExist),
		"d.csv": Named("d.csv", fs.ErrNotExist),
		"":      fmt.Errorf("the value c.csv: %w", fs.ErrNotExist),
	} {
		if got := PathOf(err); got != want || !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%v has the path %q, or has lost its cause", err, got)
		}
	}
}
