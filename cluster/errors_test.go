package cluster

import (
	"errors"
	"fmt"
	"testing"
	"unicode/utf8"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

func TestErrorSaysWhatWasTriedOnWhat(t *testing.T) {
	cause := errors.New("broken")
	cases := []struct {
		err  error
		want string
	}{
		{&Error{Op: "open", Chunk: -1, File: "/d", Err: cause}, "open /d: broken"},
		{&Error{Op: "read", Table: "t", Chunk: 3, Column: "c", File: "/d/f", Err: cause}, "read table t, chunk 3, column c, /d/f: broken"},
		{&Error{Op: "put", Chunk: -1, Key: Key{Name: "k", Home: "n"}, Err: cause}, "put key k@n: broken"},
		{storage.InFile("/f", cause), "/f: broken"},
		{storage.InFile("/outer", storage.InFile("/f", cause)), "/f: broken"},
		{failTable("load", "t", storage.InFile("/f", cause)), "load table t, /f: broken"},
		{failTable("load", "t", &Error{Op: "check", Chunk: 2, Err: cause}), "load table t, chunk 2: broken"},
		{failKey("get", Key{Name: "k"}, failTable("open", "t", cause)), "get table t, key k: broken"},
	}
	for _, c := range cases {
		if got := c.err.Error(); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
		if !errors.Is(c.err, cause) {
			t.Errorf("%v hides its cause", c.err)
		}
	}
	if failTable("load", "t", nil) != nil || storage.InFile("/f", nil) != nil || storage.WithCleanup(nil, nil) != nil {
		t.Error("no cause became an error")
	}
	if err := storage.WithCleanup(cause, nil, cause); err == cause || !errors.Is(err, cause) {
		t.Errorf("two errors became %v", err)
	}
}

// typed is a type of errors.
type typed struct{ text string }

func (e *typed) Error() string { return e.text }

func init() {
	RegisterErrorType("typed",
		func(e *typed) []byte { return []byte(e.text) },
		func(b []byte) (*typed, error) {
			if !utf8.Valid(b) {
				return nil, errors.New("not a text")
			}
			return &typed{string(b)}, nil
		})
}

func TestRegisteringANameTwicePanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("it does not")
		}
	}()
	RegisterError("no table", errors.New("another"))
}

func FuzzDecodeError(f *testing.F) {
	f.Add(EncodeError(fmt.Errorf("%w: %w", ErrNoTable, &typed{"a"})))
	f.Add([]byte(`{"as":{"typed":"gICA"},"is":["unknown"]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		err := DecodeError(b)
		again := DecodeError(EncodeError(err))
		if err.Error() == "" {
			return
		}
		if len(err.Error()) < maxMessage && again.Error() != err.Error() {
			t.Errorf("%q becomes %q", err, again)
		}
		if errors.Is(err, ErrNoTable) != errors.Is(again, ErrNoTable) {
			t.Error("the identity is lost")
		}
	})
}
