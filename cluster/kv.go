package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Store is a key-value store. A value never changes: to put another one under the same key,
// delete the old one first. The store also contains the values of tables. Their names begin with
// table/, and only Create writes them.
type Store interface {
	// Put stores a value. When it returns nil the value is durable. Putting the same bytes again
	// does nothing. For other bytes the error is ErrValueExists.
	Put(ctx context.Context, key Key, value []byte) error
	// Get returns a copy of a value. If there is none the error is ErrNoValue.
	Get(ctx context.Context, key Key) ([]byte, error)
	// GetAndWait is like Get, but waits until there is a value, ctx ends, or the node is closed.
	GetAndWait(ctx context.Context, key Key) ([]byte, error)
	// Delete removes a value. If there is none the error is ErrNoValue.
	Delete(ctx context.Context, key Key) error
	// List returns the keys of all values on live nodes whose names begin with prefix, sorted by
	// name and home. It leaves out the values of tables.
	List(ctx context.Context, prefix string) ([]Key, error)
}

// store is the Store of a node.
type store struct {
	node *Node

	mu      sync.Mutex
	busy    map[Key]chan struct{} // keys that are being put or deleted; closed at the end
	waiters map[Key]*waiter
	recent  map[Key]bool // keys of this home that were put since the node was opened
	closed  chan struct{}
}

// waiter wakes all who wait for a key.
type waiter struct {
	put     chan struct{} // closed when the key is put
	waiting int
}

func newStore(n *Node) *store {
	return &store{
		node: n, busy: map[Key]chan struct{}{}, waiters: map[Key]*waiter{}, recent: map[Key]bool{},
		closed: make(chan struct{}),
	}
}

func (s *store) close() { close(s.closed) }

// key returns k with its home, or an error if k cannot be a key.
func (s *store) key(ctx context.Context, k Key) (Key, error) {
	if err := ctx.Err(); err != nil {
		return k, err
	}
	select {
	case <-s.closed:
		return k, ErrClosed
	default:
	}
	if k.Home == "" {
		k.Home = s.node.id
	}
	if k.Home != s.node.id && s.node.net == nil {
		return k, fmt.Errorf("%w: %s", ErrNoNode, k.Home)
	}
	return k, storage.CheckName(k.Name)
}

func (s *store) Put(ctx context.Context, key Key, value []byte) error {
	return failKey("put", key, s.change(ctx, key, func(k Key) error {
		if k.Home != s.node.id {
			return s.putAt(ctx, k.Home, kindPut, k, value)
		}
		if err := s.putHere(k, value); err != nil {
			return err
		}
		s.wake(func(w Key) bool { return w == k }) // the value can be read, even if copying fails
		return s.replicate(ctx, k, value)
	}))
}

func (s *store) Delete(ctx context.Context, key Key) error {
	return failKey("delete", key, s.change(ctx, key, func(k Key) error {
		if k.Home != s.node.id {
			_, err := s.node.net.Call(ctx, k.Home, kindDelete, storage.AppendKey(nil, k))
			return err
		}
		if err := s.deleteHere(k); err != nil {
			return err
		}
		return s.deleteReplicas(ctx, k)
	}))
}

var errEarlierValue = fmt.Errorf("%w, from an earlier run: delete it, or use Key.ForRun", ErrValueExists)

// putHere stores a value whose home is this node.
func (s *store) putHere(k Key, value []byte) error {
	err := s.node.backend.Put(k, value)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.recent[k] = true
	} else if errors.Is(err, ErrValueExists) && !s.recent[k] {
		return errEarlierValue
	}
	return err
}

// deleteHere removes a value or a replica from this node.
func (s *store) deleteHere(k Key) error {
	s.mu.Lock()
	delete(s.recent, k)
	s.mu.Unlock()
	return s.node.backend.Delete(k)
}

// change calls f to put or delete a value. Meanwhile nobody else can change that key.
func (s *store) change(ctx context.Context, key Key, f func(Key) error) error {
	k, err := s.key(ctx, key)
	if err != nil {
		return err
	}
	if strings.HasPrefix(k.Name, storage.TablePrefix) {
		return fmt.Errorf("keys that begin with %s are those of tables", storage.TablePrefix)
	}
	leave, err := s.enter(ctx, k)
	if err != nil {
		return err
	}
	defer leave()
	return f(k)
}

