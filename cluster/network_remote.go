package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/liveness"
	"github.com/eau2db/eau2/internal/tables/lostrows"
)

// remote reads values that other nodes have.
type remote struct {
	node  *Node
	cache *storage.Cache
}

func newRemote(n *Node) *remote {
	return &remote{node: n, cache: storage.NewCache(cacheBytes, n.memory)}
}

// cacheBytes limits the size of the cached arrays.
const cacheBytes = 1 << 30

// value calls read with a value of a table. It asks the members for the value, the likeliest first.
func (r *remote) value(ctx context.Context, id string, p storage.ValueID, read func([]byte) error) error {
	name := p.Name(id)
	request := codec.AppendText(nil, name)
	var errs []error
	members := r.node.Members()
	if p.Kind == storage.ArrayValue {
		members = r.node.preferenceList(id, p.Chunk, members)
	} else { // all members have it
		members = rank(members, chunkHash(id, 0))
	}
	// A chunk may be moving between nodes. The first node may not have it yet when it is asked, and
	// the last one not any more. So ask twice. Only the second round waits for a silent node.
	for round := range 2 {
		var again []Member
		for _, m := range members {
			err := r.node.unlessSilent(ctx, m.ID, round == 0, func(ctx context.Context) error {
				return r.valueAt(ctx, m, name, request, read)
			})
			switch {
			case err == nil:
				return nil
			case ctx.Err() != nil:
				return ctx.Err()
			case errors.Is(err, ErrNoValue) || errors.Is(err, ErrNoTable) || liveness.IsSilence(err):
				again = append(again, m)
			default:
				errs = append(errs, atNode(m.ID, err))
			}
		}
		members = again
	}
	lost := sqlstate.Errorf(sqlstate.CannotConnectNow, "%w: no live node has it", ErrNoValue)
	if table := r.node.nameOf(id); table != "" {
		lost = fmt.Errorf("%w; %s", lost, lostrows.Advice(table))
	}
	return errors.Join(append([]error{lost}, errs...)...)
}

// valueAt reads a value from a member, which may be this node.
func (r *remote) valueAt(ctx context.Context, m Member, name string, request []byte, read func([]byte) error) error {
	if m.ID == r.node.id {
		b, err := r.node.store.getLocal(ctx, name)
		if err != nil {
			return err
		}
		return read(b)
	}
	got := false
	err := r.node.net.Fetch(ctx, m.ID, kindValues, request, func(b []byte) error {
		got = true
		return read(b)
	})
	if err == nil && !got {
		err = ErrNoValue
	}
	return err
}

// content returns the manifest of a table that has no values on this node, and a way to read the
// others.
func (r *remote) content(ctx context.Context, id string) (*content, error) {
	var m *storage.Manifest
	err := r.value(ctx, id, storage.ValueID{Kind: storage.ManifestValue}, func(b []byte) (err error) {
		m, err = storage.ReadManifest(b)
		if err == nil && m.ID != id {
			err = fmt.Errorf("%w: the manifest is that of table %s", ErrCorrupt, m.ID)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &content{manifest: m, values: newRemoteValues(r, m)}, nil
}

// array returns an array from the cache or from another node.
func (r *remote) array(ctx context.Context, c *content, i, col int) (*column.Array, error) {
	m := c.manifest
	p := storage.ValueID{Chunk: m.Chunks[i], Col: col}
	return r.cache.Get(ctx, c.cacheKey(p), func() (a *column.Array, size int64, err error) {
		c.fetched.Store(r.cache)
		err = r.value(ctx, m.ID, p, func(b []byte) (err error) {
			size = int64(len(b))
			if a, err = new(column.Unpacker).Array(b, nil); err == nil {
				err = m.CheckArray(a, i, col)
			}
			return err
		})
		if err == nil {
			err = storage.SetDict(a, func() (*column.Dict, error) { return c.dict(ctx, r, col) })
		}
		return a, size, err
	})
}

// remoteValues are the values of a table that has no arrays on this node. Dictionaries are fetched
// when they are first needed.
type remoteValues struct {
	storage.NoPacks
	remote   *remote
	manifest *storage.Manifest
	dicts    []remoteDict
}

// remoteDict is a dictionary that is fetched when it is first needed. mu is held meanwhile.
type remoteDict struct {
	mu   chan struct{}
	dict *column.Dict
}

func newRemoteValues(r *remote, m *storage.Manifest) *remoteValues {
	v := &remoteValues{remote: r, manifest: m, dicts: make([]remoteDict, len(m.Fields))}
	for i := range v.dicts {
		v.dicts[i].mu = make(chan struct{}, 1)
	}
	return v
}

func (v *remoteValues) Dict(ctx context.Context, col int) (*column.Dict, error) {
	if !v.manifest.HasDict[col] {
		return nil, nil
	}
	d := &v.dicts[col]
	select {
	case d.mu <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { <-d.mu }()
	if d.dict != nil {
		return d.dict, nil
	}
	err := v.remote.value(ctx, v.manifest.ID, storage.ValueID{Kind: storage.DictValue, Col: col}, func(b []byte) (err error) {
		d.dict, err = column.ReadDict(b)
		return err
	})
	return d.dict, err
}

func (v *remoteValues) Array(context.Context, int, int) (*column.Array, error) {
	return nil, ErrNoValue
}
func (v *remoteValues) Has(int) bool                        { return false }
func (v *remoteValues) Size() int64                         { return 0 }
func (v *remoteValues) Close() error                        { return nil }
func (v *remoteValues) Raw(storage.ValueID) ([]byte, error) { return nil, ErrNoValue }
