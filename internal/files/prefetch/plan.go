package prefetch

import (
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// Memory is a budget.
type Memory interface {
	Limit() int64
	// GrowPrefetched reserves n bytes if they can be spared. It never waits.
	GrowPrefetched(n int64) bool
	ShrinkPrefetched(n int64)
}

// Options are those of a Plan.
type Options struct {
	Memory Memory // may be nil
	// MayStop says that the scan may need only its first steps.
	MayStop bool
	// MayGrow says that the steps may get further ranges, for which there must be room: see Replan.
	MayGrow bool
}

const (
	// A plan is 1/aheadDivisor of the budget ahead of its scan, but within these bytes.
	aheadDivisor, minAhead, maxAhead = 8, 4 << 20, MaxRequests * maxRequest
	// DefaultAhead is the bytes that a plan without a budget is ahead.
	DefaultAhead = 32 << 20
	// maxAheadBlocks limits it for ranges that are tiny.
	maxAheadBlocks = 16 * MaxRequests
	// growth is the multiple of the bytes of its ended steps that a scan which may stop is ahead.
	growth = 3
)

// Plan fetches the ranges of a scan before it reads them. Any number of goroutines may use it. Its
// methods never wait for a server, and do nothing if it is nil.
type Plan struct {
	ranges  func(step int) []Range
	options Options
	ctx     context.Context // ends with the plan
	cancel  context.CancelFunc
	space   *tempfile.Space
	workers task.Group

	mu      sync.Mutex
	steps   map[int]*step // those that are planned, and have not ended
	ended   []bool        // by step; its length never changes
	next    int           // the first step that has not been planned ahead
	ahead   int64         // the bytes of the steps that have not begun
	read    int64         // the bytes of the steps that have ended
	uses    map[*block]*use
	queue   []*block // those that should be fetched, in order
	advised Size     // the ranges of local files
	running int      // the number of workers
}

// step is the state of one that has not ended.
type step struct {
	blocks []*block
	bytes  int64 // those that no earlier step has wanted
	begun  bool
}

// use is how a Plan uses a block. The plan counts as one user of it.
type use struct {
	steps    int
	reserved bool // the budget counts the block
}

// NewPlan returns a plan with a number of steps, which a scan begins in about their order. ranges
// returns those of a step. It may be asked again, and must not use the plan. Nothing is fetched
// before Begin. The caller must close the plan.
func NewPlan(ctx context.Context, steps int, ranges func(step int) []Range, o Options) *Plan {
	p := &Plan{
		ranges: ranges, options: o, space: tempfile.SpaceOf(ctx, ""),
		steps: map[int]*step{}, ended: make([]bool, steps), uses: map[*block]*use{},
	}
	p.ctx, p.cancel = context.WithCancel(ctx)
	return p
}

// Begin fetches the ranges of a step, and those of the next ones as far as there is room. It may be
// called again if the step has got further ranges.
func (p *Plan) Begin(n int) { p.begin(n, n) }

// begin is Begin for the steps from first to last.
func (p *Plan) begin(first, last int) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	var r round
	for n := first; n <= last; n++ {
		if p.ended[n] {
			continue
		}
		if s := p.step(n); !s.begun {
			s.begun, p.ahead = true, p.ahead-s.bytes
		}
		p.want(&r, n)
	}
	// A plan that waits until much room is free makes long requests.
	if most := p.mostAhead(); p.ahead <= most/4*3 {
		for ; p.next < len(p.ended) && p.ahead < most && len(p.queue)+r.ranges < maxAheadBlocks; p.next++ {
			if !p.ended[p.next] {
				p.want(&r, p.next)
			}
		}
	}
	p.request(&r)
}

// mostAhead returns the bytes up to which steps are planned before they begin.
func (p *Plan) mostAhead() int64 {
	most := int64(DefaultAhead)
	if m := p.options.Memory; m != nil {
		most = min(max(m.Limit()/aheadDivisor, minAhead), maxAhead)
	}
	if p.options.MayGrow {
		most /= 2
	}
	if p.options.MayStop {
		most = min(most, growth*p.read)
	}
	return most
}

// step returns the state of one, which it adds if there is none.
func (p *Plan) step(n int) *step {
	if p.steps[n] == nil {
		p.steps[n] = &step{}
	}
	return p.steps[n]
}

// round is some steps whose ranges are joined into requests.
type round struct {
	wanted
	steps []*step
	lacks [][]Range // the ranges of each step that have missing bytes
	local []Range
}

// want adds a step to a round, and makes it a user of the blocks that exist already.
func (p *Plan) want(r *round, n int) {
	s, before := p.step(n), r.bytes
	var lacks []Range
	for _, one := range resolve(nil, p.ranges(n)...) {
		if _, isRemote := one.File.(*File); !isRemote {
			p.wantLocal(r, one)
		} else if missing := p.hold(s, one); missing != nil {
			r.add(one, missing)
			lacks = append(lacks, one)
		}
	}
	r.steps, r.lacks = append(r.steps, s), append(r.lacks, lacks)
	s.bytes += r.bytes - before
	if !s.begun {
		p.ahead += r.bytes - before
	}
}

