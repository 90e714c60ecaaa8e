//go:build !race

package wire

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

func socketPair(t *testing.T) (a, b socket) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	open := func(conn net.Conn, err error) socket {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return newSocket(conn).(socket)
	}
	return open(net.Dial("tcp", l.Addr().String())), open(l.Accept())
}

func TestSocketsCarryAllBytesWithBothKindsOfCalls(t *testing.T) {
	want := make([]byte, 16*maxRawBytes+1)
	rand.Read(want)
	for raw := false; !raw; {
		raw = traffic.raw.Load()
		a, b := socketPair(t)
		written := make(chan error)
		go func() {
			_, err := a.Write(want)
			written <- errors.Join(err, a.Close())
		}()
		got, err := io.ReadAll(b)
		if err := errors.Join(err, <-written); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%d bytes of %d: %v", len(got), len(want), err)
		}
	}
}

func TestSocketsFailAsTCPConnectionsDo(t *testing.T) {
	a, b := socketPair(t)
	expect := func(call func([]byte) (int, error), op string, want error) {
		t.Helper()
		var failure *net.OpError
		if n, err := call(make([]byte, 1)); n != 0 || !errors.Is(err, want) || !errors.As(err, &failure) || failure.Op != op {
			t.Errorf("%s: %d bytes and %v, want %v", op, n, err, want)
		}
	}
	a.SetReadDeadline(time.Now().Add(time.Millisecond))
	expect(a.Read, "read", os.ErrDeadlineExceeded)
	a.SetLinger(0)
	a.Close()
	expect(a.Write, "write", net.ErrClosed)
	expect(b.Read, "read", syscall.ECONNRESET)
	expect(b.Write, "write", syscall.EPIPE)
}
