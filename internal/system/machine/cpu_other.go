//go:build !unix

package machine

import "time"

var started = time.Now()

// CPUTime returns the time since this process began, in place of the CPU time that it has used.
func CPUTime() time.Duration { return time.Since(started) }
