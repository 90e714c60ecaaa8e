package app

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
)

// Store holds values under keys, for all nodes of an Application. A key is written once: its value
// never changes until it is deleted. The values stay after the run, for as long as the cluster or
// the directories of its nodes exist. Only those of Key.ForRun end with it. Each value is stored on
// its home node, and on as many other nodes as a chunk of a table. Any number of goroutines may use
// a Store; see Put, Get and GetAndWait.
//
// All calls go on working when a key's home is lost: they use its replicas, and another node stands
// in for it. The home gets these changes if it takes part in the next run.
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
	if err := s.check(); err != nil {
		return err
	}
	if d, ok := any(v).(*engine.DataFrame); ok {
		return s.fail("put", k, s.putFrame(ctx, k, d))
	}
	b, err := encodeValue(v)
	if err != nil {
		return s.fail("put", k, err)
	}
	err = s.put(ctx, k, b)
	if errors.Is(err, ErrValueExists) && holdsEqual[T](ctx, s, k, b) {
		return nil
	}
	return s.fail("put", k, err)
}

// Get returns a value. T must be the type that was put. If there is no value, Get returns
// ErrNoValue; if the key's Home is lost, that error is also ErrNodeGone. A DataFrame is one of this
// node, and can run until its key is deleted.
func Get[T any](ctx context.Context, s *Store, k Key) (T, error) {
	return get[T](ctx, s, k, cluster.Store.Get)
}

// GetAndWait returns a value as Get does, but waits until somebody has put it. It returns an error
// if ctx ends. If the key's Home is lost and there is no value, it returns ErrNodeGone, so a
// Recoverer can take over the work of that node. For a key without a Home, it goes on waiting.
// After ten seconds, the log names the key.
func GetAndWait[T any](ctx context.Context, s *Store, k Key) (T, error) {
	if s.check() == nil {
		stop := warnAfter(longWait, func() {
			s.run.log.Warn("this node still waits for a key; keys of one name and two homes differ", "key", s.describe(k))
		})
		defer stop()
	}
	return get[T](ctx, s, k, cluster.Store.GetAndWait)
}

// longWait is how long GetAndWait waits without a word.
const longWait = 10 * time.Second

func get[T any](ctx context.Context, s *Store, k Key, from getter) (t T, err error) {
	if err := s.check(); err != nil {
		return t, err
	}
	b, err := s.get(ctx, k, from)
	if err != nil {
		return t, s.fail("get", k, err)
	}
	v, err := decodeStored(b)
	if stored, ok := v.(frameValue); ok && err == nil {
		v, err = s.openFrame(ctx, stored)
	}
	if err != nil {
		return t, s.fail("get", k, err)
	}
	t, err = valueAs[T](v)
	return t, s.fail("get", k, err)
}

// Delete removes a value, and the rows of a DataFrame. If there is none, it returns ErrNoValue.
func (s *Store) Delete(ctx context.Context, k Key) error {
	if err := s.check(); err != nil {
		return err
	}
	s.dropOrphans(ctx, k)
	b, err := s.get(ctx, k, s.run.getFrame)
	if err != nil && !errors.Is(err, cluster.ErrCorrupt) { // a damaged value can be deleted
		return s.fail("delete", k, err)
	}
	err = s.delete(ctx, k)
	if stored, _ := frameIn(b); err == nil && stored.table != "" {
		err = s.dropFrame(ctx, stored)
	}
	return s.fail("delete", k, err)
}

// List returns the keys whose names begin with prefix, ordered by name and home. All have a Home,
// even if they were put without one. Those of Key.ForRun are returned as it made them.
func (s *Store) List(ctx context.Context, prefix string) ([]Key, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	locations, err := s.values().List(ctx, prefix)
	if err == nil && prefix != "" {
		var internal []Key
		internal, err = s.values().List(ctx, internalPrefix)
		locations = append(locations, internal...)
	}
	if err != nil {
		return nil, s.fail("list", Key{Name: prefix}, err)
	}
	var keys []Key
	for _, at := range locations {
		if k, ok := s.keyAt(at); ok && strings.HasPrefix(k.Name, prefix) {
			keys = append(keys, k)
		}
	}
	slices.SortFunc(keys, func(a, b Key) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Home, b.Home)) })
	return slices.Compact(keys), nil
}

// check returns an error if the Store is empty, or if its node was killed.
func (s *Store) check() error {
	if s == nil || s.run == nil {
		return errors.New("this Store is empty: get one from Node.Store")
	}
	if s.run.isKilled.Load() {
		return errKilled
	}
	return nil
}
