package catalog

import (
	"math"
	"slices"
	"testing"
)

func TestBlocksOfAnySizeHaveTheSameValues(t *testing.T) {
	for _, c := range []struct {
		q    Sequence
		want []int64
	}{
		{Sequence{Last: 1, Increment: 3, Min: 1, Max: 9}, []int64{1, 4, 7}},
		{Sequence{Last: 2, Increment: 2, Min: 1, Max: 5, Cycle: true}, []int64{2, 4, 1, 3, 5, 1}},
		{Sequence{Last: -1, Called: true, Increment: -2, Min: -6, Max: -1, Cycle: true}, []int64{-3, -5, -1, -3, -5, -1}},
		{Sequence{Last: math.MinInt64, Increment: math.MaxInt64, Min: math.MinInt64, Max: math.MaxInt64}, []int64{math.MinInt64, -1, math.MaxInt64 - 1}},
	} {
		for size := int64(1); size < 8; size++ {
			var got []int64
			for q, count := c.q, int64(1); count > 0 && len(got) < 6; {
				var first int64
				first, count = q.Reserve(size)
				for i := range count {
					got = append(got, first+i*q.Increment)
				}
			}
			if got = got[:min(len(got), 6)]; !slices.Equal(got, c.want) {
				t.Errorf("%+v in blocks of %d: %v", c.q, size, got)
			}
		}
	}
}

func TestCommentsOfViews(t *testing.T) {
	query := "SELECT '" + commentsMark + "{}'"
	if got := DecodeView(query); got.Query != query || got.Comments.View != "" {
		t.Errorf("a string was taken for comments: %+v", got)
	}
	text, _ := View{Query: query, Comments: Comments{View: "a\nb" + commentsMark}}.Encode()
	if got := DecodeView(text); got.Query != query || got.Comments.View != "a\nb"+commentsMark {
		t.Errorf("got %+v", got)
	}
}
