package load

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
)

// Populate is Append for the refresh of a materialized view. The values must have the types of its
// columns, and are stored as they are.
func (l *Loader) Populate(ctx context.Context, name string) (*Writer, error) {
	w, err := l.AppendMaterialized(ctx, name)
	if err != nil {
		return nil, err
	}
	for col := range w.fields {
		w.Unchanged(col)
	}
	return w, nil
}

// AppendMaterialized is Append for a materialized view.
func (l *Loader) AppendMaterialized(ctx context.Context, name string) (*Writer, error) {
	segment, err := l.Runner.Node.Append(ctx, name)
	if err != nil {
		return nil, err
	}
	return l.writer(ctx, segment, segment.Fields()), nil
}

// newSegment starts any other append. It refuses a materialized view.
func (l *Loader) newSegment(ctx context.Context, name string) (*cluster.Writer, error) {
	w, err := l.Runner.Node.Append(ctx, name)
	if err != nil {
		return nil, err
	} else if err := catalog.CheckWritable(name, w.Schema()); err != nil {
		return nil, errors.Join(err, w.Abort())
	}
	return w, nil
}
