package buffers

import (
	"context"
	"errors"
	"runtime"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

func TestOnlyTheLastPagesStayUntilTheStatementEnds(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("temporary files are not mapped")
	}
	synctest.Test(t, func(t *testing.T) {
		const size = 1000
		l, space, fills := NewLimits(1<<20), &tempfile.Space{Dir: t.TempDir(), Limit: 1 << 20}, 0
		ctx, cancel := context.WithCancel(tempfile.WithSpace(t.Context(), space))
		for _, page := range []byte{0, 1, 0, 2, 0, 3, 2, 0, 4, 4} {
			m, err := l.Map(ctx, Key{Offset: int64(page)}, size, func(b []byte) (any, error) {
				fills++
				b[size-1] = page
				return b, nil
			})
			if err != nil || m.Value.([]byte)[size-1] != page {
				t.Fatalf("page %d is wrong: %v", page, err)
			}
			m.Release()
		}
		if fills != 5 || space.Used() != recentOfColumn*size {
			t.Errorf("%d pages were read, and %d bytes stay", fills, space.Used())
		}
		cancel()
		synctest.Wait()
		if space.Used() != 0 {
			t.Errorf("%d bytes stay after the end", space.Used())
		}
	})
}

func TestAPageThatFitsNowhereIsAnError(t *testing.T) {
	ctx := tempfile.WithSpace(t.Context(), &tempfile.Space{})
	_, err := NewLimits(1<<20).Map(ctx, Key{}, 1<<30, func([]byte) (any, error) { return nil, errors.New("it was read") })
	if sqlstate.Of(err) != sqlstate.OutOfMemory {
		t.Error(err)
	}
}
