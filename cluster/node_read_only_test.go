package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// readOnlyFS is a file system that was mounted for reading. It calls meanwhile before each
// operation.
type readOnlyFS struct {
	*vfstest.Disk
	t         *testing.T
	meanwhile func()
	changed   *time.Time // what Changed returns; nil is what the disk does
}

func (r readOnlyFS) Changed(dir string) (time.Time, error) {
	if r.changed != nil {
		return *r.changed, nil
	}
	return r.Disk.Changed(dir)
}

func (r readOnlyFS) refuse(op, name string) error {
	r.t.Errorf("a reader wants to %s %s", op, name)
	return &fs.PathError{Op: op, Path: name, Err: syscall.EROFS}
}

func (r readOnlyFS) Mkdir(name string) error                { return r.refuse("mkdir", name) }
func (r readOnlyFS) Create(name string) (vfs.File, error)   { return nil, r.refuse("create", name) }
func (r readOnlyFS) Rename(from, _ string) error            { return r.refuse("rename", from) }
func (r readOnlyFS) Remove(name string) error               { return r.refuse("remove", name) }
func (r readOnlyFS) SyncDir(name string) error              { return r.refuse("syncdir", name) }
func (r readOnlyFS) Lock(name, _ string) (io.Closer, error) { return nil, r.refuse("lock", name) }

// List leaves out files that come, go or are replaced while it runs, as some file systems do.
func (r readOnlyFS) List(dir string) ([]string, error) {
	before := r.Files(dir)
	names, err := r.Disk.List(dir)
	r.meanwhile()
	after := r.Files(dir)
	return slices.DeleteFunc(names, func(name string) bool {
		file := filepath.Join(dir, name)
		return !bytes.Equal(before[file], after[file])
	}), err
}

func (r readOnlyFS) ReadFile(name string) ([]byte, error) {
	r.meanwhile()
	return r.Disk.ReadFile(name)
}
func (r readOnlyFS) Map(name string) (vfs.Mapping, error) { r.meanwhile(); return r.Disk.Map(name) }

// openReader opens dataDir for reading.
func openReader(t *testing.T, disk *vfstest.Disk, meanwhile func()) *Node {
	t.Helper()
	return open(t, Options{Dir: dataDir, FS: readOnlyFS{disk, t, meanwhile, nil}, ReadOnly: true})
}

func nothing() {}

// rowsOf returns the number of rows of a table, which tells what must be in them, and reads them
// all.
func rowsOf(n *Node, name string) (int64, error) {
	t, err := n.Table(context.Background(), name)
	if err != nil {
		return 0, err
	}
	return t.Rows(), errors.Join(t.Damage(), stepSample(t.Rows()).compare(t), t.Release())
}

func TestReadersSeeEachChangeAfterRefresh(t *testing.T) {
	disk, now := storedDisk(t)
	early, second := openReader(t, disk, nothing), openReader(t, disk, nothing) // before there is a writer
	writer, err := openDisk(disk)
	must(t, err)
	held, err := early.Table(t.Context(), "two")
	must(t, err)
	for _, s := range script {
		next, ok := s.apply(now)
		if err := s.run(writer); (err == nil) != ok {
			t.Fatalf("%v on %v: %v", s, now, err)
		}
		if ok {
			now = next
		}
		for i, r := range []*Node{early, second, openReader(t, disk, nothing)} {
			must(t, r.Refresh())
			if got, err := read(r); err != nil || !maps.Equal(got, now) {
				t.Errorf("after %v reader %d has %v, %v, want %v", s, i, got, err, now)
			}
		}
	}
	must(t, writer.Drop(t.Context(), "two"))
	must(t, early.Refresh())
	must(t, stepSample(2).compare(held))
	must(t, held.Release())
	must(t, writer.Close())
}

// The directory changes between any two operations of the reader. Whatever it then finds is whole,
// and each name means what it meant at some moment since the reader began to look.
func TestReaderGetsWholeTablesWhileTheyChange(t *testing.T) {
	for seed := range testsize.Of[uint64](5, 30, 100) {
		rng := rand.New(rand.NewPCG(seed, 3))
		disk, now := storedDisk(t)
		writer, err := openDisk(disk)
		must(t, err)
		seen, steps := []state{now}, 0
		r := openReader(t, disk, func() {
			for steps > 0 && rng.IntN(2) == 0 {
				steps--
				s := step{
					op: []string{"load", "drop", "rename", "rename"}[rng.IntN(4)], seed: 1 + rng.Int64N(4),
					name: []string{"one", "two", "three"}[rng.IntN(3)], to: []string{"one", "two", "three"}[rng.IntN(3)],
				}
				next, ok := s.apply(now)
				if ok = ok && s.name != s.to; !ok {
					continue
				}
				must(t, s.run(writer))
				now = next
				seen = append(seen, now)
			}
		})
		for range 20 {
			seen, steps = []state{now}, 4
			must(t, r.Refresh())
			got := state{}
			for _, name := range []string{"one", "two", "three"} {
				rows, err := rowsOf(r, name)
				if errors.Is(err, ErrNoTable) {
					continue
				}
				must(t, err)
				got["t/"+name] = fmt.Sprint(rows)
			}
			for _, name := range []string{"t/one", "t/two", "t/three"} {
				possible := map[string]bool{}
				for _, s := range seen {
					possible[s[name]] = true
				}
				if !possible[got[name]] {
					t.Fatalf("seed %d: %s is %q, but meanwhile there was %v", seed, name, got[name], seen)
				}
			}
		}
		must(t, writer.Close())
	}
}

