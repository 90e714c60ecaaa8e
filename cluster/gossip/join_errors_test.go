package gossip

import (
	"io"
	"net"
	"strings"
	"testing"

	"github.com/hashicorp/memberlist"
)

// The errors come from memberlist itself, so that a release with another wording fails here.
func TestErrorsOfMemberlistAreRecognized(t *testing.T) {
	const key, other = "0123456789abcdef", "fedcba9876543210"
	node := func(key string) func(*testing.T) string {
		return func(t *testing.T) string { return bareList(t, "seed", key).LocalNode().Address() }
	}
	for _, c := range []struct {
		name             string
		key              string
		seed             func(*testing.T) string
		wrongKey, hangUp bool
	}{
		{"another key", key, node(other), true, false},
		{"a key where none is", key, node(""), true, false},
		{"no key where one is", "", node(key), true, false},
		{"closed", "", func(t *testing.T) string { return hangingUp(t, false) }, false, true},
		{"reset", "", func(t *testing.T) string { return hangingUp(t, true) }, false, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			seed := c.seed(t)
			_, err := bareList(t, "joiner", c.key).Join([]string{seed})
			if err == nil {
				t.Fatal("it has joined")
			}
			cause := plain(err)
			if text := cause.Error(); strings.ContainsAny(text, "*\n") || strings.Contains(text, "join") {
				t.Errorf("the cause of %q is %q", err, cause)
			}
			if isKeyError(cause) != c.wrongKey || isHangUp(cause) != c.hangUp {
				t.Errorf("%q: isKeyError is %v, and isHangUp %v", cause, isKeyError(cause), isHangUp(cause))
			}
		})
	}
}

// bareList returns a memberlist on the loopback address, without a Gossip. key may be empty.
func bareList(t *testing.T, name, key string) *memberlist.Memberlist {
	config := memberlist.DefaultLocalConfig()
	config.Name = name
	config.BindAddr, config.BindPort = "127.0.0.1", 0
	config.SecretKey = []byte(key)
	config.LogOutput = io.Discard
	list, err := memberlist.Create(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { list.Shutdown() })
	return list
}

// hangingUp returns the address of a server that closes or resets one connection without an answer.
func hangingUp(t *testing.T, reset bool) string {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		conn, err := l.AcceptTCP()
		if err != nil {
			return
		}
		defer conn.Close()
		if reset {
			conn.Read(make([]byte, 1)) // the request has begun
			conn.SetLinger(0)
			return
		}
		conn.CloseWrite()
		io.Copy(io.Discard, conn)
	}()
	t.Cleanup(func() {
		l.Close()
		<-done
	})
	return l.Addr().String()
}
