package statement

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// SentFiles has the files that a client has sent for one statement. They lie one after the other in
// a temporary file, so their names never reach the file system of the node.
type SentFiles struct {
	core    *Core
	content *tempfile.File
	ended   int64 // where the last complete file ends
	paths   map[string]*sentPath
}

// sentPath is a file, directory or pattern of the statement.
type sentPath struct {
	space   string // no other statement has it; see objstore.Local
	address objstore.Address
	objects []objstore.Object
}

func newSentPath(shown string) *sentPath {
	space := rand.Text()
	return &sentPath{space: space, address: objstore.Local(space, shown)}
}

// add adds a file. read is an objstore.Object.Read.
func (p *sentPath) add(name string, size int64, read func(context.Context, []byte, int64) error) {
	p.objects = append(p.objects, objstore.Object{
		Address: objstore.Local(p.space, name).Path(), Size: size, Version: p.space, Read: read, Release: func() {},
	})
}

// ParamPath returns the path under which a client sends the rows or files of a parameter. It is
// that of no file and no other parameter. Messages show only the name.
func ParamPath(index int, name string) string { return fmt.Sprint(index, "\x00", name) }

// NewSentFiles returns an empty SentFiles, which must be closed.
func (c *Core) NewSentFiles() (*SentFiles, error) {
	content, err := c.temp.CreateTemp()
	return &SentFiles{core: c, content: content, paths: map[string]*sentPath{}}, err
}

// Write adds bytes to the next file.
func (f *SentFiles) Write(b []byte) (int, error) { return f.content.Write(b) }

// EndFile ends the file with a name. It is one of those that a path of the statement stands for.
// Without a name, the path is a pattern that matches no file.
func (f *SentFiles) EndFile(written, name string) {
	p, start := f.paths[written], f.ended
	if p == nil {
		_, shown, isParam := strings.Cut(written, "\x00")
		if !isParam {
			shown = objstore.Parse(written).String()
		}
		p = newSentPath(shown)
		f.paths[written] = p
	}
	f.ended = f.content.Size()
	if name == "" {
		return
	}
	p.add(name, f.ended-start, readFrom(f.content, start))
}

// readFrom returns the objstore.Object.Read of the bytes that begin at start.
func readFrom(content *tempfile.File, start int64) func(context.Context, []byte, int64) error {
	return func(_ context.Context, b []byte, at int64) error {
		_, err := content.ReadAt(b, start+at)
		return err
	}
}

// Open returns the only file of a path. f may be nil.
func (f *SentFiles) Open(written string) (io.Reader, error) {
	if f == nil || f.paths[written] == nil || len(f.paths[written].objects) != 1 {
		return nil, ErrClientFile
	}
	return f.paths[written].objects[0].Open(), nil
}

// Close removes the files, and all that the engine has cached of them.
func (f *SentFiles) Close() error {
	for _, p := range f.paths {
		f.core.files.Forget(p.address.Path())
	}
	return f.content.Close()
}

// list is the objstore.Guard that finds nothing but p.
func (p *sentPath) list(a objstore.Address) ([]objstore.Object, error) {
	if a.Path() != p.address.Path() {
		return nil, fmt.Errorf("open %s: %w", a, fs.ErrNotExist)
	}
	return p.objects, nil
}

// input returns the files of a LOAD, which has one path. ctx must end.
func (f *SentFiles) input(ctx context.Context) (input.Files, error) {
	sent := slices.Collect(maps.Values(f.paths))
	if len(sent) != 1 || sent[0].objects == nil {
		return input.Files{}, errNoUpload
	}
	path, err := objstore.Find(objstore.Confine(ctx, sent[0].list), sent[0].address)
	if err != nil {
		return input.Files{}, err
	}
	return input.Found(path, nil), nil
}

// sentPath returns what the client has sent for ref, or nil. A view gets none of it: a client could
// otherwise choose the rows that the view's owner relies on.
func (pl *planner) sentPath(ref sql.FileRef) *sentPath {
	if pl.noFiles != ErrClientFile || ref.FromNode || ref.Reader.InView {
		return nil
	}
	if sent := pl.session.Client.Files; sent != nil {
		return sent.paths[ref.Path]
	}
	return nil
}

// locate returns the address of a file that a query names, and the context in which to find it. For
// a file of the node, a client needs the right that LOAD needs.
func (pl *planner) locate(ctx context.Context, ref sql.FileRef) (context.Context, objstore.Address, error) {
	pl.uncacheable = true
	if ref.Go != nil {
		p, err := pl.tables.goFiles.find(ctx, pl.core.temp, ref.Go)
		if err != nil {
			return ctx, objstore.Address{}, err
		}
		return objstore.Confine(ctx, p.list), p.address, nil
	}
	if p := pl.sentPath(ref); p != nil {
		if p.objects == nil {
			return ctx, p.address, fileset.OpenError(p.address.String(), fs.ErrNotExist)
		}
		return objstore.Confine(ctx, p.list), p.address, nil
	}
	address, refusal := objstore.Parse(ref.Path), pl.noFiles
	if ref.FromNode {
		refusal = pl.noNodeFiles
	} else if pl.session.Client == nil && task.MayReread(ctx, ref.Path) {
		refusal = nil
	}
	if refusal = cmp.Or(refusal, pl.allowExternal(ctx, ref.Reader, nodeFile)); refusal != nil {
		return ctx, address, fmt.Errorf("file %s: %w", address, refusal)
	}
	if !ref.FromNode { // noFiles has kept clients out
		address = objstore.Parse(objstore.ExpandHome(ref.Path))
	}
	return ctx, address, nil
}
