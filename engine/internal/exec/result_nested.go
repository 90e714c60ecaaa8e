package exec

import (
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/vector"
)

// nestedResult lets the nested columns of a result keep their children, until its reader asks for
// their text: see vector.Nested. From then on the workers make the texts.
type nestedResult struct {
	*ordered
	formatted []atomic.Bool // whether the reader has asked for each column's text
}

func (r *nestedResult) worker(w int) (sinkWorker, error) {
	down, err := r.ordered.worker(w)
	return &nestedResultWorker{sinkWorker: down, formatted: r.formatted, text: r.text}, err
}

type nestedResultWorker struct {
	sinkWorker // downstream
	formatted  []atomic.Bool
	text       int64 // see Memory.BatchBytes
}

func (w *nestedResultWorker) push(b *vector.Batch) error {
	for i := range b.Width() {
		if b.IsNested(i) {
			return b.InParts(w.text, w.format)
		}
	}
	return w.sinkWorker.push(b)
}

func (w *nestedResultWorker) format(b *vector.Batch) error {
	for i := range min(b.Width(), len(w.formatted)) {
		switch {
		case !b.IsNested(i):
		case w.formatted[i].Load():
			b.Col(i)
		default:
			b.Nested(i).Nested.Formatted = &w.formatted[i]
		}
	}
	return w.sinkWorker.push(b)
}