// A process loads, renames and drops tables until it is killed, while two nodes read them.
func TestReadersOfAnotherProcess(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	n, err := Open(t.Context(), Options{Dir: dir})
	must(t, err)
	must(t, n.Close())
	ctx, killed := context.WithCancel(t.Context())
	var g errgroup.Group
	for range 2 {
		r := open(t, Options{Dir: dir, ReadOnly: true})
		g.Go(func() error {
			for ctx.Err() == nil {
				if err := r.Refresh(); err != nil {
					return err
				}
				for _, name := range r.Tables() {
					if _, err := rowsOf(r, name); err != nil && !errors.Is(err, ErrNoTable) {
						return err
					}
				}
			}
			return nil
		})
	}
	done := runAndKill(t, dir, 0, 600)
	killed()
	must(t, g.Wait())
	if len(done) < 20 {
		t.Errorf("only %d steps were done", len(done))
	}
	before := snapshot(t, dir)
	left, err := read(open(t, Options{Dir: dir, ReadOnly: true}))
	must(t, err)
	if after := snapshot(t, dir); !maps.Equal(after, before) {
		t.Error("the reader has changed files")
	}
	if recovered, err := read(open(t, Options{Dir: dir})); err != nil || !maps.Equal(left, recovered) {
		t.Errorf("the reader saw %v, the next writer sees %v, %v", left, recovered, err)
	}
}

func TestReaderReadsTheCatalogueAgainWhenItMayHaveChanged(t *testing.T) {
	disk, _ := storedDisk(t)
	changed := time.Now().Add(-time.Hour)
	reads := 0
	r := open(t, Options{Dir: dataDir, FS: readOnlyFS{disk, t, func() { reads++ }, &changed}, ReadOnly: true})
	for _, c := range []struct {
		what  string
		after time.Duration // the last change
		again bool
	}{
		{"nothing", 0, false}, {"a change", time.Minute, true}, {"nothing more", 0, false}, {"a change just now", time.Hour, true}, {"perhaps another one", 0, true},
	} {
		changed, reads = changed.Add(c.after), 0
		must(t, r.Refresh())
		if (reads > 0) != c.again {
			t.Errorf("after %s it reads %d files", c.what, reads)
		}
	}
}

func TestReaderRefusesChanges(t *testing.T) {
	disk, want := storedDisk(t)
	r := openReader(t, disk, nothing)
	must(t, stepSample(1).check(r, "one"))
	for _, s := range []step{
		{op: "load", name: "new"}, {op: "drop", name: "one"}, {op: "rename", name: "one", to: "new"},
		{op: "put", name: "new"}, {op: "put", name: "k", to: "other"}, {op: "delete", name: "k"},
	} {
		if err := s.run(r); !errors.Is(err, ErrReadOnly) || !strings.Contains(err.Error(), s.name) {
			t.Errorf("%v: error is %v", s, err)
		}
	}
	wantErr(t, r.Join(t.Context(), NewMesh().Join("node")), ErrReadOnly)
	if got, err := read(r); err != nil || !maps.Equal(got, want) {
		t.Errorf("it has %v, %v, want %v", got, err, want)
	}
}

func TestReaderWaitsForAnotherProcess(t *testing.T) {
	disk := vfstest.NewDisk()
	writer, err := openDisk(disk)
	must(t, err)
	r := openReader(t, disk, nothing)
	var g errgroup.Group
	g.Go(func() error {
		tab, err := r.WaitTable(t.Context(), "t")
		if err != nil {
			return err
		}
		return errors.Join(stepSample(3).compare(tab), tab.Release())
	})
	g.Go(func() error {
		v, err := r.Store().GetAndWait(t.Context(), Key{Name: "k"})
		if err == nil && string(v) != "value" {
			err = fmt.Errorf("the value is %q", v)
		}
		return err
	})
	must(t, stepSample(3).load(writer, "t"))
	must(t, writer.Store().Put(t.Context(), Key{Name: "k"}, []byte("value")))
	must(t, g.Wait())
	must(t, writer.Close())
}

func TestReaderNeedsADirectoryOfOurs(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	for path, want := range map[string]error{filepath.Join(dir, "missing"): fs.ErrNotExist, dir: ErrForeign, file: syscall.ENOTDIR, "": nil} {
		if path == file {
			must(t, os.WriteFile(file, nil, 0o600))
		}
		_, err := Open(t.Context(), Options{Dir: path, ReadOnly: true})
		if err == nil || want != nil && !errors.Is(err, want) || !strings.Contains(err.Error(), path) {
			t.Errorf("%q: error is %v", path, err)
		}
	}
	if files, err := os.ReadDir(dir); len(files) > 1 {
		t.Errorf("there are files %v, %v", files, err)
	}
}
