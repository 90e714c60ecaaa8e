package wire

import (
	"errors"
	"os"
	"testing"
)

// A node renews its certificate, and then all nodes the authority. Connections from before
// continue.
func TestNewConnectionsUseTheFilesAsTheyAreNow(t *testing.T) {
	ours, theirs := newAuthority(t), newAuthority(t)
	ours.sign(t, "node")
	theirs.sign(t, "node")
	config, err := ServerTLS(ours.path("node.pem"), ours.path("node.key"), ours.path("ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	s := serve(t, Options{Listener: listen(t), TLS: config}, nil)
	node := ClientOptions{TLS: NodeTLS(config)}
	stranger := ClientOptions{}
	if stranger.TLS, err = ClientTLS(theirs.path("ca.pem")); err != nil {
		t.Fatal(err)
	}
	dial := func(who string, o ClientOptions, accepts bool) *Conn {
		t.Helper()
		c, err := Dial(t.Context(), s.Addr().String(), o)
		if accepts != (err == nil) || err != nil && !errors.Is(err, ErrUnavailable) {
			t.Fatalf("%s: %v", who, err)
		}
		if c != nil {
			t.Cleanup(func() { c.Close() })
		}
		return c
	}
	old := dial("a node", node, true)
	dial("a stranger", stranger, false)
	for _, name := range []string{"node.pem", "node.key", "ca.pem"} {
		b, err := os.ReadFile(theirs.path(name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(ours.path(name), b, 0o600); err != nil {
			t.Fatal(err)
		}
		if name == "node.pem" { // it does not fit the key, so the old one counts
			dial("a node, while the files change", node, true)
		}
	}
	dial("a node, with the new files", node, true)
	dial("who knows the new authority", stranger, true)
	if err := old.hello(t.Context()); err != nil {
		t.Errorf("a connection from before: %v", err)
	}
}
