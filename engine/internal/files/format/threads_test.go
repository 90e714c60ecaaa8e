package format

import (
	"io"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

func TestEncodersWaitForAThread(t *testing.T) {
	for _, name := range []string{"t.csv", "t.parquet", "t.sor.gz"} {
		synctest.Test(t, func(t *testing.T) {
			o, batches := Options{Threads: task.NewTeam(t.Context(), 1), Compression: CompressionOf(name)}, 0
			next := func() (*vector.Batch, error) {
				if batches++; batches > 3 {
					return nil, nil
				}
				return vector.NewBatch(1, []*vector.Vec{vector.Make(column.Int, 1)}), nil
			}
			ended := make(chan error, 1)
			o.Threads.Run(func() {
				go func() {
					_, err := OfFile(name).Copy(io.Discard, []column.Field{{Name: "a", Type: column.Int}}, o, next)
					ended <- err
				}()
				synctest.Wait()
				if len(ended) > 0 {
					t.Errorf("%s is written without a thread", name)
				}
			})
			if err := <-ended; err != nil {
				t.Error(err)
			}
		})
	}
}
