package wire

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// replace replaces a file of tokens by another.
func replace(t *testing.T, path, text string) {
	t.Helper()
	err := os.WriteFile(path+".new", []byte(text), 0o600)
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// logText is a log that can be read while it is written.
type logText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logText) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logText) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// rights starts a server with a handler that returns the right of its caller. It returns a function
// that calls the handler.
func rights(t *testing.T, o Options) func(ClientOptions) (string, error) {
	o.Listener, o.Nodes = listen(t), []string{"node."}
	o.Address = o.Listener.Addr().String()
	right := func(ctx context.Context, _ []byte) ([]byte, error) { return fmt.Append(nil, CallerOf(ctx).Right), nil }
	s := serve(t, o, func(s *Server) {
		s.HandleCall("right", right)
		s.HandleCall("node.right", right)
	})
	return func(o ClientOptions) (string, error) {
		t.Helper()
		c, err := newConn(s.Addr().String(), o)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		b, err := c.Call(t.Context(), "right", nil)
		if _, asNode := c.Call(t.Context(), "node.right", nil); (asNode == nil) != (string(b) == fmt.Sprint(RightNode)) || asNode != nil && !errors.Is(asNode, ErrDenied) {
			t.Errorf("right %q, as a node %v", b, asNode)
		}
		return string(b), err
	}
}

// Nodes show a secret derived from the key, and never a token.
func TestRightsOfCallers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	replace(t, file, "read only-for-the-report\nwrite for-the-nightly-load\n")
	key, other := []byte("0123456789abcdef"), []byte("fedcba9876543210")
	derived, err := TokenKey(Options{TokenFile: file})
	if err != nil || len(derived) != 32 {
		t.Fatal(derived, err)
	}
	for _, c := range []struct {
		name   string
		server Options
		client ClientOptions
		right  Right
	}{
		{"nothing is asked for", Options{}, ClientOptions{}, RightNode},
		{"nothing is asked for, and a token shown", Options{}, ClientOptions{Token: testToken}, RightNode},
		{"a key alone", Options{Key: key}, ClientOptions{}, RightWrite},
		{"the key", Options{Key: key}, ClientOptions{Key: key}, RightNode},
		{"the key as a token", Options{Key: key, Token: testToken}, ClientOptions{Token: string(key)}, RightNone},
		{"another key", Options{Key: key, Token: testToken}, ClientOptions{Key: other}, RightNone},
		{"a token and no key", Options{Token: testToken}, ClientOptions{Token: testToken}, RightWrite},
		{"a token", Options{Token: testToken, Key: key}, ClientOptions{Token: testToken}, RightWrite},
		{"no token", Options{Token: testToken, Key: key}, ClientOptions{}, RightNone},
		{"a token to read", Options{TokenFile: file, Key: key}, ClientOptions{Token: "only-for-the-report"}, RightRead},
		{"a token to write", Options{TokenFile: file, Key: key}, ClientOptions{Token: "for-the-nightly-load"}, RightWrite},
		{"a token beside the file", Options{TokenFile: file, Token: testToken}, ClientOptions{Token: testToken}, RightWrite},
		{"the key that the token makes", Options{TokenFile: file, Key: derived}, ClientOptions{Key: derived}, RightNode},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			right, err := rights(t, c.server)(c.client)
			if c.right == RightNone {
				if !errors.Is(err, ErrDenied) {
					t.Errorf("right %s, %v", right, err)
				}
			} else if err != nil || right != fmt.Sprint(c.right) {
				t.Errorf("right %s, %v, want %v", right, err, c.right)
			}
		})
	}
	if key, err := TokenKey(Options{}); key != nil || err != nil {
		t.Errorf("a key of no token: %v, %v", key, err)
	}
	if nodeSecret(key, "a:1") == nodeSecret(key, "b:1") {
		t.Error("what one node is shown is good at another")
	}
}

func TestTokensFollowTheirFile(t *testing.T) {
	const old, new = "the-token-of-monday", "the-token-of-tuesday"
	file := filepath.Join(t.TempDir(), "tokens")
	replace(t, file, old)
	var log logText
	ask := rights(t, Options{TokenFile: file, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	check := func(when, token string, want string) {
		t.Helper()
		if right, err := ask(ClientOptions{Token: token}); right != want || want == "" && !errors.Is(err, ErrDenied) {
			t.Errorf("%s, %s has right %q, %v", when, token, right, err)
		}
	}
	check("at first", old, "2")
	check("at first", new, "")
	replace(t, file, "read "+old+"\n"+new)
	check("with both", old, "1")
	check("with both", new, "2")
	replace(t, file, new+"\nshort")
	check("when the file is wrong", old, "1")
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	check("without a file", old, "1")
	replace(t, file, new)
	check("in the end", old, "")
	check("in the end", new, "2")
	// The file may have the same size and time as the one that it replaces.
	info, err := os.Stat(file)
	if err == nil {
		err = errors.Join(os.WriteFile(file, []byte(strings.ToUpper(new)), 0o600), os.Chtimes(file, info.ModTime(), info.ModTime()))
	}
	if err != nil {
		t.Fatal(err)
	}
	check("when a copy is as old", new, "")
	replace(t, file, "read\t"+old+"\r\n")
	check("after a tab", old, "1")
	replace(t, file, "# nobody")
	check("when all are revoked", old, "")
	if text := log.String(); strings.Contains(text, "token-of") || strings.Count(text, "level=ERROR") != 2 {
		t.Errorf("the log:\n%s", text)
	}
}

// The first wrong tokens are logged one by one, and later ones are not. Callers with the right
// token are not delayed.
func TestWrongTokensAreLoggedAndHoldNobodyUp(t *testing.T) {
	var log logText
	ask := rights(t, Options{Token: testToken, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	var guessing sync.WaitGroup
	for range 20 {
		guessing.Go(func() {
			if _, err := ask(ClientOptions{Token: "a-guess-of-a-stranger"}); !errors.Is(err, ErrDenied) || !strings.Contains(err.Error(), "wrong token") {
				t.Error(err)
			}
		})
	}
	if right, err := ask(ClientOptions{Token: testToken}); err != nil || right != fmt.Sprint(RightWrite) {
		t.Error(right, err)
	}
	guessing.Wait()
	text := log.String()
	if n := strings.Count(text, "address=127.0.0.1:"); n < authLogBurst || n > authLogBurst+10 || strings.Contains(text, "guess") {
		t.Errorf("%d lines:\n%s", n, text)
	}
}
