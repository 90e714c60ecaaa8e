package fragment

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// colocatedStage returns a stage for three nodes with each operator that only stages have.
func colocatedStage() *Stage {
	moved, keys := plan.NewExchange(scan(storedT)), plan.NewExchange(&plan.Scan{Table: storedT, Cols: []int{0}})
	moved.Stage, moved.Ordered = 1, true
	keys.Stage, keys.All, keys.Again = 2, true, true
	on, _ := plan.NewCall("=", col(0, column.Int), col(4, column.Int))
	return &Stage{
		Plan: &plan.Colocated{
			Input: &plan.Join{Kind: plan.Semi, Left: scan(storedT), Right: keys, On: on, OnlyFilters: true},
			Moved: moved, Owners: &plan.Placement{From: []int64{-5, 300}, Nodes: [][]int{{0}, {2}, {1}}},
		},
		Width: 3, Routing: ByRanges{Keys: []int{0}, Placement: &plan.Placement{From: []int64{7, 9}, Nodes: [][]int{nil, {0, 2}, {1}}}}, Ordered: true,
	}
}

// TestBadStagesAreRefused encodes stages that no planner would make.
func TestBadStagesAreRefused(t *testing.T) {
	for _, c := range []struct {
		want  string
		spoil func(*Stage, *plan.Colocated)
	}{
		{"", func(s *Stage, _ *plan.Colocated) { s.Width = 5 }},
		{"number 4 of 4", func(s *Stage, _ *plan.Colocated) { s.Routing.(ByRanges).Keys[0] = 4 }},
		{"ranges without keys", func(s *Stage, _ *plan.Colocated) { s.Routing = ByRanges{Placement: s.Routing.(ByRanges).Placement} }},
		{"number 3 of 3", func(s *Stage, _ *plan.Colocated) { s.Routing.(ByRanges).Placement.Nodes[2][0] = 3 }},
		{"do not ascend", func(s *Stage, _ *plan.Colocated) { s.Routing.(ByRanges).Placement.From[1] = 6 }},
		{"splitters that do not ascend", func(s *Stage, _ *plan.Colocated) {
			s.Routing = BySplitters{Keys: []int{0}, Desc: []bool{true}, Splitters: [][]column.Value{{column.IntValue(1)}, {column.IntValue(2)}}}
		}},
		{"cannot be colocated", func(_ *Stage, n *plan.Colocated) { n.Column = 1 }},
		{"cannot be colocated", func(_ *Stage, n *plan.Colocated) { n.Moved = nil }},
		{"cannot be colocated", func(_ *Stage, n *plan.Colocated) { n.Owners.Nodes[1] = nil }},
		{"cannot be colocated", func(_ *Stage, n *plan.Colocated) { n.Moved = n.Input.Inputs()[1].(*plan.Exchange) }},
		{"no join is of this kind", func(_ *Stage, n *plan.Colocated) { n.Input.(*plan.Join).Kind = plan.Anti }},
	} {
		s := colocatedStage()
		c.spoil(s, s.Plan.(*plan.Colocated))
		b, marks, err := s.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := DecodeStage(b, marks, 3, resolve); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("want %q, got %v", c.want, err)
		}
	}
	b, marks, _ := colocatedStage().Encode()
	for i := range b {
		if _, err := DecodeStage(b[:i], marks, 3, resolve); err == nil {
			t.Errorf("%d of %d bytes are a stage", i, len(b))
		}
	}
	b, _ = Encode(colocatedStage().Plan.(*plan.Colocated).Moved)
	if _, err := Decode(b, resolve); err == nil {
		t.Error("a fragment reads the output of a stage")
	}
}
