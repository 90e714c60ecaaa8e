package sqltest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// tailModel has the rows of t, as v by n, while a changes the table and b appends to it.
type tailModel struct {
	writers
	*rand.Rand
	seen, tail map[int64]int64
	last       int64
	log        []string
}

func (m *tailModel) do(c *Conn, format string, args ...any) {
	m.Helper()
	m.log = append(m.log, fmt.Sprintf(format, args...))
	m.run(c, m.log[len(m.log)-1])
}

// feed appends rows in all ways, at times enough for compaction. Retention deletes some at once.
func (m *tailModel) feed() {
	for range []int{0, 1, 3, 20}[m.IntN(4)] {
		m.last++
		day := "2100-01-01"
		if m.IntN(5) == 0 {
			day = "1990-01-01"
		} else {
			m.tail[m.last] = 0
		}
		values := fmt.Sprintf("%d, 0, '%s'", m.last, day)
		switch m.IntN(6) {
		case 0:
			m.do(m.b, "BEGIN; INSERT INTO t VALUES (%s); COMMIT", values)
		case 1:
			m.do(m.b, "INSERT INTO t SELECT %s FROM u", values)
		case 2:
			m.do(m.b, "%s", m.loadOnce(fmt.Sprintf("<%d><0><%s>\n", m.last, day)))
		default:
			m.do(m.b, "INSERT INTO t VALUES (%s)", values)
		}
	}
	time.Sleep(time.Duration(m.IntN(2)) * time.Second) // a merge stops waiting for the lock
}

func (m *tailModel) seeTail() {
	maps.Copy(m.seen, m.tail)
	clear(m.tail)
}

func (m *tailModel) check(c *Conn) {
	m.Helper()
	m.log = append(m.log, "SELECT")
	got, rows := map[int64]int64{}, RowsOf(m, c, "SELECT n, v FROM t WHERE day > '2050-01-01'")
	for _, row := range rows {
		got[row[0].Int] = row[1].Int
	}
	if !maps.Equal(got, m.seen) || len(rows) != len(got) {
		m.Fatalf("%d rows: %v\nwant %v", len(rows), got, m.seen)
	}
}

func (m *tailModel) change() {
	rest := m.Int64N(3)
	switch m.IntN(4) {
	case 0:
		m.do(m.a, "DELETE FROM t WHERE n %% 3 = %d", rest)
		maps.DeleteFunc(m.seen, func(n, _ int64) bool { return n%3 == rest })
	case 1:
		m.do(m.a, "UPDATE t SET v = v + 1 WHERE n %% 3 = %d", rest)
		for n := range m.seen {
			if n%3 == rest {
				m.seen[n]++
			}
		}
	case 2:
		m.last++
		m.do(m.a, "INSERT INTO t VALUES (%d, 0, '2100-01-01')", m.last)
		m.seen[m.last] = 0
	case 3:
		m.do(m.a, "SAVEPOINT s; TRUNCATE t; ROLLBACK TO s")
	}
}

func (m *tailModel) transaction() {
	m.feed()
	m.seeTail()
	seesLatest := m.IntN(3) == 0
	if seesLatest {
		m.do(m.a, "BEGIN ISOLATION LEVEL READ COMMITTED; SELECT 1 FROM t FOR UPDATE")
	} else {
		m.do(m.a, "BEGIN")
	}
	m.check(m.a)
	for range 1 + m.IntN(3) {
		m.feed()
		if m.IntN(6) == 0 {
			m.log = append(m.log, "a minute passes")
			time.Sleep(65 * time.Second)
			m.feed()
		}
		m.change()
		if m.IntN(2) == 0 {
			if seesLatest {
				m.seeTail()
			}
			m.check(m.a)
		}
	}
	m.feed()
	if m.IntN(3) == 0 {
		m.do(m.a, "ALTER TABLE t ADD CHECK (n > -%d)", m.last)
	}
	m.do(m.a, "COMMIT")
	m.seeTail()
	m.check(m.b)
}

func TestChangesSpareAppendsThroughCompactionAndRetention(t *testing.T) {
	for seed := range uint64(testsize.Of(1, 3, 20)) {
		withWriters(t, func(w writers) {
			w.create("t (n INT, v INT, day DATE)")
			w.run(w.a, "ALTER TABLE t SET (retain = '1 day', retain_by = day)")
			m := &tailModel{writers: w, Rand: NewRand(seed), seen: map[int64]int64{}, tail: map[int64]int64{}}
			defer func() {
				if w.Failed() {
					w.Logf("seed %d:\n%s", seed, strings.Join(m.log, "\n"))
				}
			}()
			for range 10 {
				m.log = nil
				m.transaction()
			}
		})
	}
}

func TestATailIsMergedBesideALongChange(t *testing.T) {
	withWriters(t, func(w writers) {
		w.run(w.a, "INSERT INTO t VALUES (2, 0), (3, 0); BEGIN; DELETE FROM t WHERE n = 2")
		for range 100 {
			w.run(w.b, "BEGIN; INSERT INTO t VALUES (2, 1); COMMIT")
		}
		time.Sleep(time.Second)
		if chunks := len(RowsOf(w, w.b, "SHOW CHUNKS FROM t")); chunks > 30 {
			w.Errorf("t has %d chunks", chunks)
		}
		Expect(w, w.a, "COMMIT\nSELECT COUNT(*) FROM t => 102")
		if w.options != "" {
			Expect(w, w.a, "SELECT deleted FROM (SHOW HISTORY t) ORDER BY version DESC LIMIT 1 => 1")
		}
	})
}
