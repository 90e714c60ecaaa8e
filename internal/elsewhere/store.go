package elsewhere

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
)

// Store is a way to reach files.
type Store interface {
	// List returns the files that an address stands for, in order. If direct is set, no server may
	// send this or later requests to another address.
	List(ctx context.Context, address string, direct bool) ([]Object, error)
	// Put replaces a file in one step.
	Put(ctx context.Context, address string, content *io.SectionReader) error
}

// Object is one version of a file.
type Object struct {
	Address string
	Size    int64
	Version string // "" if changes cannot be seen
	// Read fills p from an offset. It fails if the file has another version by now.
	Read func(ctx context.Context, p []byte, offset int64) error
}

// Stores has the Store for each scheme. It must be changed only while the program starts.
var Stores = map[string]Store{}

// Is reports whether a path is an address.
func Is(path string) bool {
	scheme, _, ok := strings.Cut(path, "://")
	return ok && len(scheme) > 1 && strings.Trim(scheme, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// Name returns a path without the query of an address, which hides its ending and may be a secret.
func Name(path string) string {
	if strings.HasPrefix(path, "http") && Is(path) {
		path, _, _ = strings.Cut(path, "?")
	}
	return path
}

// StoreOf returns the Store for an address.
func StoreOf(address string) (Store, error) {
	scheme, _, _ := strings.Cut(address, "://")
	switch s := Stores[scheme]; {
	case s != nil:
		return s, nil
	case len(Stores) == 0:
		return nil, errors.New("a program must import github.com/eau2db/eau2/engine/web to use addresses")
	}
	return nil, fmt.Errorf("the kinds of addresses are %s, not %s", strings.Join(slices.Sorted(maps.Keys(Stores)), ", "), scheme)
}

func list(ctx context.Context, address string, direct bool) (objects []Object, err error) {
	s, err := StoreOf(address)
	if err == nil {
		objects, err = s.List(ctx, address, direct)
	}
	if err == nil && len(objects) == 0 {
		err = fs.ErrNotExist
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", Name(address), err)
	}
	return objects, nil
}

// finding is what running statements know about an address.
type finding struct {
	objects []Object
	users   int
	ctx     context.Context // ends with the last user
	cancel  context.CancelFunc
}

var (
	mu    sync.Mutex
	found = map[string]*finding{}
)

// Find looks up the files of an address, for Found. ctx must end. For a path it does nothing.
func Find(ctx context.Context, address string) error {
	if !Is(address) {
		return nil
	}
	objects, err := list(ctx, address, false)
	for i, o := range objects {
		if o.Version == "" {
			objects[i].Version = rand.Text() // so that no cache has it
		}
		note(ctx, o.Address, objects[i:i+1])
	}
	if err == nil {
		note(ctx, address, objects)
	}
	return err
}

func note(ctx context.Context, address string, objects []Object) {
	mu.Lock()
	defer mu.Unlock()
	f := found[address]
	if f == nil {
		f = &finding{}
		f.ctx, f.cancel = context.WithCancel(context.Background())
		found[address] = f
	}
	f.objects, f.users = objects, f.users+1
	context.AfterFunc(ctx, func() {
		mu.Lock()
		defer mu.Unlock()
		if f.users--; f.users == 0 {
			f.cancel()
			delete(found, address)
		}
	})
}

func lookUp(address string) finding {
	mu.Lock()
	defer mu.Unlock()
	return *cmp.Or(found[address], &finding{})
}

// Found returns the files that a running statement has found for an address, or nil.
func Found(address string) []Object { return lookUp(address).objects }

// Open returns the content of a file that was found. Later statements that find it may read it,
// too.
func (o Object) Open() *io.SectionReader {
	return newReader(o, func() context.Context { return lookUp(o.Address).ctx })
}

// OpenDirect returns the content of one file until ctx ends, and follows no redirection.
func OpenDirect(ctx context.Context, address string) (*io.SectionReader, error) {
	objects, err := list(ctx, address, true)
	if err != nil {
		return nil, err
	}
	if len(objects) > 1 {
		return nil, fmt.Errorf("open %s: it stands for %d files, and a node reads one at a time", address, len(objects))
	}
	return newReader(objects[0], func() context.Context { return ctx }), nil
}

// Below reports whether an address lies below another one, however a server reads its dots.
func Below(top, address string) bool {
	rest, ok := strings.CutPrefix(Name(address), strings.TrimSuffix(top, "/")+"/")
	rest, err := url.PathUnescape(rest)
	return ok && err == nil && Is(top) && !strings.Contains(rest, "..") && !strings.ContainsAny(rest, `\%`)
}
