//go:build unix

package chaos

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// A batch is a number, and the rows that follow from it: (b, i, x) for all i below batchRows(b),
// where x is i·b. Each statement that adds rows adds a new batch. So a batch is in a table as a
// whole and once, or not at all.

// allRows is the number of rows of the table numbers, and of the largest batches.
const allRows = 280_000 // several chunks

func batchRows(b int) int {
	if b%20 == 0 {
		return allRows
	}
	return 100 + b*7919%5000
}

// updated is what an UPDATE adds to the number of a batch, which keeps its number of rows.
const updated = 1_000_000

// content lists the batches of a table, in order. nil means that there is no such table.
type content []int

// with returns c with a further batch.
func (c content) with(b int) content { return slices.Sorted(slices.Values(append(slices.Clip(c), b))) }

// question is a query of a table, and the answer that follows from its content.
type question struct {
	query  string // with %s for the table
	answer func(content) string
}

// perBatch returns the answer with a line for each batch.
func perBatch(line func(b int) string) func(content) string {
	return func(c content) string {
		var lines strings.Builder
		for _, b := range c {
			lines.WriteString(line(b))
		}
		return lines.String()
	}
}

// questions begins with one whose answer shows the whole content.
var questions = []question{
	{"SELECT b, COUNT(*) n, SUM(x) s FROM %s GROUP BY b ORDER BY b", perBatch(func(b int) string {
		n := batchRows(b)
		return fmt.Sprintf("%d\t%d\t%d\n", b, n, n*(n-1)/2*b)
	})},
	{"SELECT COUNT(*) n, MAX(b) m FROM %s", func(c content) string {
		n := 0
		for _, b := range c {
			n += batchRows(b)
		}
		return fmt.Sprintf("%d\t%d\n", n, slices.Max(c))
	}},
	{"SELECT t.b, SUM(numbers.i) s FROM %s t JOIN numbers ON t.i = numbers.i WHERE numbers.i %% 10 = 0 GROUP BY t.b ORDER BY t.b",
		perBatch(func(b int) string {
			n := (batchRows(b) + 9) / 10
			return fmt.Sprintf("%d\t%d\n", b, n*(n-1)/2*10)
		})},
	{"SELECT i, x FROM %s ORDER BY x DESC, i LIMIT 1", func(c content) string {
		best := slices.MaxFunc(c, func(a, b int) int { return cmp.Compare((batchRows(a)-1)*a, (batchRows(b)-1)*b) })
		i := batchRows(best) - 1
		return fmt.Sprintf("%d\t%d\n", i, i*best)
	}},
}

// noTable is the answer of a table that does not exist.
const noTable = "no such table"

func (q question) of(c content) string {
	if c == nil {
		return noTable
	}
	return q.answer(c)
}

// table is what the test knows of the table of a name. A name is never used for a second one.
type table struct {
	name string
	use  sync.RWMutex // held by statements: many queries, or one change

	mu sync.Mutex
	// may has what the table may contain. There are two entries after a change whose outcome is not
	// known, or which not all nodes have heard of. Then the table does not change until all nodes
	// agree.
	may []content
	// sure means that the last entry of may is right, although some nodes may not know it yet.
	sure bool
}

func (t *table) contents() (may []content, sure bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.may, t.sure
}

// gone reports whether there is certainly no such table.
func (t *table) gone() bool {
	may, _ := t.contents()
	return len(may) == 1 && may[0] == nil
}

// settle sets what the table contains for certain, or may contain.
func (t *table) settle(sure bool, may ...content) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.may, t.sure = may, sure
}

// change is a statement, and what tables contain after it.
type change struct {
	text  string
	after map[*table]content // all of them are locked
	file  string             // that it loads, or ""
}

// done notes how a change has ended, and lets others use its tables. If apart, some nodes may not
// have heard of it.
func (c change) done(err error, apart bool) {
	for t, after := range c.after {
		if err == nil && !apart {
			t.settle(true, after)
		} else {
			t.settle(err == nil, t.may[0], after)
		}
		t.use.Unlock()
	}
}

