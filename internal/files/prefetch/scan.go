package prefetch

import (
	"context"
	"io"
	"slices"
	"sync"
)

// scanStep is the bytes of a step of a Scan.
const scanStep = minRequest

// Scan is a Plan for bytes that are read in their order, by one or several workers. Any number of
// goroutines may use it. Its methods do nothing if it is nil.
type Scan struct {
	plan   *Plan
	ranges []Range
	starts []int64 // the position of each range, and the end of the last

	mu       sync.Mutex
	held     []int // the first step of each Hold that has not been released
	latest   int   // the last step of the latest Hold
	isClosed bool
	ended    int // the number of steps that have ended
}

// NewScan returns a Scan of some ranges. Positions count their bytes one after the other. It returns
// nil if the first is not of a remote file. The caller must close the Scan.
func NewScan(ctx context.Context, ranges []Range, o Options) *Scan {
	if len(ranges) == 0 || !IsRemote(ranges[0].File) {
		return nil
	}
	s := &Scan{ranges: ranges, starts: []int64{0}}
	for i, r := range ranges {
		s.starts = append(s.starts, s.starts[i]+r.N)
	}
	s.plan = NewPlan(ctx, int(s.starts[len(ranges)]/scanStep+1), s.rangesOf, o)
	return s
}

// rangesOf returns those of a step.
func (s *Scan) rangesOf(step int) (ranges []Range) {
	lo, hi := int64(step)*scanStep, int64(step+1)*scanStep
	after, _ := slices.BinarySearch(s.starts, lo+1)
	for i := after - 1; i < len(s.ranges) && s.starts[i] < hi; i++ {
		from, to := max(lo, s.starts[i]), min(hi, s.starts[i+1])
		ranges = append(ranges, Range{s.ranges[i].File, s.ranges[i].At + from - s.starts[i], to - from})
	}
	return ranges
}

// Hold says that the bytes between two positions are read until release is called. The next Hold
// must not begin before hi, except for a few bytes.
func (s *Scan) Hold(lo, hi int64) (release func()) {
	if s == nil {
		return func() {}
	}
	first, last := s.stepAt(lo), s.stepAt(hi+overlap)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isClosed {
		return func() {}
	}
	s.held, s.latest = append(s.held, first), s.stepAt(hi-overlap)
	s.plan.begin(first, last)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		i := slices.Index(s.held, first)
		s.held = slices.Delete(s.held, i, i+1)
		for needed := slices.Min(append(s.held, s.latest)); s.ended < needed && !s.isClosed; s.ended++ {
			s.plan.End(s.ended)
		}
	}
}

// Follow returns r, which reads the bytes of s from their beginning, and holds those that it is about
// to read. position returns how many it has read. If it is nil, those that r returns count.
func (s *Scan) Follow(r io.Reader, position func() int64) io.Reader {
	if s == nil {
		return r
	}
	return &follower{Reader: r, scan: s, position: position, release: func() {}}
}

type follower struct {
	io.Reader
	scan       *Scan
	position   func() int64
	read, next int64 // next is the position up to which bytes are held
	release    func()
}

func (f *follower) Read(p []byte) (n int, err error) {
	if f.position != nil {
		f.read = f.position()
	}
	if f.read >= f.next {
		release := f.release
		f.next = f.read + scanStep
		f.release = f.scan.Hold(f.read, f.next)
		release()
	}
	n, err = f.Reader.Read(p[:min(int64(len(p)), f.next-f.read)])
	f.read += int64(n)
	return n, err
}

// overlap is the bytes that a worker may read around those that it holds, to find the ends of rows.
const overlap = 64 << 10

func (s *Scan) stepAt(position int64) int {
	return int(min(max(position, 0)/scanStep, int64(len(s.plan.ended)-1)))
}

// Close cancels the requests in flight, and frees all bytes. Later reads are not fetched ahead.
func (s *Scan) Close() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isClosed = true
	s.plan.Close()
}
