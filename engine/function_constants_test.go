package engine_test

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// countedPart counts how often it is decoded.
type countedPart struct{ numbers []int }

var partsDecoded atomic.Int64

func (p *countedPart) UnmarshalText(text []byte) error {
	partsDecoded.Add(1)
	p.numbers = []int{len(text)}
	return nil
}

func (p countedPart) MarshalText() ([]byte, error) { return []byte("part"), nil }

// withValue is the argument of a function of a row and a constant.
type withValue[T any] struct {
	Row   int
	Value T
}

var goCounted = RegisterFunc("go_counted", func(a withValue[[]countedPart]) (int, error) {
	return a.Value[0].numbers[0] + a.Row, nil
})

func TestAConstantArgumentIsDecodedOnce(t *testing.T) {
	const rows, want = 10_000, 10_000*4 + 10_000*9_999/2
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db, fmt.Sprintf("CREATE TABLE t AS SELECT i FROM range(%d) r(i)", rows),
			"CREATE TABLE one AS SELECT ['part'] parts")
		parts := []countedPart{{}}
		for name, run := range map[string]func() (*Rows, error){
			"literal":   func() (*Rows, error) { return db.Query(t.Context(), "SELECT sum(go_counted(i, ['part'])) FROM t") },
			"parameter": func() (*Rows, error) { return db.Query(t.Context(), "SELECT sum(go_counted(i, ?)) FROM t", parts) },
			"join":      func() (*Rows, error) { return db.Query(t.Context(), "SELECT sum(go_counted(i, parts)) FROM t, one") },
			"subquery": func() (*Rows, error) {
				return db.Query(t.Context(), "SELECT sum(go_counted(i, (SELECT parts FROM one))) FROM t")
			},
			"Lit": func() (*Rows, error) {
				return FromTable(db, "t").Select(Sum(goCounted(Col("i"), Lit(parts))).Expr()).Collect(t.Context())
			},
		} {
			partsDecoded.Store(0)
			var got int
			if err := FirstRow(run()).Scan(&got); err != nil || got != want {
				t.Errorf("%s: got %d, %v", name, got, err)
			}
			if n := partsDecoded.Load(); n > 100 { // once for each worker
				t.Errorf("%s: it is decoded %d times", name, n)
			}
		}
	})
}

// changer is a function that changes its argument, or may seem to.
type changer struct {
	name  string
	value func(size int) any
	want  func(size, row int) int
}

// changes registers f, which calls change in the rows from a.From on, and then reads the value.
func changes[T any](name string, value func(size int) T, change func(v T, row int) T, read func(T) int) changer {
	type args struct {
		Row, From int
		Value     T
	}
	RegisterFunc(name, func(a args) (int, error) {
		if a.Row >= a.From {
			return read(change(a.Value, a.Row)), nil
		}
		return 0, nil
	})
	want := func(size, row int) int { return read(change(value(size), row)) }
	return changer{name, func(size int) any { return value(size) }, want}
}

func descending(size int) []int {
	all := make([]int, size)
	for i := range all {
		all[i] = size - i
	}
	return all
}

type changedMember struct {
	Count *int
	Big   *big.Int
	Any   []any
}

func member(size int) []changedMember {
	return slices.Repeat([]changedMember{{Any: []any{map[string]any{"n": int64(1)}}}}, size/10+1)
}

func filledMember(size int) []changedMember {
	all := member(size)
	all[0].Count, all[0].Big = new(3), big.NewInt(5)
	return all
}

func firstOf(list []int) int { return list[0] }

var changers = []changer{
	changes("go_sorts", descending, func(v []int, _ int) []int { v[len(v)-1] += v[0]; slices.Sort(v); return v }, firstOf),
	changes("go_appends", descending, func(v []int, row int) []int { return append(v, row)[len(v):] }, firstOf),
	changes("go_adds", descending, func(v []int, row int) []int { v[0] += row; return v }, firstOf),
	changes("go_reverses", descending, func(v []int, _ int) []int { slices.Reverse(v); return v }, firstOf),
	changes("go_divides", descending, func(v []int, _ int) []int {
		n := 100_000 / v[0] // this panics if an earlier call has had v
		v[0] = 0
		return []int{n}
	}, firstOf),
	changes("go_inner", func(size int) [][]int { return [][]int{{1}, descending(size)} },
		func(v [][]int, _ int) [][]int { v[1][0]++; return v }, func(v [][]int) int { return v[1][0] }),
	changes("go_bytes", func(size int) []byte { return make([]byte, 8*size) },
		func(v []byte, _ int) []byte { v[0]++; return v }, func(v []byte) int { return int(v[0]) }),
	changes("go_counts", func(size int) map[int]int { return maps.Collect(slices.All(descending(size / 10))) },
		func(v map[int]int, row int) map[int]int { v[row%7]++; return v }, func(v map[int]int) int { return v[0] }),
	changes("go_pointer", filledMember, func(v []changedMember, _ int) []changedMember { *v[0].Count++; return v },
		func(v []changedMember) int { return *v[0].Count }),
	changes("go_big", filledMember, func(v []changedMember, _ int) []changedMember { v[0].Big.Bits()[0]++; return v },
		func(v []changedMember) int { return int(v[0].Big.Int64()) }),
	changes("go_any", member, func(v []changedMember, row int) []changedMember {
		v[0].Any[0].(map[string]any)[fmt.Sprint(row)] = nil
		return v
	}, func(v []changedMember) int { return len(v[0].Any[0].(map[string]any)) }),
}

