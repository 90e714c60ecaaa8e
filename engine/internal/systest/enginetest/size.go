package enginetest

import (
	"os"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// InShare reports whether this run tries combination i. A long run tries all, a short one every
// short-th, and one under the race detector every race-th. If i is the sum of the indexes of nested
// loops, each value of a loop meets some values of the others.
func InShare(i, race, short int) bool { return i%testsize.Of(race, short, 1) == 0 }

// CountSpills returns a counter of the temporary files that an engine makes from now on.
func CountSpills(t testing.TB, e *engine.Engine) *atomic.Int64 {
	var files atomic.Int64
	dir := t.TempDir()
	Core(e).Space.Create = func() (spool.Storage, error) {
		files.Add(1)
		return os.CreateTemp(dir, "")
	}
	return &files
}
