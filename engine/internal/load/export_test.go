package load

import (
	"context"
	"os"

	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/filepool"
	"github.com/eau2db/eau2/sor"
)

// Types for the tests of package load_test.
type (
	RangeRequest = rangeRequest
	RangeNote    = partNote
	RangeRead    = partResult
)

// OpenRange opens the file of a request.
func OpenRange(ctx context.Context, q *RangeRequest, f input.Folders) (*sor.Input, error) {
	return q.open(ctx, f)
}

// ReadLines reads size bytes of a file as lines.
func ReadLines(ctx context.Context, f *os.File, from int64, size int) error {
	file, err := filepool.NewSet(1).Add(f)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = new(lineReader).read(ctx, lineRange{file, from, size})
	return err
}
