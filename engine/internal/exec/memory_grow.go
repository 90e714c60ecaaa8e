package exec

import (
	"errors"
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
	spills   bool // the caller spills if it is refused, and so gets no overdraft
	large    bool
}

// Grow reserves n more bytes for what. It waits while other jobs have the memory, and fails if the
// context of For ends meanwhile. Otherwise its error is an *ErrMemory. A nil Memory has no limit.
func (m *Memory) Grow(n int64, what string) error {
	return m.grow(growth{bytes: n, what: what, spills: m.canSpill()})
}

// GrowBeside is Grow for a caller that writes rows to disk if it is refused. It also fails if the
// job alone would have less than room bytes left.
func (m *Memory) GrowBeside(n, room int64, what string) error {
	return m.grow(growth{bytes: n, room: room, what: what, spills: true})
}

func (m *Memory) grow(g growth) error {
	if m == nil {
		return nil
	}
	if g.bytes > m.limit {
		return m.refusal(g.bytes, g.what)
	}
	fallback := m.fallback(g)
	g.job, g.spills = m.job, fallback == schedule.Spill
	var refusal error
	err := m.job.Acquire(m.ctx, g.bytes, fallback, func() bool {
		var byOthers bool
		byOthers, refusal = m.take(g)
		return !byOthers
	})
	switch {
	case err == nil:
		return refusal
	case errors.Is(err, schedule.ErrRestart):
		if err := m.restarts.giveWay(m.refusal(g.bytes, g.what), g.bytes); err != nil {
			return err
		}
		return m.grow(g)
	case errors.Is(err, schedule.ErrRefused):
		return m.refusal(g.bytes, g.what)
	}
	return err
}

// fallback returns what the caller does if other jobs have the memory for g. Only a large job spills
// for that reason, since a small one would gain little by it.
func (m *Memory) fallback(g growth) schedule.Fallback {
	isLarge := m.job.Used()+g.bytes > m.limit/reserveDivisor
	lackedDisk := m.restarts != nil && m.restarts.lackedDisk
	switch {
	case g.spills && isLarge && !lackedDisk:
		return schedule.Spill
	case m.restarts.isPossible():
		return schedule.Restart
	}
	return schedule.Fail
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

// take reserves memory in m and all budgets above it. byOthers says that other jobs have caused the
// refusal.
func (m *Memory) take(g growth) (byOthers bool, err error) {
	if m == nil {
		g.job.Use(g.bytes)
		return false, nil
	}
	if m.headroom > 0 {
		all := m.used.Load() + g.bytes
		g.room = 1 + g.margin + max(all/m.headroom, min(all, m.limit/5, 32<<20))
	}
	limit := m.limit - g.room
	if g.large {
		limit -= m.limit / reserveDivisor
	}
	for !m.add(g.bytes, limit) {
		if m.evict != nil && m.evict() {
			continue
		}
		byOthers, ok := m.addBesideOthers(g, limit)
		if !ok {
			return byOthers, m.refusal(g.bytes, g.what)
		}
		break
	}
	g.large = g.large || m.query && m.used.Load() > m.limit/reserveDivisor
	if byOthers, err := m.parent.take(g); err != nil {
		m.used.Add(-g.bytes)
		return byOthers, err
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
	return false, nil
}

// addBesideOthers is add for a limit in which other jobs do not count: they may have what the
// caller leaves free, and the overdraft. The last eighth of that is for callers without a job, such
// as connections, which cannot wait.
func (m *Memory) addBesideOthers(g growth, limit int64) (byOthers, ok bool) {
	if g.optional || m.job != nil || g.job == nil && m.parent != nil {
		return false, m.add(g.bytes, limit) // another goroutine may have made room meanwhile
	}
	alone := limit + max(min(m.scheduler.UsedByOthers(g.job), m.used.Load()-g.job.Used()), 0)
	ceiling := m.limit
	if m.parent == nil && !g.spills {
		overdraft := min(m.limit/overdraftDivisor, math.MaxInt64-m.limit)
		if g.job != nil {
			overdraft -= overdraft / 8
		}
		ceiling += overdraft
	}
	if m.add(g.bytes, min(alone, ceiling)) {
		return false, true
	}
	return m.used.Load()+g.bytes <= alone, false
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
