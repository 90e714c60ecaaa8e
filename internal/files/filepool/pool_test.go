package filepool

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/internal/files/objstore"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const limit = 3

// newFiles returns a set of files, each of which has its path as its content.
func newFiles(t *testing.T, p *pool, n int) (files []*File) {
	dir, set := t.TempDir(), p.newSet(n, limit)
	for i := range n {
		path := filepath.Join(dir, fmt.Sprint(i))
		errWrite := errors.Join(os.WriteFile(path, []byte(path), 0o600), os.Chtimes(path, time.Time{}, time.Unix(1, 0)))
		open, errOpen := os.Open(path)
		f, err := set.Add(open)
		if err := errors.Join(errWrite, errOpen, err); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		files = append(files, f)
	}
	return files
}

func read(f *File) error {
	b := make([]byte, f.Size())
	if _, err := f.ReadAt(b, 0); err != nil {
		return err
	} else if string(b) != f.Name() {
		return fmt.Errorf("%s has %q", f.Name(), b)
	}
	return nil
}

func overwrite(path string) error {
	return os.WriteFile(path, []byte(strings.ToUpper(path)), 0o600)
}

var changes = map[string]func(path string) error{
	"deleted":     os.Remove,
	"overwritten": overwrite,
	"longer":      func(path string) error { return os.WriteFile(path, []byte(strings.ToUpper(path)+"more"), 0o600) },
	"shortened":   func(path string) error { return os.Truncate(path, 1) },
	"replaced":    func(path string) error { return errors.Join(overwrite(path+"~"), os.Rename(path+"~", path)) },
	"a folder":    func(path string) error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o700)) },
}

func TestAChangeOfOneOfManyFilesIsAnError(t *testing.T) {
	for name, change := range changes {
		p := newPool()
		large, closedOfSmall := newFiles(t, p, 2*limit), newFiles(t, newPool(), 1)[0]
		newFiles(t, closedOfSmall.set.pool, limit)
		for _, f := range []*File{large[len(large)-1], large[0], closedOfSmall} { // the first is still open
			if err := change(f.Name()); err != nil {
				t.Fatal(err)
			}
			if !f.IsUnreadable() {
				t.Errorf("%s: %s seems readable", name, f.Name())
			}
			wasOpen := f.open != nil
			err := read(f)
			if wasOpen && err == nil {
				continue // a coarse clock may hide that it was unlinked, but the content is the old one
			}
			if !errors.Is(err, objstore.ErrChanged) || !strings.Contains(err.Error(), f.Name()) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if err := read(large[1]); err != nil || large[1].IsUnreadable() {
			t.Errorf("%s: another file fails: %v", name, err)
		}
	}
}

func TestOneOfManyFilesMayGrow(t *testing.T) {
	for _, f := range newFiles(t, newPool(), 2*limit) {
		log, err := os.OpenFile(f.Name(), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		_, err = log.WriteString("one more line")
		if err := errors.Join(err, log.Close(), read(f)); err != nil {
			t.Error(err)
		}
	}
}

func TestFewFilesOutliveTheirPathsBesideMany(t *testing.T) {
	if isWindows {
		t.Skip("no file stays open on Windows")
	}
	p := newPool()
	few, many := newFiles(t, p, limit-1), newFiles(t, p, 10*limit)
	if err := errors.Join(changes["deleted"](few[0].Name()), changes["replaced"](few[1].Name())); err != nil {
		t.Fatal(err)
	}
	for _, f := range append(many, few...) {
		if err := read(f); err != nil || f.IsUnreadable() {
			t.Errorf("%s is unreadable: %v", f.Name(), err)
		}
	}
}

func TestAPoolThatClosesIdleFilesLetsThemBeReplaced(t *testing.T) {
	for name, change := range changes {
		p := newPool()
		p.closesIdle = true
		files := newFiles(t, p, 1)
		if err := read(files[0]); err != nil || p.open+countOpen(p, files) != 0 {
			t.Fatalf("%d files are open: %v", p.open, err)
		}
		if err := change(files[0].Name()); err != nil {
			t.Fatal(err)
		}
		if err := read(files[0]); !errors.Is(err, objstore.ErrChanged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestReadersStayWithinTheLimit(t *testing.T) {
	p := newPool()
	files := append(newFiles(t, p, 4*limit), newFiles(t, p, limit)...)
	var readers sync.WaitGroup
	for r := range 4 * limit {
		readers.Go(func() {
			for i := range 300 {
				f := files[(r/2+i)%len(files)]
				if r == 0 && i == 150 {
					files[0].Close()
				}
				if err := read(f); err != nil && !(f == files[0] && errors.Is(err, fs.ErrClosed)) {
					t.Error(err)
				}
				if n := countOpen(p, files); n > limit {
					t.Errorf("%d files are open", n)
				}
			}
		})
	}
	readers.Wait()
	for _, f := range files {
		if err := f.Close(); err != nil || !errors.Is(read(f), fs.ErrClosed) {
			t.Errorf("%s is not closed: %v", f.Name(), err)
		}
	}
	if p.open != 0 || countOpen(p, files) != 0 {
		t.Errorf("%d descriptors are left", p.open)
	}
}

func countOpen(p *pool, files []*File) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range files {
		if f.open != nil {
			n++
		}
	}
	return n
}
