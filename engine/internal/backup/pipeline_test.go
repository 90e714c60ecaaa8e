package backup

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/files/objstore"
)

const (
	testBudget    = 64 << 20
	testFileBytes = 1 << 20
	testFilesFit  = testBudget / 8 / testFileBytes
)

func TestFilesThatAreBeingStoredFitTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := exec.NewMemory(testBudget)
		p := newPipeline(exec.WithMemory(t.Context(), memory), parallelRequests)
		var encoded, stored atomic.Int64
		answer, result := make(chan struct{}), make(chan error)
		encode := func() ([]byte, error) { // a file can be far larger than its array
			encoded.Add(1)
			return make([]byte, testFileBytes), nil
		}
		store := func([]byte) error {
			stored.Add(1)
			<-answer
			return nil
		}
		go func() {
			for range 30 {
				if err := p.add(1, encode, store); err != nil {
					t.Error(err)
				}
			}
			result <- p.wait()
		}()
		synctest.Wait()
		if stored.Load() != testFilesFit || encoded.Load() != testFilesFit+parallelFiles {
			t.Errorf("%d files are encoded, and %d in flight", encoded.Load(), stored.Load())
		}
		if memory.Used() != testBudget/8 {
			t.Errorf("%d bytes are reserved", memory.Used())
		}
		close(answer)
		if err := <-result; err != nil || stored.Load() != 30 || memory.Used() != 0 {
			t.Errorf("%d files are stored, %d bytes reserved: %v", stored.Load(), memory.Used(), err)
		}
	})
}

// silentFolder counts requests for files, and answers none.
type silentFolder struct {
	objstore.Folder
	requests atomic.Int64
}

func (f *silentFolder) Get(ctx context.Context, _ string, _ int64) ([]byte, error) {
	f.requests.Add(1)
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestFilesThatAreFetchedFitWhatQueriesLeaveOfTheBudget(t *testing.T) {
	for taken, want := range map[int64]int64{0: testFilesFit, 43 << 20: testFilesFit / 2, testBudget: 1} {
		synctest.Test(t, func(t *testing.T) {
			memory, folder := exec.NewMemory(testBudget), &silentFolder{}
			if err := memory.Grow(taken, "a query"); err != nil {
				t.Fatal(err)
			}
			var columns []*storedColumn
			for range 30 {
				columns = append(columns, &storedColumn{file: file{size: testFileBytes}})
			}
			f := (&Place{folder, true}).newFetcher(exec.WithMemory(t.Context(), memory), columns)
			synctest.Wait()
			got := folder.requests.Load()
			f.Close()
			if got != want || memory.Used() != taken {
				t.Errorf("beside %d bytes: %d requests, want %d; %d bytes stay", taken, got, want, memory.Used())
			}
		})
	}
}