// enter waits until nobody changes the key, and reserves it until leave is called.
func (s *store) enter(ctx context.Context, k Key) (leave func(), err error) {
	for {
		s.mu.Lock()
		other := s.busy[k]
		if other == nil {
			done := make(chan struct{})
			s.busy[k] = done
			s.mu.Unlock()
			return func() {
				s.mu.Lock()
				defer s.mu.Unlock()
				delete(s.busy, k)
				close(done)
			}, nil
		}
		s.mu.Unlock()
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (s *store) Get(ctx context.Context, key Key) ([]byte, error) {
	k, err := s.key(ctx, key)
	if err != nil {
		return nil, failKey("get", key, err)
	}
	v, err := s.find(ctx, k)
	return v, failKey("get", key, err)
}

// find returns a value from this node or another.
func (s *store) find(ctx context.Context, k Key) ([]byte, error) {
	if k.Home != s.node.id {
		return s.getRemote(ctx, k)
	}
	return s.get(ctx, k)
}

func (s *store) get(ctx context.Context, k Key) ([]byte, error) {
	id, p, ok := storage.ParseValueID(k.Name)
	if !ok {
		v, err := s.node.backend.Get(k)
		if errors.Is(err, ErrCorrupt) && k.Home == s.node.id && s.node.net != nil {
			return s.readRepair(ctx, k, err)
		}
		return v, err
	}
	t, name, err := s.node.findID(id)
	if errors.Is(err, ErrNoTable) {
		return nil, ErrNoValue
	}
	if err != nil {
		return nil, err
	}
	defer t.release()
	c, err := t.loadLocal()
	if err != nil {
		return nil, failTable("open", name, err)
	}
	b, err := c.values.Raw(p)
	return b, errors.Join(err, c.release())
}

// getLocal returns a value that is on this node, whatever its home is.
func (s *store) getLocal(ctx context.Context, name string) ([]byte, error) {
	return s.get(ctx, Key{Name: name, Home: s.node.id})
}

func (s *store) GetAndWait(ctx context.Context, key Key) ([]byte, error) {
	v, err := s.getAndWait(ctx, key)
	return v, failKey("get", key, err)
}

func (s *store) getAndWait(ctx context.Context, key Key) ([]byte, error) {
	k, err := s.key(ctx, key)
	if err != nil {
		return nil, err
	}
	if k.Home != s.node.id {
		return s.waitRemote(ctx, k)
	}
	for {
		put := s.await(k) // waiting begins before the search, so that no Put is missed
		v, err := s.get(ctx, k)
		if !errors.Is(err, ErrNoValue) {
			s.leave(k, put)
			return v, err
		}
		err = s.wait(ctx, put)
		s.leave(k, put)
		if err != nil {
			return nil, err
		}
	}
}

func (s *store) wait(ctx context.Context, put <-chan struct{}) error {
	var again <-chan time.Time
	if s.node.reader != nil { // nobody tells this process what another one puts
		again = time.After(pollInterval)
	}
	select {
	case <-put:
		return nil
	case <-again:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-s.closed:
		return ErrClosed
	}
}

// await returns a channel that is closed when the key is put.
func (s *store) await(k Key) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.waiters[k]
	if w == nil {
		w = &waiter{put: make(chan struct{})}
		s.waiters[k] = w
	}
	w.waiting++
	return w.put
}

func (s *store) leave(k Key, put <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.waiters[k]
	if w == nil || w.put != put { // the waiter was woken
		return
	}
	if w.waiting--; w.waiting == 0 {
		delete(s.waiters, k)
	}
}

// wake wakes those who wait for keys for which match returns true.
func (s *store) wake(match func(Key) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, w := range s.waiters {
		if match(k) {
			close(w.put)
			delete(s.waiters, k)
		}
	}
}

// wakeTable wakes those who wait for a value of a table.
func (s *store) wakeTable(id string) {
	prefix := storage.TablePrefix + id + "/"
	s.wake(func(k Key) bool { return strings.HasPrefix(k.Name, prefix) })
}

// failKey is storage.Wrap for an operation on a value.
func failKey(op string, k Key, cause error) error {
	return storage.Wrap(Error{Op: op, Chunk: -1, Key: k}, cause)
}
