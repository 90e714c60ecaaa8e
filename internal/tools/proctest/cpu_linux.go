package proctest

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// CPUTime returns the processor time that all threads of the running process have used. It counts
// nanoseconds, whereas /proc counts ticks of 10 ms. Only Linux has it.
func (s *Server) CPUTime() (time.Duration, error) {
	const schedulerClock = 2
	pid := s.process.Process.Pid
	clock := int32(^pid<<3 | schedulerClock) // as clock_getcpuclockid(3) computes it
	var used unix.Timespec
	if err := unix.ClockGettime(clock, &used); err != nil {
		return 0, fmt.Errorf("read the CPU time of process %d: %w", pid, err)
	}
	return time.Duration(used.Nano()), nil
}
