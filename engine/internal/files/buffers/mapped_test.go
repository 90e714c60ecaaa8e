package buffers

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

func TestOnlyTheLastPagesStayUntilTheStatementEnds(t *testing.T) {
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

func TestWithoutTemporaryFilesOnlyAPageThatExceedsTheMachineIsAnError(t *testing.T) {
	const budget = 1 << 20
	ctx, errRead := tempfile.WithSpace(t.Context(), &tempfile.Space{}), errors.New("it was read")
	read := func(size int64) error {
		_, err := NewLimits(budget).Map(ctx, Key{}, size, func([]byte) (any, error) { return nil, errRead })
		return err
	}
	if err := read(machine.Process(budget) + 1); !errors.Is(err, errRead) {
		t.Error("beyond the budget:", err)
	}
	if err := read(2 * machine.Memory()); sqlstate.Of(err) != sqlstate.OutOfMemory {
		t.Error("beyond the machine:", err)
	}
}
