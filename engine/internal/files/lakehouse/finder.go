package lakehouse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

const (
	maxRequests   = 64       // in flight for one step, such as reading the manifests
	maxWorkers    = 16       // for files on a disk, and for decoding columns
	maxWholeFile  = 16 << 20 // bytes of metadata that are fetched in one piece
	maxAheadBytes = 32 << 20 // of such files at a time
)

// Stored is a file that the metadata of a table names.
type Stored struct {
	Path string
	Size int64 // bytes; 0 if unknown
}

// Finder opens the metadata and the delete files of a table for one statement. It looks up each URL
// at most once, and not at all if a listing or the metadata tells its size. Any number of
// goroutines may use it.
type Finder struct {
	ctx     context.Context // that of the statement: files stay open until it ends
	isLocal bool
	found   sync.Map // a func() (objstore.Object, error) for each URL
}

func newFinder(ctx context.Context, root string) *Finder {
	return &Finder{ctx: ctx, isLocal: !objstore.Is(objstore.Name(root))}
}

// Limits returns those for reading many files of metadata.
func (f *Finder) Limits() task.Limits {
	if f.isLocal {
		return task.Limits{Calls: maxWorkers, Bytes: maxWorkers * maxWholeFile}
	}
	return task.Limits{Calls: maxRequests, Bytes: maxAheadBytes}
}

// List returns the files in a directory whose names match a pattern. The directory need not exist.
func (f *Finder) List(dir, pattern string) ([]string, error) {
	files, err := list(f.ctx, dir, pattern)
	f.noteListed(files)
	return files, err
}

// noteListed takes note of files that the statement has listed.
func (f *Finder) noteListed(files []string) {
	for _, file := range files {
		if found := objstore.Found(file); found != nil {
			f.found.Store(file, func() (objstore.Object, error) { return found[0], nil })
		}
	}
}

// find returns the file at a URL. The first time, unless the file was listed, it calls fetch, whose
// first request tells whether the size is right.
func (f *Finder) find(file Stored, fetch func(objstore.Object) error) (objstore.Object, error) {
	once, _ := f.found.LoadOrStore(file.Path, sync.OnceValues(func() (objstore.Object, error) {
		if file.Size > 0 && objstore.CanAssume(file.Path) {
			sized := objstore.Immutable{Address: objstore.Parse(file.Path), Size: file.Size}
			if err := objstore.Assume(f.ctx, []objstore.Immutable{sized}); err != nil {
				return objstore.Object{}, err
			}
			if found := objstore.Found(file.Path); found != nil { // else the statement has ended
				err := fetch(found[0])
				if !errors.Is(err, objstore.ErrChanged) && !errors.Is(err, fs.ErrNotExist) {
					return found[0], InFile(file.Path, err)
				}
			}
		}
		o, err := lookUp(f.ctx, file.Path)
		if err == nil && o.Size > 0 {
			err = InFile(file.Path, fetch(o))
		}
		return o, err
	}))
	return once.(func() (objstore.Object, error))()
}

// fetchEnds fetches all of a small file, and the footer of a large one.
func fetchEnds(o objstore.Object) error {
	objstore.Prefetch([]string{o.Address})
	_, err := o.Open().ReadAt(make([]byte, 1), o.Size-1)
	return err
}

func fetchWhole(o objstore.Object) ([]byte, error) {
	content := make([]byte, o.Size)
	_, err := io.ReadFull(o.Open(), content)
	return content, err
}

// prefetch finds some files together, and fetches what it takes to open them. An error recurs when
// the file is read.
func (f *Finder) prefetch(files []Stored) {
	_ = f.request(len(files), func(i int) error {
		_, err := f.find(files[i], fetchEnds)
		return err
	})
}

// request is InParallel for calls that mostly wait for a server, and so take no turns.
func (f *Finder) request(n int, call func(i int) error) error {
	if f.isLocal {
		return InParallel(f.ctx, n, call)
	}
	g, ctx := task.WithContext(f.ctx)
	g.SetLimit(maxRequests)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		g.Go(func() error { return call(i) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return f.ctx.Err()
}

// WithFile calls read with the bytes of a file, as they are stored.
func (f *Finder) WithFile(file Stored, read func(sor.Source) error) error {
	if !objstore.Is(file.Path) {
		return withLocalFile(file.Path, read)
	}
	o, err := f.find(file, fetchEnds)
	if err != nil {
		return err
	}
	return InFile(file.Path, read(o.Open()))
}

// WithWhole is WithFile for a function that reads all bytes.
func (f *Finder) WithWhole(file Stored, read func(sor.Source) error) error {
	if f.isLocal {
		return f.WithFile(file, read)
	}
	var content []byte
	fetch := func(o objstore.Object) error {
		if o.Size > maxWholeFile {
			return fetchEnds(o)
		}
		b, err := fetchWhole(o)
		if err == nil {
			content = b
		}
		return err
	}
	o, err := f.find(file, fetch)
	if err == nil && content == nil {
		err = InFile(file.Path, fetch(o))
	}
	switch {
	case err != nil:
		return err
	case content == nil:
		return InFile(file.Path, read(o.Open()))
	}
	return InFile(file.Path, read(bytes.NewReader(content)))
}

func withLocalFile(file string, read func(sor.Source) error) error {
	info, err := os.Stat(file)
	if err != nil {
		return fmt.Errorf("open %s: %w", file, errors.Unwrap(err))
	} else if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a plain file", file)
	}
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	return InFile(file, read(io.NewSectionReader(f, 0, info.Size())))
}

// InParallel calls f with the numbers below n, several at a time, until one fails.
func InParallel(ctx context.Context, n int, f func(i int) error) error {
	return task.ForEach(ctx, maxWorkers, n, func(_ context.Context, _, i int) error { return f(i) })
}
