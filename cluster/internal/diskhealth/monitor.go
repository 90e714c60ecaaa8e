package diskhealth

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

// An operation is late after LateTime. A sync may have to wait for all unsynced bytes, so these add
// the time that a slow disk needs for them, up to maxBacklogTime.
const (
	LateTime       = time.Second
	slowDiskSpeed  = 50 << 20 // bytes in a second
	maxBacklogTime = 5 * time.Second
)

// Monitor observes a file system. Any number of goroutines may use it.
type Monitor struct {
	isFailure func(error) bool
	activity  chan struct{}
	unsynced  atomic.Int64 // bytes of open files

	mu      sync.Mutex
	running map[uint64]time.Time // the time when each operation becomes late, by its number
	last    uint64
	status  Status
}

// Status is what a Monitor has seen.
type Status struct {
	Busy bool // an operation is running
	Late bool // one of them takes too long

	Syncs       int64         // the syncs that have ended
	TimelySyncs int64         // the syncs that were not late
	SyncTime    time.Duration // the duration of all Syncs

	Failure  error // the last one, or nil
	FailedAt time.Time
}

// NewMonitor returns a Monitor. isFailure reports whether an error is the fault of the disk.
func NewMonitor(isFailure func(error) bool) *Monitor {
	return &Monitor{isFailure: isFailure, activity: make(chan struct{}, 1), running: map[uint64]time.Time{}}
}

// Activity has a value if an operation has begun since the last one was received.
func (m *Monitor) Activity() <-chan struct{} { return m.activity }

// Status does not wait for the disk.
func (m *Monitor) Status() Status {
	m.mu.Lock()
	defer m.mu.Unlock()
	s, now := m.status, time.Now()
	for _, deadline := range m.running {
		s.Busy = true
		s.Late = s.Late || now.After(deadline)
	}
	return s
}

// observe runs an operation.
func (m *Monitor) observe(operation func() error) error { return m.run(operation, false) }

// observeSync is observe for a sync.
func (m *Monitor) observeSync(sync func() error) error { return m.run(sync, true) }

func (m *Monitor) run(operation func() error, isSync bool) (err error) {
	began := time.Now()
	number := m.begin(began)
	defer func() { m.end(number, began, isSync, err) }() // a panic must not look like a hang
	return operation()
}

func (m *Monitor) begin(now time.Time) (number uint64) {
	backlog := time.Duration(m.unsynced.Load()) * (time.Second / slowDiskSpeed)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last++
	m.running[m.last] = now.Add(LateTime + min(backlog, maxBacklogTime))
	task.Wake(m.activity)
	return m.last
}

func (m *Monitor) end(number uint64, began time.Time, isSync bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now, deadline := time.Now(), m.running[number]
	delete(m.running, number)
	if err != nil && m.isFailure(err) {
		m.status.Failure, m.status.FailedAt = err, now
	}
	if !isSync {
		return
	}
	m.status.Syncs++
	m.status.SyncTime += now.Sub(began)
	if !now.After(deadline) {
		m.status.TimelySyncs++
	}
}
