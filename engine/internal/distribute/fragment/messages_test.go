package fragment

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// TestMessagesBetweenNodes fails when nodes send other bytes than before for a plan. Then read the
// comment at protocolVersion in cluster/protocol.go, raise it if necessary, and run the test with
// -rewrite. The command fragment returns the encoded fragments of a query, stage the plan of a
// query as one stage, and colocated that of colocatedStage. Package function records the numbers
// of overloads.
func TestMessagesBetweenNodes(t *testing.T) {
	datadriven.RunTest(t, "testdata/messages", func(t *testing.T, d *datadriven.TestData) string {
		var out strings.Builder
		write := func(b []byte, _ *Marks, err error) {
			if err != nil {
				t.Fatal(err)
			}
			for line := range slices.Chunk(b, 40) {
				fmt.Fprintf(&out, "%x\n", line)
			}
		}
		switch d.Cmd {
		case "colocated":
			write(colocatedStage().Encode())
		case "stage":
			s := &Stage{Plan: optimised(t, d.Input), Width: 1, Routing: BySplitters{[]int{0}, []bool{true}, [][]column.Value{{column.IntValue(5)}}}}
			write(s.Encode())
		default:
			n, err := Split(optimised(t, d.Input), everywhere)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range plan.Leaves[*plan.Remote](n) {
				write(EncodeMarked(r.Fragment))
			}
		}
		return out.String()
	})
}
