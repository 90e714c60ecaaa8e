package objstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
)

// Store is the backend for a URL scheme.
type Store interface {
	// List returns the files that an address stands for, in order. If direct is set, this and later
	// requests follow no redirects.
	List(ctx context.Context, address Address, direct bool) ([]Object, error)
	// HasFiles reports whether there are files of any kind below a directory.
	HasFiles(ctx context.Context, folder Address) (bool, error)
	// Put replaces a file atomically.
	Put(ctx context.Context, address Address, content *io.SectionReader) error
}

// Object is one version of a file.
type Object struct {
	Address string // has no secrets: see [Address.Path]
	Size    int64
	Version string // "" if changes cannot be seen
	ETag    string // the version as the server names it, or ""
	OnDisk  string // the path of a Local file that is a plain one, or ""
	// Start and End are the first and the last bytes, if List has fetched them.
	Start, End []byte
	// Read fills p from an offset. It fails if the bytes are not of the same content as earlier ones.
	Read func(ctx context.Context, p []byte, offset int64) error
	// Release frees what Read has on disk. Read still works afterwards.
	Release func()

	cache *cache // nil for a Local file
	key   string // the cache key
}

// ErrChanged is the error of Object.Read for a file that is no longer of its version.
var ErrChanged = errors.New("the file has changed while it was read")

// Stores has the Store for each scheme. It must be changed only while the program starts.
var Stores = map[string]Store{}

// StoreOf returns the Store for an address.
func StoreOf(address Address) (Store, error) {
	scheme, _, _ := strings.Cut(address.String(), "://")
	switch s := Stores[scheme]; {
	case s != nil:
		return s, nil
	case strings.EqualFold(scheme, "file"):
		return nil, errors.New("a file:// address cannot name a host: write file:///path, with three slashes")
	case len(Stores) == 0:
		return nil, errors.New("a program must import github.com/eau2db/eau2/engine/web to use addresses")
	}
	return nil, fmt.Errorf("the kinds of addresses are %s, not %s", strings.Join(slices.Sorted(maps.Keys(Stores)), ", "), scheme)
}

// list returns the files of an address, with a cache that lasts until ctx ends. Its requests end
// with asking, which is ctx or derived from it.
func list(ctx, asking context.Context, address Address, direct bool) (objects []Object, err error) {
	if guard, ok := ctx.Value(guardKey{}).(Guard); ok {
		if objects, err = guard(address); objects != nil || err != nil {
			return objects, err
		}
		direct = true
	}
	if early, ok := cacheOf(ctx).takeListing(address, direct || CredentialsOf(ctx) != nil); ok {
		objects, err = early.objects, early.err
	} else {
		objects, err = listInStore(asking, address, direct)
	}
	if err == nil && len(objects) == 0 {
		err = fs.ErrNotExist
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", address, err)
	}
	useCache(ctx, objects)
	return objects, nil
}

func listInStore(ctx context.Context, address Address, direct bool) ([]Object, error) {
	s, err := StoreOf(address)
	if err != nil {
		return nil, err
	}
	return s.List(ctx, address, direct)
}

// useCache gives objects the cache of a statement.
func useCache(ctx context.Context, objects []Object) {
	c := cacheOf(ctx)
	for i := range objects {
		o := &objects[i]
		if o.Version == "" {
			o.Version = rand.Text() // no later statement may reuse what was read
		}
		o.key = o.Address + "\n" + o.Version
		c.put(o.key, 0, o.Start)
		c.put(o.key, o.Size-int64(len(o.End)), o.End)
		o.cache, o.Start, o.End = c, nil, nil
	}
}

// listing is the listing of a path, shared by running statements.
type listing struct {
	users  []*user         // oldest first; the last has the current objects
	ctx    context.Context // ends with the last user
	cancel context.CancelFunc
}

// user is a statement that has found a path. It may see the objects of all later users, so these
// are released only after it has ended.
type user struct {
	objects []Object
	ended   bool
}

var (
	mu    sync.Mutex
	found = map[string]*listing{}
)

// Find looks up the files of an address, and returns the path under which Found has them. ctx must
// end. A local path is returned as it is.
func Find(ctx context.Context, address Address) (path string, err error) {
	return FindWhile(ctx, ctx, address)
}

// FindWhile is Find, but gives up when asking ends, which is derived from ctx.
func FindWhile(ctx, asking context.Context, address Address) (path string, err error) {
	if path = address.Path(); !Is(path) {
		return path, nil
	}
	objects, err := list(ctx, asking, address, false)
	if err != nil {
		return "", err
	}
	noteEach(ctx, objects)
	if objects[0].Address != path {
		context.AfterFunc(ctx, note(path, objects))
	}
	return path, nil
}

// noteEach notes objects under their own paths until ctx ends. One goroutine then forgets all.
func noteEach(ctx context.Context, objects []Object) {
	all := make([]func(), len(objects))
	for i, o := range objects {
		all[i] = note(o.Address, objects[i:i+1])
	}
	context.AfterFunc(ctx, func() {
		for _, forget := range all {
			forget()
		}
	})
}

// note makes Found return objects for a path, until forget is called.
func note(path string, objects []Object) (forget func()) {
	mu.Lock()
	defer mu.Unlock()
	f, u := found[path], &user{objects: objects}
	if f == nil {
		f = &listing{}
		f.ctx, f.cancel = context.WithCancel(context.Background())
		found[path] = f
	}
	f.users = append(f.users, u)
	return func() {
		for _, gone := range f.leave(path, u) {
			if o := gone.objects[0]; o.Address == path {
				o.Release()
			}
		}
	}
}

// leave ends a user, and returns the users whose objects no statement can see any more.
func (f *listing) leave(path string, u *user) (gone []*user) {
	mu.Lock()
	defer mu.Unlock()
	for u.ended = true; len(f.users) > 0 && f.users[0].ended; f.users = f.users[1:] {
		gone = append(gone, f.users[0])
	}
	if len(f.users) == 0 {
		f.cancel()
		delete(found, path)
	}
	return gone
}

// lookUp returns the files of a path and the context for reading them, or nil.
func lookUp(path string) ([]Object, context.Context) {
	mu.Lock()
	defer mu.Unlock()
	if f := found[path]; f != nil {
		return f.users[len(f.users)-1].objects, f.ctx
	}
	return nil, nil
}

// Found returns the files that a running statement has found for a path, or nil.
func Found(path string) []Object {
	objects, _ := lookUp(path)
	return objects
}

// Open returns the content of a file that was found. Later statements that find it may read it,
// too.
func (o Object) Open() *io.SectionReader {
	if o.cache == nil {
		return io.NewSectionReader(direct{o}, 0, o.Size)
	}
	return newReader(o, func() (context.Context, *cache) {
		now, ctx := lookUp(o.Address)
		if now != nil && o.cache.isClosed() {
			return ctx, now[0].cache
		}
		return ctx, o.cache
	})
}

// OpenDirect returns the content of one file until ctx ends, and follows no redirects.
func OpenDirect(ctx context.Context, address Address) (*io.SectionReader, error) {
	objects, err := list(ctx, ctx, address, true)
	if err != nil {
		return nil, err
	}
	if len(objects) > 1 {
		return nil, fmt.Errorf("open %s: it stands for %d files, and a node reads one at a time", address, len(objects))
	}
	o := objects[0]
	context.AfterFunc(ctx, o.Release)
	return newReader(o, func() (context.Context, *cache) { return ctx, o.cache }), nil
}
