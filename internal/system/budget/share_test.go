package budget

import (
	"errors"
	"testing"
)

// freeBytes is a Budget.
type freeBytes int64

func (f *freeBytes) Grow(n int64, what string) error {
	if freeBytes(n) > *f {
		return errors.New(what)
	}
	*f -= freeBytes(n)
	return nil
}

func (f *freeBytes) Shrink(n int64) { *f += freeBytes(n) }

func TestARefusalTakesNothing(t *testing.T) {
	for _, c := range []struct{ budget, share int64 }{{100, 50}, {50, 100}} {
		free := freeBytes(c.budget)
		s := NewShare(&free, c.share, "a test")
		for range 2 {
			if s.Grow(30) != nil || s.Grow(30) == nil || s.Grow(20) != nil || s.Grow(1) == nil {
				t.Errorf("%+v does not give exactly 50 bytes", c)
			}
			s.Release()
			if int64(free) != c.budget {
				t.Errorf("%+v has %d bytes after Release", c, free)
			}
		}
	}
}