func TestConcurrentCallsMayChangeAConstantArgument(t *testing.T) {
	const rows = 4500
	e := OpenEngine(t, Options{Threads: 2})
	Core(e).ChunkRows = 2500
	converse(t, e, fmt.Sprintf("CREATE TABLE t AS SELECT i FROM range(%d) r(i)", rows))
	for _, c := range changers {
		// The large value is changed only after many calls that leave it alone.
		for size, from := range map[int]int{10: 0, 2000: rows - 100} {
			want := 0
			for row := from; row < rows; row++ {
				want += c.want(size, row)
			}
			var got int
			err := e.QueryRow(t.Context(), "SELECT sum("+c.name+"(i, ?, ?)) FROM t", from, c.value(size)).Scan(&got)
			if err != nil || got != want {
				t.Errorf("%s with %d values: got %d, %v, want %d", c.name, size, got, err, want)
			}
		}
	}
}

var _ = RegisterFunc("go_head", func(a withValue[[]int]) ([]int, error) {
	if a.Row == 5 {
		a.Value[0] = 9
	}
	return a.Value[:1], nil
})

var _ = RegisterFunc("go_toggles", func(a withValue[map[int]int]) (int, error) {
	if a.Row >= 1000 && a.Row < 1002 {
		a.Value[0] = -a.Value[0]
	}
	return a.Value[0], nil
})

func TestACallCannotUndoTheChangeOfAnother(t *testing.T) {
	e, value := OpenEngine(t, Options{}), maps.Collect(slices.All(descending(500)))
	var got int
	err := e.QueryRow(t.Context(), "SELECT sum(go_toggles(i, ?)) FROM range(1100) r(i)", value).Scan(&got)
	if want := 500 * (1098 - 2); err != nil || got != want {
		t.Errorf("got %d, %v, want %d", got, err, want)
	}
}

type readOnlyList struct {
	Row  int
	List []int `db:",readonly"`
}

var _ = RegisterFunc("go_unchecked", func(a readOnlyList) (int, error) { a.List[0]++; return a.List[0], nil })

// The function breaks its promise, so that the test can tell.
func TestAReadOnlyConstantIsNotCopied(t *testing.T) {
	converse(t, OpenEngine(t, Options{Threads: 1}), "SELECT max(go_unchecked(i, [0])) FROM range(100) r(i) => /100/")
}

func TestAChangeOfAConstantReachesNoEarlierResult(t *testing.T) {
	converse(t, OpenEngine(t, Options{}), "SELECT sum(go_head(i, [1, 2])[1]) FROM range(100) r(i) => /108/")
}

// internedUnit is decoded to a pointer to a global variable.
type internedUnit struct{ name *string }

var metre = "m"

func (u *internedUnit) Scan(any) error { u.name = &metre; return nil }

func (internedUnit) MarshalText() ([]byte, error) { return []byte(metre), nil }

var _ = RegisterFunc("go_is_metre", func(a withValue[internedUnit]) (bool, error) { return a.Value.name == &metre, nil })

func TestAPointerThatAScannerSetsIsNotCopied(t *testing.T) {
	converse(t, OpenEngine(t, Options{}), "SELECT count_if(go_is_metre(i, 'm')) FROM range(100) r(i) => /100/")
}

var goLonger = RegisterFunc("go_longer", func(a withValue[string]) (int, error) { return len(a.Value) + a.Row, nil })

func TestAFragmentHasAConstantOnce(t *testing.T) {
	nodes, text := randomNodes(t, 3, 800), strings.Repeat("x", 100_000)
	longest := longestRequest(nodes[1:], "stage", "marked fragment")
	row := Col("row")
	frame := nodes[0].Table("t").Filter(goLonger(row.Add(1), Lit(text)).Gt(0)).
		Select(Sum(goLonger(row, Lit(text))).Expr(), Max(goLonger(row.Mul(2), Lit(text))).Expr())
	if got := rowsOf(t, frame); got != "[80319600 101598]\n" {
		t.Errorf("got %s", got)
	}
	if n := int(longest.Load()); n < len(text) || n > len(text)*3/2 {
		t.Errorf("the longest request has %d bytes", n)
	}
}

// longestRequest returns the length of the longest request of some kinds that the nodes will get.
func longestRequest(nodes []*Engine, kinds ...string) *atomic.Int64 {
	longest := new(atomic.Int64)
	for _, e := range nodes {
		for _, kind := range kinds {
			f := Handlers(e)[kind]
			Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				for n := longest.Load(); n < int64(len(request)); n = longest.Load() {
					longest.CompareAndSwap(n, int64(len(request)))
				}
				return Core(e).Named(f(ctx, request, out))
			})
		}
	}
	return longest
}
