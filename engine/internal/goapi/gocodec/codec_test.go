package gocodec

import (
	"bytes"
	"container/list"
	"encoding/gob"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"log/slog"
	"math"
	"math/big"
	"net/netip"
	"os"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func travel[T any](t testing.TB, v T) T {
	t.Helper()
	b, err := Append(nil, v)
	if err == nil {
		v, err = Decode[T](b)
	}
	if err != nil {
		t.Fatalf("%T: %v", v, err)
	}
	return v
}

type hidden[T any] struct{ v T }

func arrives[T any](t *testing.T, v T) {
	t.Helper()
	for _, got := range []any{travel(t, v), travel(t, hidden[T]{v}).v, travel[any](t, v)} {
		if !reflect.DeepEqual(got, v) {
			t.Errorf("%#v arrives as %#v", v, got)
		}
	}
}

type node struct {
	n    int
	next *node
	at   *int
	more map[string][]node
}

func TestValuesArriveAsTheyWere(t *testing.T) {
	type stamped struct {
		time.Time
		n int
	}
	type counted struct {
		*big.Int
		N int
	}
	when := time.Unix(1e9, 5).In(time.FixedZone("here", 3601))
	arrives(t, []*int{new(0), nil, new(-1)})
	arrives(t, new(new(false)))
	arrives(t, [][]byte{nil, {}, {0}})
	arrives(t, []map[[2]int16]struct{}{nil, {}, {{1, -1}: {}}})
	arrives(t, []any{nil, uint64(math.MaxUint64), uint32(math.MaxUint32), "", 1i, float32(1.5), (*int)(nil), hidden[int8]{3}, [0]int{}})
	arrives(t, []time.Time{{}, when, when.UTC(), when.Local()})
	arrives(t, stamped{when, 7})
	arrives(t, []counted{{nil, 1}, {big.NewInt(2), 3}})
	arrives(t, big.NewRat(1, 3))
	arrives(t, netip.MustParseAddr("192.0.2.1"))
	arrives(t, regexp.MustCompile("a+b"))
	arrives(t, fmt.Errorf("a: %w", errors.New("b")))
	if !math.Signbit(travel(t, hidden[float64]{math.Copysign(0, -1)}).v) {
		t.Error("-0 loses its sign")
	}
}

func TestTimesStayEqualAsKeys(t *testing.T) {
	when := time.Unix(1e9, 0)
	if m := travel(t, map[time.Time]int{when: 1, when.UTC(): 2}); m[when] != 1 || m[when.UTC()] != 2 {
		t.Error(m)
	}
}

func TestSharedMemoryStaysShared(t *testing.T) {
	type cache struct {
		index map[int]*list.Element
		order *list.List
	}
	l := list.New()
	c := travel(t, cache{map[int]*list.Element{1: l.PushBack(1), 2: l.PushBack(2)}, l})
	c.order.MoveToBack(c.index[1])
	if first := c.order.Front(); first.Value != 2 || first.Next().Value != 1 || first.Next().Next() != nil {
		t.Error("the list is broken")
	}
	var chain *node
	for i := range maxDepth + 1 {
		chain = &node{n: i, next: chain}
	}
	chain.at = &chain.next.n
	if got := travel(t, chain); got.at != &got.next.n || *got.at != maxDepth-1 {
		t.Error("a pointer has left its field")
	}
	endless := []any{nil, nil}
	endless[0], endless[1] = endless, endless
	if _, err := Append(nil, endless); !errors.Is(err, errTooDeep) {
		t.Error(err)
	}
}

func TestResourcesStayBehind(t *testing.T) {
	type state struct {
		sync.Mutex
		F    func()
		c    chan int
		log  *slog.Logger
		out  io.Writer
		text strings.Builder
		last atomic.Pointer[int]
		seen sync.Map
		sum  hash.Hash32
	}
	s := &state{F: func() {}, c: make(chan int), log: slog.Default(), out: os.Stdout, sum: crc32.NewIEEE()}
	s.Lock()
	s.text.WriteString("a")
	s.last.Store(new(4))
	s.seen.Store("k", 5)
	io.WriteString(s.sum, "a")
	got := travel(t, s)
	if !got.TryLock() || got.F != nil || got.c != nil || got.log != nil || got.out != nil {
		t.Errorf("a resource has arrived: %+v", got)
	}
	got.text.WriteString("b")
	if v, _ := got.seen.Load("k"); v != 5 || got.text.String() != "ab" || *got.last.Load() != 4 || got.sum.Sum32() != s.sum.Sum32() {
		t.Errorf("data is missing: %+v", got)
	}
	if Check[[]func()]() == nil || Check[*os.File]() == nil {
		t.Error("a value without data is accepted")
	}
}

type marked string

func (m marked) GobEncode() ([]byte, error)      { return []byte(m + " by gob"), nil }
func (m marked) MarshalBinary() ([]byte, error)  { return []byte(m + " as binary"), nil }
func (m *marked) UnmarshalBinary(b []byte) error { return m.GobDecode(b) }
func (m *marked) GobDecode(b []byte) error {
	*m = marked(b)
	return nil
}

func TestTypesEncodeThemselves(t *testing.T) {
	if whole, part := *travel(t, new(marked("a"))), travel(t, []marked{"b"})[0]; whole != "a as binary" || part != "b by gob" {
		t.Error(whole, part)
	}
}

func FuzzDecode(f *testing.F) {
	n := &node{n: 1, more: map[string][]node{"a": {{}}}}
	n.next, n.at = n, &n.n
	b, _ := Append(nil, n)
	for i := range b {
		f.Add(b[:i+1])
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if n, err := Decode[*node](b); err == nil {
			travel(t, n)
		}
	})
}

func benchmark[T any](b *testing.B, name string, v T) {
	b.Run(name, func(b *testing.B) {
		for b.Loop() {
			travel(b, v)
		}
	})
	b.Run(name+" by gob", func(b *testing.B) {
		for b.Loop() {
			var buffer bytes.Buffer
			if err := errors.Join(gob.NewEncoder(&buffer).Encode(v), gob.NewDecoder(&buffer).Decode(new(T))); err != nil {
				b.Fatal(err)
			}
		}
	})
}

func BenchmarkTravel(b *testing.B) {
	type mean struct {
		Sum float64
		N   int
	}
	ints, counts, means := []int{}, map[string]int{}, map[int]*mean{}
	for i := range 100_000 {
		ints, counts[fmt.Sprint(i)], means[i] = append(ints, i), i, &mean{1, i}
	}
	benchmark(b, "small", mean{1, 2})
	benchmark(b, "ints", ints)
	benchmark(b, "counts", counts)
	benchmark(b, "pointers", means)
}
