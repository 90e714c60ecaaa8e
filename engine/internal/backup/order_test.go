package backup

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// backUpAhead lets an hour pass before each backup, whose clock is some days ahead.
func (p *testPlace) backUpAhead(days ...int) (names []string) {
	for i, n := range days {
		time.Sleep(time.Hour)
		p.now = time.Now().AddDate(0, 0, n)
		w := p.begin(floatTable{{float64(i)}})
		p.commit(w)
		names = append(names, nameOf(w.Time, w.encode()))
	}
	return names
}

func (p *testPlace) expectBackups(want ...string) {
	p.t.Helper()
	if got, err := p.Backups(p.t.Context()); !slices.Equal(got, want) {
		p.t.Errorf("got %q, %v, want %q", got, err, want)
	}
	p.must(p.verify())
}

func TestBackupsKeepTheirOrderWhateverTheClocksSay(t *testing.T) {
	for _, days := range [][]int{{0, 900, 0, 0}, {9, 9, 9, 0}, {9, 900, 9, 0}, {900, 0, 9, 0}} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestPlace(t)
			names := p.backUpAhead(days...)
			p.expectBackups(names...)
			r, err := NewReader(t.Context(), p.dir, Choice{})
			p.must(err)
			r.Close()
			if !r.Time.Equal(TimeOf(names[3])) || r.Skipped != nil {
				t.Errorf("%v: read the backup of %v, with %q", days, r.Time, r.Skipped)
			}
			p.prune(Retention{Count: 1})
			p.expectBackups(names[3])
			p.backUpAhead(0)
			p.prune(Retention{Count: 1})
			if left, _ := p.namesIn(t.Context(), orderDir); len(left) > 0 {
				t.Errorf("%q are left", left)
			}
		})
	}
}

func TestAPeriodKeepsTheBackupOfASlowClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPlace(t)
		names := p.backUpAhead(0, 9, 0, 9)
		time.Sleep(9 * 24 * time.Hour)
		p.prune(Retention{Since: new(time.Now().AddDate(0, 0, -1))})
		p.expectBackups(names[1:]...)
		if got, err := (Choice{Time: new(TimeOf(names[1]))}).among(names[1:]); got != names[1] {
			t.Errorf("AT chooses %s, %v", got, err)
		}
	})
}

func TestPruneDoesNotCountABackupOfTheFuture(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPlace(t)
		names := p.backUpAhead(0, 900, 0)
		p.must(os.RemoveAll(filepath.Join(p.dir, orderDir))) // older clients write none
		if got := p.prune(Retention{Count: 1}); got.Future != names[1] {
			t.Errorf("got %+v", got)
		}
		p.expectBackups(names[2], names[1])
	})
}

func TestEqualBackupsOfTheSameMicrosecondAreAllKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPlace(t)
		at := time.Now()
		begin := func() *Writer {
			p.now = at.Add(-time.Second + time.Nanosecond)
			return p.begin(oldTable)
		}
		first, besideFirst := begin(), begin()
		p.commit(first)
		p.prune(Retention{Count: 9}) // removes the markers with the time of the first
		p.commit(besideFirst)
		p.commit(begin())
		var racing sync.WaitGroup
		for range 5 {
			racing.Go(func() {
				w, err := p.NewWriter(t.Context(), at.Add(-time.Hour), func(int) {})
				if err == nil {
					defer w.Close(t.Context())
					_, err = w.Commit(t.Context())
				}
				if err != nil {
					t.Error(err)
				}
			})
		}
		racing.Wait()
		if all, err := p.Backups(t.Context()); len(all) != 8 {
			t.Errorf("the backups are %q, %v", all, err)
		}
		if left, err := p.markers(t.Context(), backupMarker); len(left) > 0 || err != nil {
			t.Errorf("the markers are %q, %v", left, err)
		}
	})
}
