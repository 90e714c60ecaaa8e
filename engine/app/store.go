package app

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
)

// Store holds values under keys, for all nodes of an Application. A key is written once: its value
// never changes until it is deleted. The values stay after the run, for as long as the cluster or
// the directories of its nodes exist. Each value is stored on its home node, and on as many other
// nodes as a chunk of a table. Any number of goroutines may use a Store; see Put, Get and
// GetAndWait.
type Store struct {
	run     *run
	earlier *tableIndex
}

// Key names a value. It consists of a name, and of the id of the node that is its home, as returned
// by Node.Key and Node.KeyAt. If Home is empty, a hash of the name chooses the node. Names that
// begin with table/ are reserved for tables.
type Key = cluster.Key

// Errors of a Store.
var (
	ErrNoValue     = cluster.ErrNoValue     // the key has no value
	ErrValueExists = cluster.ErrValueExists // the key has another value
)

func newStore(r *run) *Store { return &Store{run: r, earlier: new(tableIndex)} }

func (s *Store) values() cluster.Store { return s.run.node.Store() }

// Put stores a value. When it returns nil, the value is on disk on nodes that have a directory. To
// put an equal value again is not an error; for any other value Put returns ErrValueExists.
//
// v may be any Go value, which is copied as the value of a fold is. It may also be a
// *engine.DataFrame of Node.Engine: Put runs it, and spreads its rows over the nodes as a table.
func Put[T any](ctx context.Context, s *Store, k Key, v T) error {
	if d, ok := any(v).(*engine.DataFrame); ok {
		return s.putFrame(ctx, k, d)
	}
	b, err := encodeValue(v)
	if err != nil {
		return fmt.Errorf("put key %s: %w", k, err)
	}
	err = s.put(ctx, k, b)
	if errors.Is(err, ErrValueExists) && holdsEqual[T](ctx, s, k, b) {
		return nil
	}
	return err
}

// Get returns a value. T must be the type that was put. If there is no value, Get returns
// ErrNoValue. A DataFrame is one of this node, and can run until its key is deleted.
func Get[T any](ctx context.Context, s *Store, k Key) (T, error) {
	return get[T](ctx, s, k, cluster.Store.Get)
}

// GetAndWait returns a value as Get does, but waits until somebody has put it. It returns an error
// if ctx ends, or if the key's home dies. After ten seconds, the log names the key.
func GetAndWait[T any](ctx context.Context, s *Store, k Key) (T, error) {
	if s.check() == nil {
		stop := warnAfter(longWait, func() {
			s.run.log.Warn("this node still waits for a key; keys of one name and two homes differ", "key", k.String())
		})
		defer stop()
	}
	return get[T](ctx, s, k, cluster.Store.GetAndWait)
}

// longWait is how long GetAndWait waits without a word.
const longWait = 10 * time.Second

func get[T any](ctx context.Context, s *Store, k Key, from getter) (T, error) {
	var zero T
	b, err := s.get(ctx, k, from)
	if err != nil {
		return zero, err
	}
	v, err := decodeStored(b)
	if stored, ok := v.(frameValue); ok && err == nil {
		v, err = s.openFrame(ctx, stored)
	}
	if err != nil {
		return zero, fmt.Errorf("get key %s: %w", k, err)
	}
	t, err := valueAs[T](v)
	if err != nil {
		return zero, fmt.Errorf("get key %s: %w", k, err)
	}
	return t, nil
}

// Delete removes a value, and the rows of a DataFrame. If there is none, it returns ErrNoValue.
func (s *Store) Delete(ctx context.Context, k Key) error {
	stored, err := s.frameAt(ctx, k)
	if err != nil && !errors.Is(err, cluster.ErrCorrupt) { // a damaged value can be deleted
		return err
	}
	s.dropOrphans(ctx, k.Name)
	for _, k := range s.homes(k) {
		if err = s.values().Delete(ctx, k); err == nil || !s.without(ctx, k, err) {
			break
		}
	}
	if err != nil || stored.table == "" {
		return err
	}
	return s.dropFrame(ctx, stored)
}

// List returns the keys whose names begin with prefix, ordered by name and home. All have a Home,
// even if they were put without one.
func (s *Store) List(ctx context.Context, prefix string) ([]Key, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	return s.values().List(ctx, prefix)
}

// The home of a key without one is the first living node in an order that depends on the name of
// the key. If that node dies, the next one becomes the home. Earlier values are then read from the
// replicas of the first.

// check returns an error if the Store is empty.
func (s *Store) check() error {
	if s == nil || s.run == nil {
		return errors.New("this Store is empty: get one from Node.Store")
	}
	return nil
}

// homes returns the keys with a Home that k may stand for, the most likely first. For an empty
// Store it returns none.
func (s *Store) homes(k Key) []Key {
	if s.check() != nil {
		return nil
	}
	if k.Home != "" {
		return []Key{k}
	}
	var keys []Key
	for _, m := range cluster.Rank(s.run.members, k.Name) {
		keys = append(keys, Key{Name: k.Name, Home: m.ID})
	}
	return keys
}

type getter func(s cluster.Store, ctx context.Context, k Key) ([]byte, error)

func (s *Store) get(ctx context.Context, k Key, from getter) (b []byte, err error) {
	err = s.check()
	for _, k := range s.homes(k) {
		if b, err = from(s.values(), ctx, k); err == nil || !s.without(ctx, k, err) {
			break
		}
	}
	return b, err
}

func (s *Store) put(ctx context.Context, k Key, b []byte) (err error) {
	err = s.check()
	for _, k := range s.homes(k) {
		if err = s.values().Put(ctx, k, b); err == nil || !s.without(ctx, k, err) {
			return err
		}
		if old, err := s.values().Get(ctx, k); err == nil { // the replica that the first home had
			if string(old) != string(b) {
				return fmt.Errorf("put key %s: %w", k, ErrValueExists)
			}
			return nil
		}
	}
	return err
}

// lostTime is how long the run may take to notice that a node is lost.
const lostTime = 2 * time.Second

// without reports whether err means that the home of k is lost, so that the next one should be
// tried.
func (s *Store) without(ctx context.Context, k Key, err error) bool {
	if !errors.Is(err, cluster.ErrUnavailable) && !errors.Is(err, cluster.ErrNoNode) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, lostTime)
	defer cancel()
	r := s.run
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		for i, m := range r.members {
			if m.ID == k.Home && r.peers[i].lost {
				return true
			}
		}
		if r.wait(ctx) != nil {
			return false
		}
	}
}
