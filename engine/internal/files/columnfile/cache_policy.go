package columnfile

import (
	"context"

	"github.com/eau2db/eau2/internal/system/task"
)

// CachePolicy says which work a statement does on its files for the sake of later statements. The
// zero value does none.
type CachePolicy struct {
	// KeepColumns caches the decoded columns of Parquet and Arrow files.
	KeepColumns bool
	// Copying says that the rows go to a table or a file. It defers KeepColumns to a second read.
	Copying bool
	// KeepTables makes a table of a text file that fits in the cache, even if a stream would do. The
	// first query on a large local file still streams it.
	KeepTables bool
	// AllColumns loads all columns of a small text file or a workbook, even if some would do.
	AllColumns bool
	// SplitLeaves gives the table of a text file the leaves of its nested columns.
	SplitLeaves bool
	// CompleteWhenIdle loads all columns of a text file when the engine is idle.
	CompleteWhenIdle bool
}

type copyingKey struct{}

// Copying returns the context for a query whose rows go to a table or a file. Later statements
// mostly read that copy.
func Copying(ctx context.Context) context.Context { return context.WithValue(ctx, copyingKey{}, true) }

// CachePolicyOf returns the policy of the statement of ctx. The last statement of a program leaves
// nothing for others.
func CachePolicyOf(ctx context.Context) CachePolicy {
	copying := ctx.Value(copyingKey{}) != nil
	if task.IsOnce(ctx) {
		return CachePolicy{Copying: copying}
	}
	return CachePolicy{
		KeepColumns:      true,
		Copying:          copying,
		KeepTables:       true,
		AllColumns:       true,
		SplitLeaves:      true,
		CompleteWhenIdle: true,
	}
}
