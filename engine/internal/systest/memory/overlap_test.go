package memory

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

func TestAQueryRunsBesideAnEndlessOneAndThoseThatWaitForIt(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 2})
	queries := []string{strings.Replace(longList, "130000", "30000", 1), manyGroups, sortedRows}
	var want []string
	for _, q := range queries {
		want = append(want, Text(t, e, q, false))
	}
	stop := smallHog.start(t, e)
	defer stop()
	ctx, cancel := context.WithCancel(t.Context())
	var waiting sync.WaitGroup
	defer waiting.Wait()
	defer cancel()
	tooLong := strings.Replace(longList, "130000", "260000", 1) // it fits only alone
	for range 2 {
		waiting.Go(func() { _ = ErrorOf(e.Query(ctx, tooLong)) })
	}
	WaitFor(t, func() bool { return e.Waits().ForMemory == 2 })
	for i, q := range queries {
		if got := Text(t, e, q, false); got != want[i] {
			t.Errorf("%s: %s", q, Head(got))
		}
	}
}

// meeting lets queries wait for each other within their plans.
type meeting struct {
	missing atomic.Int64
	all     chan struct{}
	calls   atomic.Int64
}

var currentMeeting atomic.Pointer[meeting]

// MEET(i, at) returns i. If that is at, it waits until all queries have come so far.
var _ = RegisterFunc("MEET", func(args struct{ I, At int64 }) (int64, error) {
	if m := currentMeeting.Load(); m != nil && args.I == args.At {
		m.calls.Add(1)
		if m.missing.Add(-1) == 0 {
			close(m.all)
		}
		<-m.all
	}
	return args.I, nil
})

// checkTwoThatMeet runs a query with MEET alone, and then twice at the same time. It returns how
// often these have come to the meeting.
func checkTwoThatMeet(t *testing.T, e *Engine, query string) int64 {
	t.Helper()
	want := Text(t, e, query, false)
	if strings.Contains(want, "error") {
		t.Fatal(want)
	}
	m := &meeting{all: make(chan struct{})}
	m.missing.Store(2)
	currentMeeting.Store(m)
	defer currentMeeting.Store(nil)
	var clients sync.WaitGroup
	for range 2 {
		clients.Go(func() {
			if got := Text(t, e, query, false); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
	clients.Wait()
	checkNothingLeft(t, e, 0)
	return m.calls.Load()
}

func TestOfTwoQueriesThatLackEachOthersMemoryOneRestarts(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 1})
	query := "SELECT LENGTH(GROUP_CONCAT('the row with the number ' || MEET(i, 130000))) FROM RANGE(260000) r(i)"
	if calls := checkTwoThatMeet(t, e, query); calls < 3 {
		t.Errorf("the queries have run %d times", calls)
	}
}

func TestALaterInputOfAUnionRestartsAlone(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 1})
	query := "SELECT 0 UNION ALL SELECT LENGTH(GROUP_CONCAT('the row with the number ' || MEET(i, 130000))) FROM RANGE(260000) r(i)"
	if calls := checkTwoThatMeet(t, e, query); calls < 3 {
		t.Errorf("the queries have run %d times", calls)
	}
}

func TestOfTwoQueriesThatLackEachOthersDiskOneRestarts(t *testing.T) {
	e := OpenEngine(t, Options{Memory: 8 << 20, Threads: 1, TempLimit: 44 << 20})
	query := "SELECT COUNT(*), MAX(n) FROM (SELECT ROW_NUMBER() OVER (ORDER BY MD5(MEET(i, 290000)::TEXT)) n FROM RANGE(300000) r(i))"
	if calls := checkTwoThatMeet(t, e, query); calls < 3 {
		t.Errorf("the queries have run %d times", calls)
	}
}

func TestAQueryWithNextvalRestarts(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 1})
	RunAll(t, e, "CREATE SEQUENCE numbers")
	checkTwoThatMeet(t, e, `SELECT NEXTVAL('numbers') > 0,
		LENGTH(GROUP_CONCAT('the row with the number ' || MEET(i, 130000))) FROM RANGE(260000) r(i)`)
}

