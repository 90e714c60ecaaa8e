package storage

import (
	"errors"
	"slices"
	"testing"
)

func TestBasesAreStoredAsRuns(t *testing.T) {
	a, b, m := NewID(), NewID(), taggedManifest()
	all := Bases{}.With(0, a, 2).With(1, a, 3).With(2, a, 4).With(3, b, 0).With(4, a, 9)
	m.Bases = all.For([]int{1, 2, 4})
	read, err := ReadManifest(m.Encode())
	if err != nil || len(all) != 3 || !slices.Equal(read.Bases, Bases{{1, a, 3}, {4, a, 9}}) {
		t.Errorf("%v became %+v, %v", all, read, err)
	}
	slices.Reverse(m.Bases)
	if _, err := ReadManifest(m.Encode()); !errors.Is(err, ErrCorrupt) {
		t.Errorf("runs that descend: %v", err)
	}
}
