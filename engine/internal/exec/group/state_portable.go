package group

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// portable is an accumulator whose state travels as the bytes of a aggregate.PortableState. Its
// methods get the state of one record.
type portable interface {
	isEmpty(state []uint64) bool
	appendState(a *Aggregation, b []byte, state []uint64) ([]byte, error)
	// mergeState may keep b.
	mergeState(w *Worker, b []byte, state []uint64) error
}

// portableState serializes a portable accumulator. An empty one is NULL.
type portableState struct {
	of   portable
	name string // the function's name
}

func (portableState) types() []column.Type { return []column.Type{column.String} }

func (s portableState) write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	out[0].Reset(column.String, len(off))
	for i, o := range off {
		if s.of.isEmpty(state[o:]) {
			setNull(out[0], i)
			continue
		}
		b, err := s.of.appendState(r.a, nil, state[o:])
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		out[0].Str[i] = string(b)
	}
	return nil
}

func (s portableState) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	for i, text := range cols[0].Strings() {
		if cols[0].IsNull(i) {
			continue
		}
		if err := s.of.mergeState(w, []byte(text), state[off[i]:]); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}
