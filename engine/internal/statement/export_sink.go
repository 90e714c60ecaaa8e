package statement

import (
	"context"
	"io"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// EncodedFile is the FileSink of the process that writes the file of a COPY. Result.Export commits
// it. It must be reset in the end.
type EncodedFile struct {
	ctx    context.Context
	path   string
	local  *destination.File // nil before the first bytes, and for a URL
	upload *objstore.Upload  // nil before the first bytes, and for a path
	remote io.WriteCloser    // its file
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
		if f.upload == nil {
			f.upload, err = objstore.NewUpload(f.ctx, objstore.Parse(f.path))
		}
		if err == nil && f.remote == nil {
			f.remote, err = f.upload.Create("")
		}
		return f.remote, err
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
	if f.upload != nil {
		f.upload.Close()
	}
	f.local, f.upload, f.remote, f.err = nil, nil, nil, nil
	return nil
}

func (f *EncodedFile) commit() error {
	if local := f.local; local != nil {
		f.local = nil
		return local.Commit()
	}
	if f.remote == nil {
		return cluster.ErrGarbled
	} else if err := f.remote.Close(); err != nil {
		return err
	}
	return f.upload.Commit()
}
