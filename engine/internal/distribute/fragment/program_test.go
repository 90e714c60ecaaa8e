package fragment

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Release 0.12 sends its program with each flat map, as this one does with those of the user.
func TestOnlyFlatMapsOfTheUserNeedTheSameProgram(t *testing.T) {
	program, err := function.Program()
	if err != nil {
		t.Fatal(err)
	}
	function.Flats.Add("test flat", &function.Flat{Name: "test flat", User: true})
	for _, f := range function.Flats.Sorted() {
		b, err := Encode(&plan.FlatMap{Input: scan(storedT), Func: &function.Flat{Name: f.Name, User: true}})
		if err != nil {
			t.Fatal(err)
		}
		_, err = Decode(bytes.Replace(b, []byte(program), bytes.Repeat([]byte("0"), len(program)), 1), resolve)
		if f.User && !errors.Is(err, function.ErrProgram) || !f.User && err != nil {
			t.Errorf("%s of another build: %v", f.Name, err)
		}
	}
}

func TestOlderNodesGetNoBuiltInFlatMaps(t *testing.T) {
	n := optimised(t, "SELECT COUNT(*) FROM (SELECT a FROM big EXCEPT ALL SELECT a FROM t) q")
	for _, older := range []bool{false, true} {
		isSent := false
		for force := range uint64(20) {
			o, nodes := everywhere, &threeNodes{t: t}
			o.Cluster, o.RefusesBuiltIns, o.Force = nodes, older, force
			if _, err := Split(n, o); err != nil {
				t.Fatal(err)
			}
			isSent = isSent || strings.Contains(string(bytes.Join(nodes.encoded, nil)), function.Repeat.Name)
		}
		if isSent == older {
			t.Errorf("beside an older node (%t), the nodes get the flat map: %t", older, isSent)
		}
	}
}
