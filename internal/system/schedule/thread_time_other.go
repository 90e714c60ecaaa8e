//go:build !(linux || darwin || freebsd)

package schedule

import "time"

// threadTime returns 0, since the CPU time of a thread is unknown here. So the workers of a job that
// may wait lend all their turns.
func threadTime() time.Duration { return 0 }