func TestAQueryThatFitsAloneNeedsNoFolderForTemporaryFiles(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 1})
	Core(e).Space.Create = func() (tempfile.Storage, error) { return nil, fs.ErrPermission }
	cursor, err := e.Query(t.Context(), strings.Replace(sortedRows, "90000", "110000", 1))
	if err != nil || !cursor.Next() {
		t.Fatal(err)
	}
	defer cursor.Close()
	RunAll(t, e, "SELECT MAX(n) FROM (SELECT ROW_NUMBER() OVER (ORDER BY MD5(i::TEXT)) n FROM RANGE(100000) r(i))")
}

var nestedEngine atomic.Pointer[Engine]

const tooLargeForDisk = "SELECT MAX(n) FROM (SELECT ROW_NUMBER() OVER (ORDER BY MD5(%s::TEXT)) n FROM RANGE(300000) r(i))"

// AFTER_A_FAILURE(i) returns i. If that is 0, it first runs a query that fails.
var _ = RegisterFunc("AFTER_A_FAILURE", func(i int64) (int64, error) {
	if i == 0 {
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		err := ErrorOf(nestedEngine.Load().Query(ctx, fmt.Sprintf(tooLargeForDisk, "i")))
		if !errors.Is(err, ErrOutOfMemory) {
			return 0, err
		}
	}
	return i, nil
})

func TestAQueryThatLacksDiskDoesNotWaitForTheOneThatHasCalledIt(t *testing.T) {
	e := OpenEngine(t, Options{Memory: 8 << 20, Threads: 1, TempLimit: 1 << 20})
	nestedEngine.Store(e)
	err := ErrorOf(e.Query(t.Context(), fmt.Sprintf(tooLargeForDisk, "AFTER_A_FAILURE(i)")))
	if !errors.Is(err, ErrOutOfMemory) {
		t.Error(err)
	}
}

func TestAnIdleCursorTakesLittleDiskAndMemory(t *testing.T) {
	for name, query := range map[string]string{
		"a join without an end": "SELECT * FROM RANGE(1000000000000) a(i) JOIN (SELECT i k, 'row ' || i FROM RANGE(60000) r(i)) ON i % 60000 = k",
		"a sort that spills":    "SELECT i, 'the row with the number ' || i FROM RANGE(800000) r(i) ORDER BY i * 7919 % 800001",
	} {
		t.Run(name, func(t *testing.T) {
			e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 2})
			want := Text(t, e, longList, false)
			rows, err := e.Query(t.Context(), query)
			if err != nil || !rows.Next() {
				t.Fatal(err, rows.Err())
			}
			defer rows.Close()
			stop := smallHog.start(t, e)
			RunAll(t, e, manyGroups) // lacks memory
			stop()
			if got := Text(t, e, longList, false); got != want {
				t.Error(got)
			}
			if unread := Core(e).Space.Unread.Load(); unread > sharedMemory {
				t.Errorf("%d bytes of its rows are on disk", unread)
			}
		})
	}
}

func TestManyIdleCursorsLeaveMostOfTheMemory(t *testing.T) {
	e := OpenEngine(t, Options{Memory: 64 << 20, Threads: 2, Dir: t.TempDir()})
	RunAll(t, e, "CREATE TABLE t AS SELECT i, MD5(i::TEXT) s FROM RANGE(400000) r(i)")
	Uncache(e)
	for i := range 40 {
		rows, err := e.Query(t.Context(), fmt.Sprintf("SELECT i, s || '!' FROM t WHERE i >= %d", i))
		if err != nil || !rows.Next() {
			t.Fatal(err, rows.Err())
		}
		defer rows.Close()
	}
	if used := Core(e).Runner.Scheduler.Stats().Memory; used > 32<<20 {
		t.Errorf("the cursors have %d bytes", used)
	}
	RunAll(t, e, strings.Replace(longList, "130000", "400000", 1))
}