// wantLocal adds a range of a local file to a round. If an earlier step has had some of it, that is
// taken to be its beginning.
func (p *Plan) wantLocal(r *round, one Range) {
	before := p.advised.bytes
	if n := p.advised.Add([]Range{one}) - before; n > 0 {
		r.local, r.bytes = append(r.local, Range{one.File, one.At + one.N - n, n}), r.bytes+n
	}
}

// request makes the blocks of a round, and has them fetched in the order of its steps.
func (p *Plan) request(r *round) {
	created := r.create(p)
	for i, s := range r.steps {
		for _, one := range r.lacks[i] {
			p.hold(s, one)
		}
	}
	releaseAll(created)
	if r.local != nil {
		p.workers.Go(func() error {
			p.advise(r.local)
			return nil
		})
	}
	for n := min(len(p.queue), MaxRequests-p.running); n > 0; n-- {
		p.running++
		p.workers.Go(p.work)
	}
}

// hold makes a step a user of the blocks of a range, and returns the bytes that are in none.
func (p *Plan) hold(s *step, r Range) (missing []span) {
	blocks, missing := r.lookUp()
	for _, b := range blocks {
		u := p.uses[b]
		if u != nil {
			b.release() // the plan is a user already
		} else {
			u = &use{}
			p.uses[b], p.queue = u, append(p.queue, b)
		}
		u.steps++
	}
	s.blocks = append(s.blocks, blocks...)
	return missing
}

// work fetches the blocks of the queue until it is empty.
func (p *Plan) work() error {
	for b := p.take(); b != nil; b = p.take() {
		func() {
			defer b.release()
			b.fetch(p.ctx)
		}()
	}
	return nil
}

// take returns the next block of the queue, which the caller must release. If there is none, the
// worker must end.
func (p *Plan) take() *block {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.queue) > 0 && p.ctx.Err() == nil {
		b := p.queue[0]
		p.queue[0], p.queue = nil, p.queue[1:]
		if p.uses[b] != nil && !b.claimed.Load() {
			b.retain()
			return b
		}
	}
	p.running--
	return nil
}

// allocate returns memory for a block that p has made, and what frees it, which may be nil. The
// memory is nil if neither the budget nor the disk has room, or if p no longer needs the block.
func (p *Plan) allocate(ctx context.Context, b *block) (bytes []byte, free func()) {
	p.mu.Lock()
	u, m := p.uses[b], p.options.Memory
	if u != nil && m != nil {
		u.reserved = m.GrowPrefetched(b.size())
	}
	fits := u != nil && (m == nil || u.reserved)
	p.mu.Unlock()
	switch {
	case u == nil:
		return nil, nil
	case fits:
		return allocate(b.size()), nil
	}
	mapping, err := p.space.MapZeros(ctx, b.size())
	if err != nil {
		return nil, nil
	}
	return mapping.Bytes(), func() { _ = mapping.Close() } // nothing in it is needed any more
}

// Replan asks again for the ranges of the steps that have not ended, at the next Begin. They are
// not expected to grow once more.
func (p *Plan) Replan() {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for n := range p.steps {
		p.next = min(p.next, n)
	}
	p.options.MayGrow = false
}

// End frees the bytes that only this step needs. It need not have begun.
func (p *Plan) End(n int) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.steps[n]
	p.ended[n] = true
	if s == nil {
		return
	}
	// The chunks of a row group all need its dictionaries, and the headers of its earlier pages.
	if next := n + 1 + slices.Index(p.ended[n+1:], false); next > n && next >= p.next {
		for _, r := range resolve(nil, p.ranges(next)...) {
			p.hold(p.step(next), r)
		}
	}
	if s.begun {
		p.read += s.bytes
	} else {
		p.ahead -= s.bytes
	}
	p.drop(n)
}

// drop forgets a step.
func (p *Plan) drop(n int) {
	for _, b := range p.steps[n].blocks {
		u := p.uses[b]
		if u.steps--; u.steps > 0 {
			continue
		}
		if u.reserved {
			p.options.Memory.ShrinkPrefetched(b.size())
		}
		delete(p.uses, b)
		b.release()
	}
	delete(p.steps, n)
}

// Close cancels the requests in flight, and frees all bytes. No other method may follow.
func (p *Plan) Close() {
	if p == nil {
		return
	}
	p.cancel()
	_ = p.workers.Wait() // the readers have seen its errors
	p.mu.Lock()
	defer p.mu.Unlock()
	for n := range p.steps {
		p.drop(n)
	}
}
