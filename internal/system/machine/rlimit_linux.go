package machine

import (
	"fmt"
	"math"
	"os"
	"sync"
	"syscall"
)

// processLimit returns the memory that ulimit -d and ulimit -v leave to this process, or
// math.MaxInt64. It is looked up once, since what the process has by then does not count.
var processLimit = sync.OnceValue(func() int64 {
	data, space := softLimit(syscall.RLIMIT_DATA), softLimit(syscall.RLIMIT_AS)
	if min(data, space) == math.MaxInt64 {
		return math.MaxInt64
	}
	var allPages, dataPages, other int64
	statm, _ := os.ReadFile("/proc/self/statm") // without it, nothing counts as taken
	_, _ = fmt.Sscan(string(statm), &allPages, &other, &other, &other, &other, &dataPages)
	page := int64(os.Getpagesize())
	return usable(min(data-dataPages*page, space-allPages*page))
})

func softLimit(resource int) int64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(resource, &limit) != nil {
		return math.MaxInt64
	}
	return int64(min(limit.Cur, math.MaxInt64))
}

// usable returns the memory that fits in some addresses. The limits count all that the heap has
// ever had, with the gaps between large objects, and Go aborts if it is refused more.
func usable(addresses int64) int64 { return max(addresses/3*2, 32<<20) }
