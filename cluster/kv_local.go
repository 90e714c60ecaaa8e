package cluster

import "context"

// LocalValues are the values and replicas that one node stores, without those of tables. The
// methods ask no other node, and take keys with any Home. They are for package engine/app.
type LocalValues struct{ store *store }

// LocalValues returns the values and replicas on this node.
func (n *Node) LocalValues() LocalValues { return LocalValues{n.store} }

// Get returns a value. If it is not here the error is ErrNoValue.
func (l LocalValues) Get(k Key) ([]byte, error) { return l.store.node.backend.Get(k) }

// Delete removes a value, as soon as this node does not copy it to another. If it is not here the
// error is ErrNoValue.
func (l LocalValues) Delete(ctx context.Context, k Key) error {
	leave, err := l.store.enter(ctx, k)
	if err != nil {
		return err
	}
	defer leave()
	return l.store.deleteHere(k)
}

// Keys returns the keys whose names begin with prefix. If some values cannot be read, it returns
// the other keys and an error.
func (l LocalValues) Keys(prefix string) ([]Key, error) { return l.store.node.backend.Keys(prefix) }
