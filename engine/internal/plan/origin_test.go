package plan

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
)

// randomJoins returns a tree of joins of all kinds, and the names of its columns, which differ.
func randomJoins(r *rand.Rand, joins int) (Node, []string) {
	name := fmt.Sprint("c", r.Int64())
	if joins == 0 {
		return NewValues([]column.Field{{Name: name}, {Name: name + "b"}}), []string{name, name + "b"}
	}
	onRight := r.IntN(joins)
	left, names := randomJoins(r, joins-1-onRight)
	right, more := randomJoins(r, onRight)
	j := &Join{Kind: JoinKind(r.IntN(5)), Left: left, Right: right, Name: name}
	switch j.Kind {
	case Inner, Single:
		j.KeepLeft, j.KeepRight, names = r.IntN(3) == 0, r.IntN(3) == 0, append(names, more...)
	case Mark:
		names = append(names, name)
	}
	return j, names
}

func TestColumnsAreTracedThroughTreesOfJoins(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		n, names := randomJoins(r, 1+r.IntN(8))
		if got := NamesOf(n); fmt.Sprint(got) != fmt.Sprint(names) || WidthOf(n) != len(names) {
			t.Fatalf("%d columns %v, want %v", WidthOf(n), got, names)
		}
		for i := range names {
			want := Source{Input: n, Expr: &Column{Index: i}}
			for want.Input != nil && len(want.Input.Inputs()) > 0 {
				padded := want.Padded
				want = Origin(want.Input, want.Expr.(*Column))
				want.Padded = want.Input != nil && (want.Padded || padded)
			}
			if got := OriginBelowJoins(n, &Column{Index: i}); got.Input != want.Input || got.Padded != want.Padded || got.Column() != want.Column() {
				t.Fatalf("column %d comes from %v, want %v", i, got, want)
			}
		}
	}
}
