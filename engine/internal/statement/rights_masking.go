package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Constraints read rows with the rights of the table's owner, but their errors go to the writer.

// writerMayRead reports whether the role that makes a change has SELECT on a table.
func writerMayRead(ctx context.Context, table string) bool {
	s := writerOf(ctx).session
	return s == nil || s.Allow(ctx, access.Select, table) == nil
}

// shownRow returns values of a table for the error of a constraint. They may be those of stored
// rows, so it masks them for a role without SELECT, also the NULLs.
func shownRow(ctx context.Context, table string, row []column.Value) []column.Value {
	if writerMayRead(ctx, table) {
		return row
	}
	return slices.Repeat([]column.Value{column.StringValue("***")}, len(row))
}

// shownError returns the error with which the query of v has failed on a table, and on others that
// it uses. A cast or a function may quote any value, so a role that may not read all of these
// tables gets only the code.
func (v violation) shownError(ctx context.Context, err error, table string, uses []askedTable) error {
	if ctx.Err() != nil || isSystemError(err) {
		return err
	}
	tables := []string{table}
	for _, used := range uses {
		if used.table != nil && names.Table.Has(used.table.Name()) {
			tables = append(tables, used.table.Name())
		}
	}
	i := slices.IndexFunc(tables, func(name string) bool { return !writerMayRead(ctx, name) })
	if i < 0 {
		return err
	}
	what := "a foreign key of " + table
	if v.stored != nil {
		what = v.stored.Name
	}
	return sqlstate.New(sqlstate.Of(err),
		fmt.Sprintf("%s cannot be computed for a row: only a role with SELECT on %s sees why", what, tables[i]))
}

// isSystemError reports whether err is about the node or the cluster, and so has no values of rows.
func isSystemError(err error) bool {
	causes := []error{
		cluster.ErrClosed, cluster.ErrConflict, cluster.ErrCorrupt, cluster.ErrNoMajority, cluster.ErrNoTable,
		cluster.ErrNoValue, cluster.ErrStaleSnapshot, cluster.ErrUnavailable, distribute.ErrClosed, tempfile.ErrFull,
	}
	hasCause := slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
	return hasCause || cluster.IsDiskError(err) || errors.As(err, new(*exec.ErrMemory))
}
