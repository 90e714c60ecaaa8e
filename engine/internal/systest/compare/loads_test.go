package compare

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

var (
	loads    = flag.Int("loads", 4000, "how many loads to compare")
	onlyLoad = flag.Int("load", 0, "compare only the load with this number, and print it")
)

// largeSizes are the rows of a large load. One that is too slow in the release tries the next.
var largeSizes = []int{300_000, 60_000, 10_000}

// loadRig has both programs, and a folder whose files they may read.
type loadRig struct {
	t               *testing.T
	dir             string
	writer          *engine.Engine // see writeFiles
	tested, release *server
}

func TestLoads(t *testing.T) {
	const workers = 2 // one computes while the other waits for the disk
	current := programs.Current(t, "compare-loads")
	first, last := 1, *loads
	if *onlyLoad != 0 {
		first, last = *onlyLoad, *onlyLoad
	}
	t.Logf("SEED=%d, loads %d to %d", *seed, first, last)
	var (
		taken  atomic.Int64
		all    sync.WaitGroup
		counts tally
		found  findings
	)
	var rigs []loadRig
	for range workers {
		root := t.TempDir()
		r := loadRig{
			t: t, dir: filepath.Join(root, "files"), writer: enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"}),
			tested:  newServer(t, current, "--files", root),
			release: newServer(t, programs.Releases[len(programs.Releases)-1], "--files", root),
		}
		t.Cleanup(func() { os.Remove(r.release.node.Log) }) // so that a panic of the release does not fail the test
		rigs = append(rigs, r)
	}
	for _, r := range rigs {
		all.Go(func() {
			for number := first + int(taken.Add(1)) - 1; number <= last; number = first + int(taken.Add(1)) - 1 {
				r.compare(number, &counts, &found)
			}
		})
	}
	all.Wait()
	t.Logf("SEED=%d:%s", *seed, &counts)
	for _, in := range intentions {
		t.Logf("%6d times as intended: %s", found.intended[in.words], in.words)
	}
	if len(found.groups) > 0 {
		t.Errorf("Loads have changed: - is the release, + this program, and the number in brackets counts the loads.\n"+
			"Mend each, or add it to docs/compatibility.md and load_intended_test.go.\n%s\n"+
			"alone: make compare-loads SEED=%d LOAD=n", &found, *seed)
	}
	if unjudged := len(slices.Concat(counts.of[releasesFail], counts.of[allFail])); unjudged > 5+(last-first)/3 {
		t.Errorf("the release refuses %d of the loads", unjudged)
	}
}

func (r loadRig) compare(number int, counts *tally, found *findings) {
	for i, rows := range largeSizes {
		l := generateLoad(*seed, number, rows)
		l.writeFiles(r.t, r.writer, r.dir)
		var before, now loaded
		v, details := judge(r.trial(r.tested, l, &now), []trial{r.trial(r.release, l, &before)})
		if v == releasesAreSlow && i+1 < len(largeSizes) {
			continue
		}
		if *onlyLoad != 0 {
			r.t.Logf("%s\n%s\nrelease: %q\ntested:  %q", l, details, before, now)
		}
		for _, f := range l.files {
			f.rows = nil // the findings keep the load
		}
		switch {
		case v == slower:
			was, is, _ := strings.Cut(details, "\n")
			found.add(l, []change{{of: ofTime, before: was, now: is}})
		case v.isFinding() && found.add(l, r.changes(l, before, now)):
			v = asIntended
		}
		counts.add(v, number, i > 0)
		return
	}
}

// changes returns how a load has changed. An INSERT is also held against a COPY, and the strings
// of Parquet against CSV.
func (r loadRig) changes(l *load, before, now loaded) []change {
	copied, ofCSV := loaded{err: "not run"}, loaded{err: "not run"}
	if l.way == byInsert {
		other := *l
		other.way = byCopy
		r.trial(r.tested, &other, &copied)(time.Minute)
	} else if l.stored == "TEXT" && !isLarge(l.number) {
		other := generateLoad(*seed, l.number, 0)
		other.format = "csv"
		other.writeFiles(r.t, r.writer, r.dir)
		r.trial(r.tested, other, &ofCSV)(time.Minute)
	}
	all := changesBetween(before, now)
	for i, c := range all {
		all[i].isLikeCopy, all[i].isLikeCSV = c.agrees(now, copied), c.agrees(now, ofCSV)
		all[i].errorOfCopy = copied.err
	}
	return all
}

// trial runs a load, and keeps its result in last. The rows of its outcome have the stored values,
// and then the warnings.
func (r loadRig) trial(s *server, l *load, last *loaded) trial {
	withoutFolder := strings.NewReplacer(r.dir+string(filepath.Separator), "")
	return func(limit time.Duration) outcome {
		o := s.run(l.query(r.dir), limit)
		*last = loaded{}
		if o.hasAnswer() {
			last.rows, o.err = storedRows(r.t.Context(), s.client, l)
		}
		if o.err != nil {
			last.err, _, _ = strings.Cut(withoutFolder.Replace(o.err.Error()), "\n")
		}
		for _, w := range o.warnings {
			last.warnings = append(last.warnings, withoutFolder.Replace(w))
		}
		slices.Sort(last.warnings)
		o.rows = nil
		for _, text := range slices.Concat(last.rows, last.warnings) {
			o.rows = append(o.rows, []engine.Value{enginetest.ValueOf(text)})
		}
		return o
	}
}

// storedRows returns the rows of the table, or some of a large one, with all digits. The column v
// also has its text, which may show a spelling that its value hides.
func storedRows(ctx context.Context, db engine.Querier, l *load) (all []string, _ error) {
	sql := "SELECT * FROM t"
	if isLarge(l.number) {
		sql = "SELECT id, v, CAST(v AS TEXT) FROM t WHERE id % 997 = 0 OR v IS NULL"
	} else if l.layout == "" {
		sql = "SELECT id, v, CAST(v AS TEXT) FROM t"
	}
	rows, err := fetch(ctx, db, sql)
	for _, row := range rows {
		var cells []string
		for _, v := range row {
			if v.Valid && v.Type == engine.String {
				cells = append(cells, fmt.Sprintf("%#q", v.Str))
			} else {
				cells = append(cells, v.String())
			}
		}
		all = append(all, strings.Join(slices.Compact(cells), ", "))
	}
	return all, err
}
