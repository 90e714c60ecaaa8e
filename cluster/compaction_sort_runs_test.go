package cluster

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
)

// sortModel is a table of which only the runs are known.
type sortModel struct {
	sortPolicy
	runs                      []sortRun
	appends, appended, sorted int
}

// append adds a chunk, and sorts all that is due.
func (m *sortModel) append(t *testing.T, rows int) {
	m.runs = append(m.runs, sortRun{chunkRange{m.appends, m.appends + 1}, rows, false})
	m.appends++
	m.appended += rows
	for due := m.next(m.runs); due != nil; due = m.next(m.runs) {
		run := sortRun{due[0].chunkRange, due[0].rows, true}
		m.sorted += run.rows
		if run.rows > m.maxRows || m.sorted > 2*m.appended || m.onlyFull && m.sorted > m.appended {
			t.Fatalf("%d rows were sorted for %d, the last in %+v", m.sorted, m.appended, run)
		}
		isPart := func(r sortRun) bool { return run.lo <= r.lo && r.hi <= run.hi }
		at := slices.IndexFunc(m.runs, isPart)
		m.runs = slices.Insert(slices.DeleteFunc(m.runs, isPart), at, run)
	}
}

// expectTenth checks the rows that one key reads. A sorted run has at least 16 chunks.
func (m *sortModel) expectTenth(t *testing.T) {
	read := 0
	for _, run := range m.runs {
		if run.isSorted {
			run.rows = min(run.rows/16, column.ChunkRows)
		}
		read += run.rows
	}
	if read > m.appended/10 {
		t.Errorf("with %+v, one key reads %d of %d rows", m.sortPolicy, read, m.appended)
	}
}

func TestSortedRunsAreBoundedAndRowsAreSortedAtMostTwice(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, hasHistory := range []bool{false, true} {
		for _, rowBytes := range []int64{0, 50, 2000} {
			m := sortModel{sortPolicy: newSortPolicy(column.ChunkRows, rowBytes, hasHistory)}
			if int64(m.maxRows)*rowBytes > maxRunBytes {
				t.Errorf("a run has %d rows of %d bytes", m.maxRows, rowBytes)
			}
			for range 1000 {
				m.append(t, 1+r.IntN(60_000))
			}
			m.expectTenth(t)
		}
	}
}

func TestSortedRunsSkipMostRowsAfterAHundredAppends(t *testing.T) {
	for rows := 10_000; rows <= 80_000; rows += 5000 {
		m := sortModel{sortPolicy: newSortPolicy(column.ChunkRows, 50, false)}
		for range 100 {
			m.append(t, rows)
		}
		m.expectTenth(t)
	}
}

func TestSortBacksOff(t *testing.T) {
	var b sortBackoff
	retries := 0
	for range 100 {
		if b.fail(time.Second) {
			retries++
		}
	}
	if retries != rewriteAttempts-1 || b.pause != time.Hour {
		t.Errorf("%d retries, and then a pause of %v", retries, b.pause)
	}
}
