//go:build !linux

package proctest

import (
	"errors"
	"fmt"
	"time"
)

// CPUTime returns an error, since only Linux tells the processor time of a running process.
func (*Server) CPUTime() (time.Duration, error) {
	return 0, fmt.Errorf("read the CPU time of a process: %w", errors.ErrUnsupported)
}
