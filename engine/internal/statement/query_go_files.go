package statement

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// goFiles has the files of a program that one statement reads. They are found as those of a client
// are, and nothing of them stays in the cache, since an fs.FS need not show changes.
type goFiles struct {
	paths  map[*sql.GoFiles]*sentPath
	copies *tempfile.File // has the files without ReadAt; may be nil
}

// find lists some files, once for the statement.
func (g *goFiles) find(ctx context.Context, temp *tempfile.Space, files *sql.GoFiles) (*sentPath, error) {
	if p := g.paths[files]; p != nil {
		return p, nil
	}
	all, err := fileset.InFS(files.FS, files.Pattern)
	if err != nil {
		return nil, err
	}
	p := newSentPath(files.Pattern)
	for _, name := range all {
		if err := cmp.Or(g.add(ctx, p, temp, files.FS, name), ctx.Err()); err != nil {
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
	}
	if g.paths == nil {
		g.paths = map[*sql.GoFiles]*sentPath{}
	}
	g.paths[files] = p
	return p, nil
}

// add adds a file to p. No file stays open, so there can be many.
func (g *goFiles) add(ctx context.Context, p *sentPath, temp *tempfile.Space, fsys fs.FS, name string) error {
	f, err := fsys.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if _, ok := f.(io.ReaderAt); ok && info.Mode().IsRegular() {
		p.add(name, info.Size(), readInFS(fsys, name, info.Size(), info.ModTime()))
		return nil
	}
	if g.copies == nil {
		if g.copies, err = temp.CreateTemp(); err != nil {
			return err
		}
	}
	start := g.copies.Size()
	for err == nil {
		_, err = io.CopyN(g.copies, f, 1<<20)
		err = cmp.Or(err, ctx.Err())
	}
	if err != io.EOF {
		return err
	}
	p.add(name, g.copies.Size()-start, readFrom(g.copies, start))
	return nil
}

// readInFS returns the objstore.Object.Read of one version of a file.
func readInFS(fsys fs.FS, name string, size int64, modified time.Time) func(context.Context, []byte, int64) error {
	return func(_ context.Context, b []byte, at int64) error {
		f, err := fsys.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		content, ok := f.(io.ReaderAt)
		if !ok {
			return objstore.ErrChanged
		}
		n, err := content.ReadAt(b, at)
		if err != nil && err != io.EOF {
			return err
		}
		now, err := f.Stat()
		if err != nil {
			return err
		} else if n < len(b) || now.Size() != size || !now.ModTime().Equal(modified) {
			return objstore.ErrChanged
		}
		return nil
	}
}

func (g *goFiles) release(c *Core) {
	for _, p := range g.paths {
		c.files.Forget(p.address.Path())
	}
	if g.copies != nil {
		_ = g.copies.Close() // nothing in it is needed any more
	}
	*g = goFiles{}
}
