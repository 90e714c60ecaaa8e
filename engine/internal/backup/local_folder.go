package backup

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/system/osfile"
)

// localFolder is the objstore.Folder of a directory. It follows no link that leads out of it.
type localFolder struct{ root *os.Root }

// makeDirectories makes those of a place, durably. Only their owner may read them.
func makeDirectories(dir string) error {
	for _, sub := range []string{indexDir, copiesDir, columnsDir} {
		if err := destination.MkdirAll(filepath.Join(dir, sub), 0o700); err != nil {
			return err
		}
	}
	return cmp.Or(vfs.OS.SyncDir(filepath.Join(dir, "..")), vfs.OS.SyncDir(dir))
}

func (f localFolder) Names(_ context.Context, dir string) (names []string, _ error) {
	entries, err := fs.ReadDir(f.root.FS(), dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

func (f localFolder) Has(ctx context.Context, name string, size int64, sum [32]byte) (bool, error) {
	stored, err := f.Get(ctx, name, size+1)
	return err == nil && fileOf(stored) == file{size, sum}, ctx.Err()
}

func (f localFolder) Get(ctx context.Context, name string, limit int64) ([]byte, error) {
	info, err := f.root.Lstat(name)
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	} else if !info.Mode().IsRegular() { // a pipe would block its reader
		return nil, fs.ErrNotExist
	}
	in, err := f.root.Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	content := make([]byte, min(info.Size(), limit))
	_, err = io.ReadFull(in, content)
	return content, err
}

func (f localFolder) Put(ctx context.Context, name string, content []byte) error {
	if err := f.root.MkdirAll(filepath.Dir(name), 0o700); err != nil { // markers need not be durable
		return err
	}
	temp := name + ".unfinished-" + rand.Text()
	out, err := f.root.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = out.Write(content)
	if err = cmp.Or(err, out.Sync(), out.Close(), ctx.Err()); err == nil {
		if err = f.root.Rename(temp, name); err == nil {
			return nil
		}
		// Windows may not replace a file that is being read. Another backup may have just written it.
		wanted := fileOf(content)
		if has, _ := f.Has(ctx, name, wanted.size, wanted.hash); has {
			err = nil
		}
	}
	return errors.Join(err, osfile.RemoveIn(f.root, temp))
}

func (f localFolder) Remove(ctx context.Context, name string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := osfile.RemoveIn(f.root, name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (f localFolder) Sync(dir string) error { return vfs.OS.SyncDir(filepath.Join(f.root.Name(), dir)) }

func (f localFolder) Close() { _ = f.root.Close() } // nothing is buffered
