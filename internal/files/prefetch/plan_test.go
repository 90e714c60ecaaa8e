package prefetch

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

const latency = 30 * time.Millisecond

// server is a Source that answers after a latency in simulated time, and counts.
type server struct {
	ctx     context.Context
	content []byte
	cached  []Extent
	fails   func(at int64) error // may be nil

	mu                  sync.Mutex
	requests, now, most int
	bytes               int64
}

var content = sync.OnceValue(func() []byte {
	b := make([]byte, 48<<20)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
})

func newServer(t *testing.T, size int64) (*server, *File) {
	s := &server{ctx: t.Context(), content: content()[:size]}
	return s, NewFile(s, size)
}

func (s *server) Context() context.Context { return s.ctx }
func (s *server) Cached() []Extent         { return s.cached }

func (s *server) Fetch(ctx context.Context, p []byte, at int64) (err error) {
	s.mu.Lock()
	s.requests, s.now, s.most, s.bytes = s.requests+1, s.now+1, max(s.most, s.now+1), s.bytes+int64(len(p))
	s.mu.Unlock()
	select {
	case <-time.After(latency):
		if s.fails != nil {
			err = s.fails(at)
		}
		copy(p, s.content[at:at+int64(len(p))])
	case <-ctx.Done():
		err = ctx.Err()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now--
	return err
}

// check reads a range, and compares it with the content.
func (s *server) check(t *testing.T, r Range) {
	got := make([]byte, r.N)
	if _, err := r.File.ReadAt(got, r.At); err != nil || !bytes.Equal(got, s.content[r.At:r.At+r.N]) {
		t.Errorf("%d bytes at %d are wrong: %v", r.N, r.At, err)
	}
}

// budget is a Memory that spares a quarter.
type budget struct {
	limit      int64
	used, peak atomic.Int64
}

func (b *budget) Limit() int64             { return b.limit }
func (b *budget) ShrinkPrefetched(n int64) { b.used.Add(-n) }

func (b *budget) GrowPrefetched(n int64) bool {
	used := b.used.Add(n)
	if used > b.limit/4 {
		b.used.Add(-n)
		return false
	}
	b.peak.Store(max(b.peak.Load(), used))
	return true
}

// run reads all steps with some workers.
func (s *server) run(t *testing.T, ctx context.Context, steps [][]Range, workers int, o Options) {
	p := NewPlan(ctx, len(steps), func(step int) []Range { return steps[step] }, o)
	defer p.Close()
	var next atomic.Int64
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for n := int(next.Add(1) - 1); n < len(steps); n = int(next.Add(1) - 1) {
				p.Begin(n)
				for _, r := range steps[n] {
					s.check(t, r)
				}
				p.End(n)
			}
		})
	}
	all.Wait()
}

// rowGroups returns the steps of a scan of some columns, whose chunks need ever longer beginnings of
// them, and the number of the different bytes.
func rowGroups(r *rand.Rand, f *File, groups, columns, chunks int) (steps [][]Range, wanted int64) {
	width := f.size / int64(groups*columns)
	used := r.Perm(columns)[:1+r.IntN(columns)]
	for g := range groups {
		for c := range chunks {
			var ranges []Range
			for _, col := range used {
				ranges = append(ranges, Range{f, int64(g*columns+col) * width, width * int64(c+1) / int64(chunks)})
			}
			steps = append(steps, ranges)
		}
	}
	return steps, width * int64(groups*len(used))
}

func TestAScanFetchesItsBytesOnceInFewRoundTrips(t *testing.T) {
	for seed := range uint64(12) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			s, f := newServer(t, 24<<20)
			steps, wanted := rowGroups(r, f, 1+r.IntN(12), 1+r.IntN(12), 1+r.IntN(4))
			m, began := &budget{limit: 1 << 30}, time.Now()
			s.run(t, t.Context(), steps, 1+r.IntN(8), Options{Memory: m})
			if trips := time.Since(began) / latency; trips > 2 || s.most > MaxRequests+8 || s.bytes > wanted*6/5 {
				t.Errorf("seed %d: %d round trips, %d requests at once, %d bytes for %d", seed, trips, s.most, s.bytes, wanted)
			}
			if m.used.Load() != 0 || len(f.blocks) > 0 {
				t.Errorf("seed %d: %d bytes and %d blocks are left", seed, m.used.Load(), len(f.blocks))
			}
		})
	}
}

func TestARowGroupThatExceedsTheBudgetIsFetchedOnce(t *testing.T) {
	for _, limit := range []int64{0, 1} { // of temporary files: none, and no room
		synctest.Test(t, func(t *testing.T) {
			s, f := newServer(t, 24<<20)
			var steps [][]Range
			for c := range int64(6) {
				steps = append(steps, []Range{{f, 0, (c + 1) << 21}, {f, 12 << 20, (c + 1) << 21}})
			}
			space := tempfile.SpaceOf(t.Context(), t.TempDir())
			if limit > 0 {
				space.Limit = limit
			}
			m := &budget{limit: 16 << 20}
			s.run(t, tempfile.WithSpace(t.Context(), space), steps, 1, Options{Memory: m})
			if limit == 0 && s.bytes != f.size || m.peak.Load() == 0 || m.used.Load() != 0 || space.Used() != 0 {
				t.Errorf("%d bytes were fetched; %d in memory and %d on disk are left", s.bytes, m.used.Load(), space.Used())
			}
		})
	}
}

