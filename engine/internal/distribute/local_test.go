package distribute

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
)

func TestLocalPartsAreEvenIfThePlacementAlternates(t *testing.T) {
	var holders [][]cluster.Member
	for range 4 {
		holders = append(holders, []cluster.Member{{ID: "b"}, {ID: "a"}}, []cluster.Member{{ID: "c"}, {ID: "d"}})
	}
	for _, c := range []struct {
		home string
		want string
	}{{"", "acbdacbd"}, {"b", "bcbdbcbd"}} {
		for n := range len(holders) + 1 {
			if got := strings.Join(ownersOf(holders[:n], c.home), ""); got != c.want[:n] {
				t.Errorf("%+v: %d chunks belong to %s", c, n, got)
			}
		}
	}
}
