package statement

import (
	"context"
	"io"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// EncodedFile is the FileSink of the process that writes the file of a COPY. Result.Export commits
// it. It must be reset in the end.
type EncodedFile struct {
	ctx    context.Context
	path   string
	local  *destination.File // nil before the first bytes, and for a URL
	staged *tempfile.File    // has the bytes for a URL
	err    error
}

// NewEncodedFile returns nil if only this process can encode the file, or if it cannot take back
// what it has written, as from a pipe.
func NewEncodedFile(ctx context.Context, st *syntax.Copy) *EncodedFile {
	if !hasParts(st) || !objstore.Is(st.Path.Name) && destination.InPlace(st.Path.Name) {
		return nil
	}
	return &EncodedFile{ctx: ctx, path: st.Path.Name}
}

// Append implements FileSink.
func (f *EncodedFile) Append(b []byte) error {
	var w io.Writer
	if w, f.err = f.open(); f.err == nil {
		_, f.err = w.Write(b)
	}
	return f.err
}

func (f *EncodedFile) open() (_ io.Writer, err error) {
	if objstore.Is(f.path) {
		if f.staged == nil {
			f.staged, err = stagingFile(f.ctx)
		}
		return f.staged, err
	}
	if f.local == nil {
		f.local, err = destination.Create(f.ctx, f.path)
	}
	return f.local, err
}

// Err returns the error of Append as that of the COPY, or nil. f may be nil.
func (f *EncodedFile) Err() error {
	if f == nil || f.err == nil {
		return nil
	}
	return exportError(f.path, f.err)
}

// Reset implements FileSink.
func (f *EncodedFile) Reset() error {
	if f.local != nil {
		f.local.Abort()
	}
	if f.staged != nil {
		f.staged.Close()
	}
	f.local, f.staged, f.err = nil, nil, nil
	return nil
}

func (f *EncodedFile) commit() error {
	if local := f.local; local != nil {
		f.local = nil
		return local.Commit()
	}
	if f.staged == nil {
		return cluster.ErrGarbled
	}
	address := objstore.Parse(f.path)
	store, err := objstore.StoreOf(address)
	if err != nil {
		return err
	}
	return store.Put(f.ctx, address, io.NewSectionReader(f.staged, 0, f.staged.Size()))
}
