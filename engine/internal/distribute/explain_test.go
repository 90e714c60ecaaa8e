package distribute

import (
	"testing"

	"github.com/eau2db/eau2/cluster"
)

func TestAPlanTellsNodesOfOneNameApart(t *testing.T) {
	first, second := cluster.Member{ID: "1", Name: "vm", Addr: "h:1"}, cluster.Member{ID: "2", Name: "vm", Addr: "h:2"}
	got := places([]part{{first, []int{0}}, {second, []int{1}}, {first, []int{2}}, {cluster.Member{ID: "3", Name: "x"}, []int{3}}})
	if want := "; vm at h:1: 2 chunks; vm at h:2: 1 chunk; x: 1 chunk"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
