package errno

import (
	"net"
	"os"
	"syscall"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestErrorsOfTheSystemHaveTheirNames(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, inUse := net.Listen("tcp", l.Addr().String())
	l.Close()
	_, refused := net.Dial("tcp", l.Addr().String())

	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	r.Close()
	_, closed := w.WriteString("nobody reads this")

	_, pattern := os.Stat("*.csv")

	all := map[error]error{
		syscall.EADDRINUSE: inUse, syscall.ECONNREFUSED: refused, syscall.EPIPE: closed, os.ErrNotExist: pattern,
	}
	for name, err := range all {
		if !Is(err, name) || Is(err, syscall.ENOSPC) {
			t.Errorf("%#v should be %v and nothing else", err, name)
		}
	}
}
