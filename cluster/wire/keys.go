package wire

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
)

// Keys are the secrets of a cluster without a key of its own. They are derived from the tokens
// that may write. Nodes present the first and accept all, so that the first token can be replaced
// while they run: all nodes learn a new one before any of them presents it.
type Keys struct {
	path string // the file of the tokens; "" if they cannot change

	mu      sync.Mutex
	all     [][]byte
	secrets map[string][]string // keyed by the called node's address; each is in the order of all
}

// ClusterKeys returns the keys for a cluster without a key of its own, or nil if there is no token
// that may write. So everybody who knows such a token can act as a node.
func ClusterKeys(o Options) (*Keys, error) {
	k := &Keys{}
	all := []token{{o.Token, RightWrite}}
	if o.Token == "" && o.TokenFile != "" {
		t, err := newTokens(o)
		if err != nil {
			return nil, err
		}
		k.path, all = t.path, t.file
	}
	if k.all = keysOf(all); len(k.all) == 0 {
		return nil, nil
	}
	return k, nil
}

func keysOf(tokens []token) (keys [][]byte) {
	for _, t := range tokens {
		if t.text != "" && t.right == RightWrite {
			keys = append(keys, derive([]byte(t.text), "cluster"))
		}
	}
	return keys
}

// All returns the keys. The first is the one to present.
func (k *Keys) All() [][]byte {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.all
}

// Renew reads the tokens again, and reports whether the keys have changed. The first key stays the
// first while its token is there. Keys of removed tokens are still accepted, until the process
// ends: other nodes may present them for a while.
func (k *Keys) Renew() (changed bool, err error) {
	if k.path == "" {
		return false, nil
	}
	tokens, err := readTokens(k.path)
	if err != nil {
		return false, err
	}
	keys := keysOf(tokens)
	if len(keys) == 0 {
		return false, fmt.Errorf("read the token in %s: none of them may write", k.path)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	has := func(key []byte) bool {
		return slices.ContainsFunc(keys, func(other []byte) bool { return bytes.Equal(key, other) })
	}
	if has(k.all[0]) {
		keys = slices.Insert(slices.DeleteFunc(keys, func(key []byte) bool { return bytes.Equal(key, k.all[0]) }), 0, k.all[0])
	}
	for _, key := range k.all {
		if !has(key) {
			keys = append(keys, key)
		}
	}
	if slices.EqualFunc(keys, k.all, bytes.Equal) {
		return false, nil
	}
	k.all, k.secrets = keys, nil
	return true, nil
}

// secretsFor returns the secrets that nodes may present to the node at addr. The first is that of
// the first key.
func (k *Keys) secretsFor(addr string) []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.secrets == nil {
		k.secrets = map[string][]string{}
	}
	if k.secrets[addr] == nil {
		for _, key := range k.all {
			k.secrets[addr] = append(k.secrets[addr], nodeSecret(key, addr))
		}
	}
	return k.secrets[addr]
}
