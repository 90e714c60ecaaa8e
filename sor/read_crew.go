package sor

import (
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/system/machine"
)

// The fresh buffers of a worker cost as much as parsing several megabytes. So beyond some workers,
// each must have enough to do: by the size of the text, or by the time that the rows turn out to
// take, also in their consumer.
const (
	usualWorkers = 16
	workerText   = 32 << 20
	workerTime   = 50 * time.Millisecond
)

// crew starts the workers of a read. Any goroutine may call its methods.
type crew struct {
	most  int
	start func(worker int)
	clock func() time.Duration // the processor time of the process
	began time.Duration

	mu      sync.Mutex
	started int
}

func newCrew(most int, start func(worker int)) *crew {
	return &crew{most: most, start: start, clock: machine.CPUTime, began: machine.CPUTime()}
}

// workersFor returns the number of workers that begin with a local text of some bytes.
func workersFor(bytes int64) int { return int(max(usualWorkers, bytes/workerText)) }

// growTo starts workers until there are n, or the most.
func (c *crew) growTo(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for ; c.started < min(n, c.most); c.started++ {
		c.start(c.started)
	}
}

// grow starts the workers that the time so far pays for.
func (c *crew) grow() {
	if c.most > usualWorkers {
		c.growTo(int((c.clock() - c.began) / workerTime))
	}
}
