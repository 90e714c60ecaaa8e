package backup

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/internal/files/objstore"
)

func (p *testPlace) prune(keep Retention) Pruned {
	p.t.Helper()
	pruned, err := p.Prune(p.t.Context(), keep)
	p.must(err)
	return pruned
}

// hookedFolder calls a function before it removes a file, which an error prevents.
type hookedFolder struct {
	objstore.Folder
	before func(name string) error
}

func (f hookedFolder) Remove(ctx context.Context, name string) error {
	if err := f.before(name); err != nil {
		return err
	}
	return f.Folder.Remove(ctx, name)
}

// pruneWith keeps one backup, and calls a function before each removal.
func (p *testPlace) pruneWith(before func(name string) error) (Pruned, error) {
	return (&Place{folder: hookedFolder{p.folder, before}}).Prune(p.t.Context(), Retention{Count: 1})
}

// twoBackups returns a place whose first backup is oldTable.
func twoBackups(t *testing.T) *testPlace {
	p := newTestPlace(t)
	p.backUp(oldTable)
	p.backUp(floatTable{{2}})
	return p
}

var oldTable = floatTable{{1}}

func TestAKilledPruneDamagesNothing(t *testing.T) {
	for removals := range int32(4) { // the index, the column, the copy and the marker
		synctest.Test(t, func(t *testing.T) {
			p := twoBackups(t)
			var count atomic.Int32
			_, _ = p.pruneWith(func(string) error {
				if count.Add(1) > removals {
					return errors.New("killed")
				}
				return nil
			})
			p.must(p.verify())
			p.backUp(oldTable)
			p.prune(Retention{Count: 1})
			p.must(p.verify())
			if left, _ := filepath.Glob(filepath.Join(p.dir, "*", "*")); len(left) != 3 {
				t.Errorf("the files are %q", left)
			}
		})
	}
}

func TestABackupMayBeginAtAnyStepOfPrune(t *testing.T) {
	for _, dir := range []string{indexDir, columnsDir, markersDir} {
		synctest.Test(t, func(t *testing.T) {
			p := twoBackups(t)
			var writer sync.WaitGroup
			_, err := p.pruneWith(func(name string) error {
				if filepath.Dir(name) == dir {
					writer.Go(func() { p.commit(p.begin(oldTable)) })
					synctest.Wait()
				}
				return nil
			})
			writer.Wait()
			p.must(errors.Join(err, p.verify()))
		})
	}
}

func TestPruneLeavesTheFilesOfARunningBackup(t *testing.T) {
	p := twoBackups(t)
	w := p.begin(oldTable)
	if got := p.prune(Retention{Since: &p.now}); got.Removed != 1 || got.Files != 0 || got.Obstacle == "" {
		t.Errorf("got %+v", got)
	}
	p.commit(w)
	p.must(p.verify())
}

func TestOnlyAStalledBackupIsTakenForKilled(t *testing.T) {
	for _, stalls := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := twoBackups(t)
			w := p.begin(oldTable)
			time.Sleep(markerLifetime * 2 / 3)
			if !stalls {
				p.must(w.Add(t.Context(), "u", oldTable))
			}
			time.Sleep(markerLifetime * 2 / 3)
			got := p.prune(Retention{Count: 1})
			if _, err := w.Commit(t.Context()); (err != nil) != stalls || (got.Files > 0) != stalls {
				t.Errorf("stalls %v: %+v, %v", stalls, got, err)
			}
			p.must(p.verify())
		})
	}
}

func TestPruneLeavesTheNewFilesOfAnOlderClient(t *testing.T) {
	p := twoBackups(t)
	p.must(os.RemoveAll(filepath.Join(p.dir, copiesDir)))
	w := p.begin(floatTable{{3}})
	w.Close(t.Context()) // that client has no marker
	if got := p.prune(Retention{Count: 1}); got.Files != 1 {
		t.Errorf("got %+v", got)
	}
	index := w.encode()
	p.must(w.putDurably(t.Context(), indexDir, nameOf(w.Time, index), index))
	p.must(p.verify())
}

func TestPruneRemovesNothingIfTheLatestBackupIsDamaged(t *testing.T) {
	for _, damage := range []func(string) error{os.Remove, func(path string) error { return os.Truncate(path, 1) }} {
		p := twoBackups(t)
		p.must(damage(filepath.Join(p.dir, p.backUp(floatTable{{3}})[0].name())))
		_, err := p.pruneWith(func(name string) error { return errors.New("it removes " + name) })
		if !errors.Is(err, errMissing) {
			t.Errorf("got %v", err)
		}
	}
}

// laggingFolder lists no markers yet.
type laggingFolder struct{ objstore.Folder }

func (f laggingFolder) Names(ctx context.Context, dir string) ([]string, error) {
	if dir == markersDir {
		return nil, nil
	}
	return f.Folder.Names(ctx, dir)
}

func TestAStoreThatListsLateTakesBackupsAndLosesNoFile(t *testing.T) {
	p := twoBackups(t)
	p.folder = laggingFolder{p.folder}
	w := p.begin(oldTable)
	p.prune(Retention{Count: 1})
	p.commit(w)
	p.must(p.verify())
}

func TestPruneOutlastsASlowStoreButNotAStalledOne(t *testing.T) {
	for slowCalls, fails := range map[int32]bool{3: false, 1000: true} {
		synctest.Test(t, func(t *testing.T) {
			var calls atomic.Int32
			p := twoBackups(t)
			pruned, err := p.pruneWith(func(name string) error {
				if strings.HasPrefix(name, columnsDir) && calls.Add(1) <= slowCalls {
					time.Sleep(batchTimeout + time.Second)
					return context.DeadlineExceeded
				}
				return nil
			})
			if fails != (err != nil) || !fails && pruned.Files != 2 {
				t.Errorf("after %d slow calls: %+v, %v", slowCalls, pruned, err)
			}
			p.must(p.verify())
		})
	}
}
