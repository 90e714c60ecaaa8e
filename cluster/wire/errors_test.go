package wire

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
)

// detailed is a type of errors.
type detailed struct{ place, text string }

func (d *detailed) Error() string  { return d.text }
func (d *detailed) Detail() string { return d.place + ": " + d.text }

func init() {
	cluster.RegisterErrorType("detailed",
		func(d *detailed) []byte { return []byte(d.place + "|" + d.text) },
		func(b []byte) (*detailed, error) {
			place, text, ok := strings.Cut(string(b), "|")
			if !ok {
				return nil, errors.New("no place")
			}
			return &detailed{place, text}, nil
		})
}

func TestErrorsKeepTheirIdentity(t *testing.T) {
	var failing error
	c, _ := start(t, Options{}, ClientOptions{}, func(s *Server) {
		s.HandleCall("fail", func(context.Context, []byte) ([]byte, error) { return nil, failing })
	})
	long := strings.Repeat("ä", 1<<20)
	for _, e := range []struct {
		name  string
		err   error
		is    []error
		isNot []error
	}{
		{"sentinel", errTest, []error{errTest}, []error{ErrUnavailable, context.Canceled}},
		{"wrapped", fmt.Errorf("read table t: %w", errTest), []error{errTest}, nil},
		{"joined", errors.Join(errTest, fs.ErrNotExist), []error{errTest, fs.ErrNotExist}, []error{fs.ErrPermission}},
		{"cancelled", fmt.Errorf("scan: %w", context.Canceled), []error{context.Canceled}, []error{context.DeadlineExceeded}},
		{"out of time", context.DeadlineExceeded, []error{context.DeadlineExceeded}, nil},
		{"unknown", errors.New("something"), nil, []error{errTest, ErrUnavailable}},
		{"a third node", unavailable("third:1", errors.New("refused")), nil, []error{ErrUnavailable}},
		{"long", fmt.Errorf("%s: %w", long, errTest), []error{errTest}, nil},
		{"control characters", fmt.Errorf("a\r\nb\x00c\xff: %w", errTest), []error{errTest}, nil},
	} {
		t.Run(e.name, func(t *testing.T) {
			failing = e.err
			_, err := c.Call(t.Context(), "fail", nil)
			if len(e.err.Error()) < 1<<14 && err.Error() != e.err.Error() || len(err.Error()) > 1<<15 {
				t.Errorf("message %.100q", err)
			}
			for _, is := range e.is {
				if !errors.Is(err, is) {
					t.Errorf("it is not %v", is)
				}
			}
			for _, is := range e.isNot {
				if errors.Is(err, is) {
					t.Errorf("it is %v", is)
				}
			}
		})
	}
	failing = fmt.Errorf("statement: %w", &detailed{"line 1", "what\xff"})
	_, err := c.Call(t.Context(), "fail", nil)
	var d *detailed
	if !errors.As(err, &d) || d.Detail() != "line 1: what\xff" {
		t.Errorf("error %v", err)
	}
}

func TestATimeoutOfDiallingIsNotThatOfTheCaller(t *testing.T) {
	_, dialling := (&net.Dialer{Timeout: -1}).Dial("tcp", "127.0.0.1:0")
	err := unavailable("a:1", dialling)
	if !errors.Is(err, ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v must count as unavailable, and not as a deadline", err)
	}
}