func TestAScanThatMayStopFetchesLittleMoreThanItReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, read := range []int{1, 2, 5} {
			s, f := newServer(t, 48<<20)
			p := NewPlan(t.Context(), 48, func(n int) []Range { return []Range{{f, int64(n) << 20, 1 << 20}} }, Options{MayStop: true})
			for n := range read {
				p.Begin(n)
				s.check(t, Range{f, int64(n) << 20, 1 << 20})
				p.End(n)
			}
			p.Close()
			if most := int64(1+(growth+1)*(read-1)) << 20; s.bytes > most || s.now != 0 {
				t.Errorf("%d steps: %d bytes, and %d requests are still open", read, s.bytes, s.now)
			}
		}
	})
}

func TestClosingAPlanFailsNoOtherReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := newServer(t, 4<<20)
		all := Range{f, 0, f.size}
		p := NewPlan(t.Context(), 1, func(int) []Range { return []Range{all} }, Options{})
		p.Begin(0)
		synctest.Wait()
		var other sync.WaitGroup
		other.Go(func() { s.run(t, t.Context(), [][]Range{{all}}, 1, Options{}) })
		synctest.Wait()
		if s.bytes != f.size {
			t.Errorf("two plans have fetched %d bytes", s.bytes)
		}
		p.Close()
		other.Wait()
	})
}

func TestAFailedRequestFailsOnlyItsReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := newServer(t, 4<<20)
		refused := errors.New("refused")
		s.fails = func(at int64) error {
			if at >= 3<<20 {
				return refused
			}
			return nil
		}
		p := NewPlan(t.Context(), 1, func(int) []Range { return []Range{{f, 0, f.size}} }, Options{})
		defer p.Close()
		p.Begin(0)
		s.check(t, Range{f, 0, 3 << 20})
		if _, err := f.ReadAt(make([]byte, 10), 3<<20); !errors.Is(err, refused) {
			t.Errorf("got %v", err)
		}
	})
}

func TestAnyReadsGiveTheContent(t *testing.T) {
	for seed := range uint64(8) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 2))
			s, f := newServer(t, 12<<20)
			s.cached = []Extent{{f.size - 1000, io.NewSectionReader(bytes.NewReader(s.content), f.size-1000, 1000)}}
			random := func() Range {
				at := r.Int64N(f.size)
				return Range{f, at, 1 + r.Int64N(min(f.size-at, 1<<r.IntN(24)))}
			}
			var all sync.WaitGroup
			for range 3 {
				steps := make([][]Range, 10)
				for i := range steps {
					steps[i] = []Range{random(), random()}
				}
				announced, unplanned, m := random(), random(), &budget{limit: 1 << r.IntN(28)}
				all.Go(func() { s.run(t, t.Context(), steps, 2, Options{Memory: m, MayStop: seed%2 == 0}) })
				all.Go(func() {
					Fetch([]Range{announced})
					s.check(t, announced)
					s.check(t, unplanned)
				})
			}
			all.Wait()
			if n, err := f.ReadAt(make([]byte, 10), f.size-4); n != 4 || err != io.EOF {
				t.Errorf("at the end: %d, %v", n, err)
			}
		})
	}
}

func TestTheCacheIsLimitedAndEndsWithTheStatement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := newServer(t, 48<<20)
		ctx, cancel := context.WithCancel(t.Context())
		s.ctx = ctx
		for at := int64(0); at < f.size; at += 64 << 10 {
			s.check(t, Range{f, at, 64 << 10})
		}
		if cache.bytes == 0 || cache.bytes > cacheBytes || s.requests > 20 || s.bytes != f.size {
			t.Errorf("%d requests for %d bytes, of which %d are kept", s.requests, s.bytes, cache.bytes)
		}
		cancel()
		synctest.Wait()
		if cache.bytes != 0 || len(f.blocks) != 0 {
			t.Errorf("%d bytes are left", cache.bytes)
		}
	})
}

func TestAScanFollowsItsReaderThroughFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := newServer(t, 30<<20)
		var ranges []Range
		var files []io.Reader
		for at := int64(0); at < f.size; at += 300 << 10 {
			file := io.NewSectionReader(f, at, min(300<<10, f.size-at))
			ranges, files = append(ranges, Range{file, 0, file.Size()}), append(files, file)
		}
		m, began := &budget{limit: 64 << 20}, time.Now()
		scan := NewScan(t.Context(), ranges, Options{Memory: m})
		defer scan.Close()
		got, err := io.ReadAll(scan.Follow(io.MultiReader(files...), nil))
		if err != nil || !bytes.Equal(got, s.content) {
			t.Fatalf("%d bytes, %v", len(got), err)
		}
		if trips := time.Since(began) / latency; trips > 6 || s.bytes != f.size || m.peak.Load() > 14<<20 {
			t.Errorf("%d round trips for %d bytes, %d of them at a time", trips, s.bytes, m.peak.Load())
		}
	})
}

func TestRequestsJoinNeighboursAndSplitWhatIsLarge(t *testing.T) {
	for _, c := range []struct {
		wanted spans
		want   int
	}{
		{spans{{0, 100}, {1000, 1100}}, 1},
		{spans{{0, 100}, {100_000, 100_100}}, 2},
		{spans{{0, 400_000}, {450_000, 850_000}}, 1},
		{spans{{0, 400_000}, {600_000, 1_000_000}}, 2},
		{spans{{0, 5 << 20}}, 5},
	} {
		if got := c.wanted.requests(1 << 20); len(got) != c.want {
			t.Errorf("%v: %v, want %d requests", c.wanted, got, c.want)
		}
	}
}
