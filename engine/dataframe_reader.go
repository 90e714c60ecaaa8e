package engine

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path"
	"runtime"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// FromFS is FromFile for a file, directory or pattern of fsys, such as an embed.FS or a zip.Reader.
// Each run reads the files again, perhaps from several goroutines. Those without a method ReadAt
// are first copied to a temporary file.
func FromFS(q Querier, fsys fs.FS, pattern string) *DataFrame {
	var err error
	if fsys == nil {
		err = errors.New("there is no file system")
	}
	return &DataFrame{last: frame.GoFiles(q, "FromFS", &sql.GoFiles{FS: fsys, Pattern: path.Clean(pattern)}, err)}
}

// FromReader is FromFile for the content of r. The ending of name gives its format and compression,
// as in "orders.csv.gz". FromReader reads r to its end before it returns, so r may then be closed,
// and the DataFrame may run any number of times. That is when an error of r is reported.
//
// More than 4 MiB are kept in a temporary file, until the DataFrame is garbage.
func FromReader(q Querier, r io.Reader, name string) *DataFrame {
	copied := &readerCopy{name: path.Base(objstore.Name(name))}
	if copied.name == "." || !fs.ValidPath(copied.name) {
		copied.name = "reader" + strings.TrimSuffix(strings.ToValidUTF8(path.Ext(name), ""), ".")
	}
	err := copied.fill(r, tempSpaceOf(q))
	if err != nil {
		err = fmt.Errorf("read %s: %w", copied.name, err)
	}
	return &DataFrame{last: frame.GoFiles(q, "FromReader", &sql.GoFiles{FS: copied, Pattern: copied.name}, err)}
}

// tempSpaceOf returns the place for temporary files of the engine of q, or else of this process.
func tempSpaceOf(q Querier) *tempfile.Space {
	if tx, ok := q.(*Tx); ok && tx != nil {
		q = tx.Conn
	}
	if c, ok := q.(*Conn); ok && c != nil {
		q = c.db
	}
	if e, ok := q.(*Engine); ok && e.inside() != nil {
		return e.core.Session().TempSpace()
	}
	return &tempfile.Space{Limit: math.MaxInt64}
}

// readerMemory is the size up to which a readerCopy needs no file.
const readerMemory = 4 << 20

// readerCopy is an fs.FS with one file, and the fs.FileInfo of that.
type readerCopy struct {
	name    string
	size    int64
	content io.ReaderAt
}

func (c *readerCopy) fill(r io.Reader, temp *tempfile.Space) error {
	if r == nil {
		return errors.New("there is no reader")
	}
	head, err := io.ReadAll(io.LimitReader(r, readerMemory+1))
	if err != nil || len(head) <= readerMemory {
		c.size, c.content = int64(len(head)), bytes.NewReader(head)
		return err
	}
	file, err := temp.CreateTemp()
	if err != nil {
		return err
	}
	if c.size, err = io.Copy(file, io.MultiReader(bytes.NewReader(head), r)); err != nil {
		return errors.Join(err, file.Close())
	}
	c.content = file
	runtime.AddCleanup(c, func(f *tempfile.File) { f.Close() }, file)
	return nil
}

func (c *readerCopy) Open(name string) (fs.File, error) {
	if name != c.name {
		return nil, fs.ErrNotExist
	}
	return openCopy{io.NewSectionReader(c.content, 0, c.size), c}, nil
}

func (c *readerCopy) Name() string     { return c.name }
func (c *readerCopy) Size() int64      { return c.size }
func (*readerCopy) Mode() fs.FileMode  { return 0o444 }
func (*readerCopy) ModTime() time.Time { return time.Time{} }
func (*readerCopy) IsDir() bool        { return false }
func (*readerCopy) Sys() any           { return nil }

// openCopy is the fs.File of a readerCopy, which it keeps from becoming garbage.
type openCopy struct {
	*io.SectionReader
	of *readerCopy
}

func (f openCopy) Stat() (fs.FileInfo, error) { return f.of, nil }
func (openCopy) Close() error                 { return nil }
