package wire

import (
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

// token is a secret, and the right of callers who present it.
type token struct {
	text  string
	right Right
}

// tokens are the secrets that a server accepts: fixed ones, and those of a file. The file is read
// for each call. It is small, and its size and time would not show every change.
type tokens struct {
	anybody Right // the right of callers without a secret
	fixed   []token
	keys    *Keys  // the keys of nodes; may be nil
	addr    string // the address of this node, for keys
	path    string // "" if there is no file, or it can be read only once
	log     *slog.Logger
	lines   *rate.Limiter // rate-limits the log lines about wrong secrets
	wrong   atomic.Int64

	mu     sync.Mutex
	file   []token
	failed string // the last logged error of reading the file
}

func newTokens(o Options) (*tokens, error) {
	t := &tokens{keys: o.Keys, addr: o.Address, path: o.TokenFile, log: o.Logger, lines: rate.NewLimiter(rate.Every(authLogInterval), authLogBurst)}
	switch {
	case o.Token != "" || o.TokenFile != "":
	case len(o.Key) > 0 || o.Keys != nil:
		t.anybody = RightWrite
	default:
		t.anybody = RightNode // nodes cannot be told from other callers
	}
	if o.Token != "" {
		t.fixed = append(t.fixed, token{o.Token, RightWrite})
	}
	if len(o.Key) > 0 {
		t.fixed = append(t.fixed, token{nodeSecret(o.Key, o.Address), RightNode})
	}
	if t.path == "" {
		return t, nil
	}
	var err error
	if t.file, err = readTokens(t.path); err != nil {
		return nil, err
	}
	if len(t.file) == 0 {
		return nil, noToken(t.path)
	}
	if info, err := os.Stat(t.path); err == nil && !info.Mode().IsRegular() {
		t.path = "" // a pipe can be read only once
	}
	return t, nil
}

// right returns the right of callers who present a secret. It compares the tokens in constant
// time.
func (t *tokens) right(shown string) Right {
	if shown == "" {
		return t.anybody
	}
	if right := max(t.anybody, rightIn(t.fixed, shown)); right > RightNone {
		return right
	}
	if t.keys != nil {
		var nodes []token
		for _, secret := range t.keys.secretsFor(t.addr) {
			nodes = append(nodes, token{secret, RightNode})
		}
		if right := rightIn(nodes, shown); right > RightNone {
			return right
		}
	}
	return rightIn(t.current(), shown)
}

func rightIn(known []token, shown string) (right Right) {
	sum := sha256.Sum256([]byte(shown))
	for _, k := range known {
		if other := sha256.Sum256([]byte(k.text)); subtle.ConstantTimeCompare(sum[:], other[:]) == 1 {
			right = max(right, k.right)
		}
	}
	return right
}

// The first authLogBurst wrong secrets are logged at once. Then there is one line every
// authLogInterval.
const (
	authLogBurst    = 10
	authLogInterval = 10 * time.Second
)

// refused logs a wrong secret.
func (t *tokens) refused(addr string) {
	all := t.wrong.Add(1)
	if t.lines.Allow() {
		t.log.Warn("wrong token or key", "address", addr, "wrong", all)
	}
}

// current returns the tokens in the file. If it cannot be read, the last ones stay valid.
func (t *tokens) current() []token {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.path == "" {
		return t.file
	}
	file, err := readTokens(t.path)
	switch {
	case err != nil && t.failed != err.Error():
		t.failed = err.Error()
		t.log.Error("the tokens stay as they were", "error", err)
	case err == nil:
		t.failed = ""
		if !slices.Equal(file, t.file) {
			t.file = file
			t.log.Info("tokens read again", "file", t.path, "tokens", len(file))
		}
	}
	return t.file
}

// readTokens reads a file with a token in each line. The word read or write may come before the
// token; without it the token may write. Lines that begin with # are comments.
func readTokens(path string) (all []token, err error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the token: %w", err)
	}
	for i, line := range strings.Split(string(b), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		t := token{line, RightWrite}
		if words := strings.Fields(line); len(words) == 2 {
			switch words[0] {
			case "read":
				t = token{words[1], RightRead}
			case "write":
				t.text = words[1]
			}
		}
		if err := t.check(); err != nil {
			return nil, fmt.Errorf("read the token in %s, line %d: %w", path, i+1, err)
		}
		all = append(all, t)
	}
	return all, nil
}

func (t token) check() error {
	if strings.ContainsFunc(t.text, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return errors.New("it has characters other than letters, digits and signs")
	}
	if len(t.text) < 16 {
		return errors.New("it is shorter than 16 characters")
	}
	return nil
}

// ReadToken returns the first token of a file, for clients.
func ReadToken(path string) (string, error) {
	all, err := readTokens(path)
	if err == nil && len(all) == 0 {
		err = noToken(path)
	}
	if err != nil {
		return "", err
	}
	return all[0].text, nil
}

func noToken(path string) error { return fmt.Errorf("read the token in %s: the file is empty", path) }

// TokenKey returns the first of ClusterKeys, or nil if there is none.
//
// Deprecated: use ClusterKeys.
func TokenKey(o Options) ([]byte, error) {
	k, err := ClusterKeys(o)
	if k == nil {
		return nil, err
	}
	return k.All()[0], nil
}

// derive returns a secret for one purpose, derived from another secret.
func derive(secret []byte, purpose string) []byte {
	b, err := hkdf.Key(sha256.New, secret, nil, "eau2 "+purpose, 32)
	if err != nil {
		panic(err) // cannot happen for 32 bytes
	}
	return b
}

// nodeSecret returns the secret that nodes present to the node at addr. Other nodes do not accept
// it: without TLS, a program that takes over the port of a dead node could read it.
func nodeSecret(key []byte, addr string) string {
	return base64.StdEncoding.EncodeToString(derive(key, "call to "+addr))
}