// tables are those that exist, or may exist.
type tables struct {
	dir string // for files to load

	mu    sync.Mutex
	list  []*table
	batch int // the last one; at least 1, because a column of 0 and 1 in a file is BOOL
	named int // number of names used
}

// add returns a new table, which is locked and does not exist yet.
func (ts *tables) add() *table {
	ts.named++
	t := &table{name: fmt.Sprintf("t%d", ts.named), may: []content{nil}}
	t.use.Lock()
	ts.list = append(ts.list, t)
	return t
}

// all returns the tables that exist or may exist.
func (ts *tables) all() []*table {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.list = slices.DeleteFunc(ts.list, func(t *table) bool {
		if !t.gone() || !t.use.TryLock() {
			return false
		}
		defer t.use.Unlock()
		return t.gone() // a statement may have just made it
	})
	return slices.Clone(ts.list)
}

// wanted is about how many tables there are. Tables whose content is not certain are not changed.
// So while nodes are apart there are more and more, but at most this many.
const (
	wanted = 25
	most   = 150
)

// change returns a random change. Its text is empty if there are too many tables. Files that it
// loads are in ts.dir.
func (ts *tables) change(r *rand.Rand) (change, error) {
	known := ts.all()
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.batch++
	b := ts.batch
	// With the column pad, which does not compress, the table is wide enough for patches.
	rows := fmt.Sprintf("SELECT %d AS b, i, i * %[1]d AS x, MD5(CONCAT(i)) AS pad FROM numbers WHERE i < %d",
		b, batchRows(b))

	for _, i := range r.Perm(len(known)) {
		t := known[i]
		if r.IntN(2*wanted) > len(known) || !t.use.TryLock() {
			continue
		}
		may, _ := t.contents()
		if len(may) > 1 || may[0] == nil {
			t.use.Unlock()
			continue
		}
		old := may[0]
		at := r.IntN(len(old))
		others := slices.Delete(slices.Clone(old), at, at+1)
		switch r.IntN(9) {
		case 0:
			return change{text: fmt.Sprintf("CREATE OR REPLACE TABLE %s AS %s", t.name, rows), after: map[*table]content{t: {b}}}, nil
		case 1:
			renamed := ts.add()
			return change{text: fmt.Sprintf("ALTER TABLE %s RENAME TO %s", t.name, renamed.name), after: map[*table]content{t: nil, renamed: old}}, nil
		case 2, 3:
			return change{text: "DROP TABLE " + t.name, after: map[*table]content{t: nil}}, nil
		case 4:
			text := fmt.Sprintf("UPDATE %s SET b = b + %d, x = x + i * %[2]d WHERE b = %d", t.name, updated, old[at])
			return change{text: text, after: map[*table]content{t: others.with(old[at] + updated)}}, nil
		case 5, 6:
			if len(others) > 0 {
				return change{text: fmt.Sprintf("DELETE FROM %s WHERE b = %d", t.name, old[at]), after: map[*table]content{t: others}}, nil
			}
		}
		return change{text: fmt.Sprintf("INSERT INTO %s %s", t.name, rows), after: map[*table]content{t: old.with(b)}}, nil
	}

	if len(known) >= most {
		return change{}, nil
	}
	t := ts.add()
	after := map[*table]content{t: {b}}
	if r.IntN(2) == 0 {
		return change{text: fmt.Sprintf("CREATE TABLE %s AS %s", t.name, rows), after: after}, nil
	}
	path, err := ts.write(b, batchRows(b))
	return change{fmt.Sprintf("LOAD '%s' INTO %s (b, i, x, pad)", path, t.name), after, path}, err
}

// write writes the rows of a batch to a file, and returns its path.
func (ts *tables) write(b, rows int) (string, error) {
	var text strings.Builder
	for i := range rows {
		fmt.Fprintf(&text, "<%d><%d><%d><pad>\n", b, i, i*b)
	}
	path := filepath.Join(ts.dir, fmt.Sprintf("batch%d.sor", b))
	return path, os.WriteFile(path, []byte(text.String()), 0o600)
}
