package key

import (
	"errors"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

type noMemory struct{}

func (noMemory) Grow(int64, string) error { return errors.New("out of memory") }
func (noMemory) Shrink(int64)             {}

// An operator that spills needs hashes just when memory is short.
func TestHashesOfCodesNeedNoMemory(t *testing.T) {
	null := []bool{false, true, false, false}
	coded := &vector.Vec{Type: column.String, Dict: column.NewDict([]string{"ash", "", "oak"}), Code: []uint32{2, 0, 1, 0}, Null: null}
	plain := &vector.Vec{Type: column.String, Str: []string{"oak", "x", "", "ash"}, Null: null}
	want := NewHasher(nil, "test").Of([]*vector.Vec{plain}, 4)
	for _, budget := range []column.Budget{nil, noMemory{}} {
		if got := NewHasher(budget, "test").Of([]*vector.Vec{coded}, 4); !slices.Equal(got, want) {
			t.Errorf("with the budget %v the hashes are %x, want %x", budget, got, want)
		}
	}
}
