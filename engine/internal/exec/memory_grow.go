package exec

import (
	"cmp"
	"math"

	"github.com/eau2db/eau2/internal/system/schedule"
)

const (
	// A query is large if it has more than 1/reserveDivisor of a budget. It then leaves as much
	// free, so that small queries run beside it, whatever it needs.
	reserveDivisor = 8

	// A query that would fail because of others may exceed the budget by 1/overdraftDivisor.
	overdraftDivisor = 4
)

// growth is a request for memory, on its way up through the budgets.
type growth struct {
	bytes    int64
	room     int64 // must stay free
	margin   int64 // must stay free beside the headroom of an operator
	what     string
	job      *schedule.Job
	optional bool // the caller can do without
	spills   bool // the caller spills if it is refused
	large    bool
}

// Grow reserves n more bytes for what. It waits while other jobs have the memory, and fails if the
// context of For ends meanwhile. Otherwise its error is an *ErrMemory. A nil Memory has no limit.
func (m *Memory) Grow(n int64, what string) error { return m.grow(growth{bytes: n, what: what}) }

// GrowBeside is Grow, but also fails if the job alone would have less than room bytes left.
func (m *Memory) GrowBeside(n, room int64, what string) error {
	return m.grow(growth{bytes: n, room: room, what: what})
}

func (m *Memory) grow(g growth) error {
	if m == nil {
		return nil
	}
	if g.bytes <= m.limit {
		if err := m.job.Reserve(m.ctx, g.bytes); err != nil {
			return err
		}
	}
	g.job = m.job
	cause, err := m.take(g)
	if cause == notOthers || m.job == nil {
		return err
	}
	if err := m.job.Own(m.ctx); err != nil {
		return err
	}
	for {
		cause, refusal := m.take(g)
		if cause != othersBeyondOverdraft {
			return refusal
		}
		if again, err := m.job.AwaitRelease(m.ctx); !again {
			return cmp.Or(err, refusal)
		}
	}
}

// TryGrow is Grow for memory that the caller can do without. It never waits.
func (m *Memory) TryGrow(n int64, what string) error { return m.GrowLeaving(n, 0, what) }

// GrowLeaving is TryGrow, but also fails if less than room bytes would be left.
func (m *Memory) GrowLeaving(n, room int64, what string) error {
	if m == nil {
		return nil
	}
	if !m.job.TryReserve(n) {
		return m.refusal(n, what)
	}
	_, err := m.take(growth{bytes: n, room: room, what: what, job: m.job, optional: true})
	return err
}

// refusalCause says whether other jobs have caused a refusal.
type refusalCause int

const (
	notOthers refusalCause = iota
	others
	othersBeyondOverdraft
)

// take reserves memory in m and all budgets above it.
func (m *Memory) take(g growth) (refusalCause, error) {
	if m == nil {
		g.job.Use(g.bytes)
		return notOthers, nil
	}
	if m.headroom > 0 {
		all := m.used.Load() + g.bytes
		g.room, g.spills = 1+g.margin+max(all/m.headroom, min(all, m.limit/5, 32<<20)), true
	}
	limit := m.limit - g.room
	if g.large {
		limit -= m.limit / reserveDivisor
	}
	for !m.add(g.bytes, limit) {
		if m.evict != nil && m.evict() {
			continue
		}
		cause, ok := m.addBesideOthers(g, limit)
		if !ok {
			return cause, m.refusal(g.bytes, g.what)
		}
		break
	}
	g.large = g.large || m.query && m.used.Load() > m.limit/reserveDivisor
	if cause, err := m.parent.take(g); err != nil {
		m.used.Add(-g.bytes)
		return cause, err
	}
	if m.parent == nil {
		now := m.used.Load()
		m.collectGarbage(now-g.bytes, now)
	}
	if m.peak != nil {
		for now, peak := m.used.Load(), m.peak.Load(); now > peak && !m.peak.CompareAndSwap(peak, now); {
			peak = m.peak.Load()
		}
	}
	return notOthers, nil
}

// addBesideOthers is add for a limit in which other jobs do not count: they may have what the
// caller leaves free, and the overdraft.
func (m *Memory) addBesideOthers(g growth, limit int64) (_ refusalCause, ok bool) {
	if g.optional || m.job != nil || g.job == nil && m.parent != nil {
		return notOthers, m.add(g.bytes, limit) // another goroutine may have made room meanwhile
	}
	alone := limit + max(min(m.scheduler.UsedByOthers(g.job), m.used.Load()-g.job.Used()), 0)
	ceiling, cause := m.limit, others
	if m.parent == nil && (!g.spills || g.job.IsSmall(g.bytes)) {
		ceiling += min(m.limit/overdraftDivisor, math.MaxInt64-m.limit)
		cause = othersBeyondOverdraft
	}
	if m.add(g.bytes, min(alone, ceiling)) {
		return notOthers, true
	}
	if m.used.Load()+g.bytes > alone {
		cause = notOthers
	}
	return cause, false
}

// add reserves n bytes in m alone, unless that exceeds limit. A failed attempt changes nothing, not
// even briefly, so it cannot make others fail.
func (m *Memory) add(n, limit int64) bool {
	for {
		used := m.used.Load()
		if used+n > limit {
			return false
		}
		if m.used.CompareAndSwap(used, used+n) {
			return true
		}
	}
}

// Shrink releases n bytes.
func (m *Memory) Shrink(n int64) {
	if m == nil {
		return
	}
	for budget := m; budget != nil; budget = budget.parent {
		budget.used.Add(-n)
	}
	m.job.Use(-n)
}
