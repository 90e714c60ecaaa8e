package wire

import (
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
)

// The errors come from gRPC itself, so that a release with another wording fails here.
func TestMessagesOfGRPCBecomePlain(t *testing.T) {
	const ping = "\x00\x00\x08\x06\x00\x00\x00\x00\x00" + "12345678" // a frame of HTTP/2
	for _, c := range []struct{ name, answer, want string }{
		{"no answer", "", ": it closes connections without a greeting: " +
			"it may be a port for gossip, or want TLS, whose authority this side has to know"},
		{"no settings", ping, ": initial http2 frame from server is not a settings frame: *http2.PingFrame"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := Dial(t.Context(), answering(t, c.answer), ClientOptions{})
			if !errors.Is(err, ErrUnavailable) || !strings.HasSuffix(err.Error(), c.want) || strings.Contains(err.Error(), "desc") {
				t.Errorf("error %v, want one that ends with %q", err, c.want)
			}
		})
	}
}

// answering returns the address of a server that sends only answer, and reads all that comes.
func answering(t *testing.T, answer string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			io.WriteString(conn, answer)
			conn.(*net.TCPConn).CloseWrite()
			io.Copy(io.Discard, conn)
			conn.Close()
		}
	})
	t.Cleanup(func() {
		l.Close()
		running.Wait()
	})
	return l.Addr().String()
}
