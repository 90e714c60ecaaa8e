package load

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Mode says what a write does to its table.
type Mode uint8

const (
	// Create makes a new table.
	Create Mode = iota
	// Append adds rows at the end of a table. It refuses a materialized view.
	Append
	// Restore is Append for a materialized view.
	Restore
	// Refresh is Restore for values that have the types of the columns, and are stored as they are.
	Refresh
)

// Target describes the table of a write.
type Target struct {
	Name string // the stored name
	Mode Mode

	// Subset is for Load with Append. It is nil if the file has all columns.
	Subset *Subset

	// The other fields are for Create.
	cluster.TableOptions
	Replaces *cluster.Replacement  // nil if the name must be free
	Columns  []column.Field        // only for Open; a file brings its own
	Declared []sqltype.Declaration // likewise; may be nil
	Schema   *cluster.Schema       // likewise: the constraints and defaults, or nil
}

// WithColumns returns t with the columns of a query.
func (t Target) WithColumns(of sqltype.Schema) Target {
	t.Columns, t.Declared = of.Columns, of.OfResult()
	return t
}

// Open returns a Writer for the rows of a target. The caller must call Commit or Abort.
func (l *Loader) Open(ctx context.Context, t Target) (*Writer, error) {
	piece, err := l.newPiece(ctx, t)
	if err != nil {
		return nil, err
	}
	if t.Mode == Create {
		piece.Declare(t.Declared)
		if t.Schema != nil {
			piece.Define(*t.Schema)
		}
		return l.writer(ctx, piece, t.Columns), nil
	}
	w := l.writer(ctx, piece, piece.Fields())
	w.table = t.Name
	if t.Mode == Refresh {
		for col := range w.fields {
			w.Unchanged(col)
		}
	}
	return w, nil
}

// newPiece starts the new table of t, or its new segment.
func (l *Loader) newPiece(ctx context.Context, t Target) (*cluster.Writer, error) {
	if t.Replaces != nil {
		return t.Replaces.Create(ctx)
	} else if t.Mode == Create {
		return l.Runner.Node.CreateWith(ctx, t.Name, t.TableOptions)
	}
	w, err := l.Runner.Node.Append(ctx, t.Name)
	if err != nil || t.Mode != Append {
		return w, err
	}
	if err := catalog.CheckWritable(t.Name, w.Schema()); err != nil {
		return nil, errors.Join(err, w.Abort())
	}
	return w, nil
}
