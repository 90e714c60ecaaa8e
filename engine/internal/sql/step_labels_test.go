package sql

import (
	"maps"
	"testing"
)

const twoSteps = "WITH s1 AS (SELECT 1), s2 AS (SELECT * FROM s1) SELECT * FROM s2"

func TestAStepCommentCountsOnlyAtTheEnd(t *testing.T) {
	text := twoSteps + StepComment("s", []string{"FromSQL", "GroupBy.Agg"})
	if got := methodsOfSteps(text); !maps.Equal(got, map[string]string{"s1": "FromSQL", "s2": "GroupBy.Agg"}) {
		t.Errorf("got %v", got)
	}
	if got := methodsOfSteps("SELECT '" + text + "'"); got != nil {
		t.Errorf("a string has the steps %v", got)
	}
}

func FuzzStepComment(f *testing.F) {
	f.Add(twoSteps + StepComment("s", []string{"FromSQL", "With"}))
	f.Add(StepComment("", nil))
	f.Fuzz(func(t *testing.T, text string) {
		size := 0
		for name := range methodsOfSteps(text) {
			size += len(name)
		}
		if size > len(text) {
			t.Errorf("%d bytes of names for %d of text", size, len(text))
		}
	})
}
