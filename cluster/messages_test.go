package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// TestMessagesBetweenNodes fails when nodes send each other other bytes than before, or place
// chunks on other nodes. Then read the comment at protocolVersion, raise it if necessary, and run
// the test with -rewrite.
func TestMessagesBetweenNodes(t *testing.T) {
	stats := column.Stats{Nulls: 1, Distinct: 2, Min: column.IntValue(-3), Max: column.IntValue(300)}
	texts := column.Stats{Distinct: 2, Min: column.StringValue("ash"), Max: column.StringValue("oak")}
	m := storage.Manifest{
		ID: "id", Home: "home", Name: "t", Fields: []column.Field{{Name: "i", Type: column.Int}, {Name: "s", Type: column.String}},
		HasDict: []bool{false, true}, Chunks: []int{0, 3}, Rows: []int{4, 2}, Stats: [][]column.Stats{{stats, stats}, {texts, texts}}, Distributed: true,
	}
	r := report{repair: Repair{Running: true, Copied: 1, Bytes: 2, ToCopy: 3, Failed: "why", AllCopied: 4, AllBytes: 5, Removed: 6, Renewed: 7}, have: map[string]chunkBits{"id": {5}}}
	var members []Member
	for _, id := range []string{"a", "b", "c", "d", "e"} {
		members = append(members, Member{ID: strings.Repeat(id, 26)})
	}
	var homes strings.Builder
	for _, id := range []string{strings.Repeat("x", 26), strings.Repeat("y", 26)} {
		p := newPlacement(id, members, 2)
		for chunk := range 40 {
			for _, h := range p.homes(chunk) {
				homes.WriteString(h.ID[:1])
			}
			homes.WriteByte(' ')
		}
	}
	messages := map[string][]byte{
		"manifest": m.Encode(),
		"report":   r.bytes(),
		"keys":     appendKeys(nil, []Key{{Name: "k", Home: "home"}, {Name: "l"}}),
		"error":    EncodeError(atNode("n", ErrMoved)),
	}
	datadriven.RunTest(t, "testdata/messages", func(t *testing.T, d *datadriven.TestData) string {
		if d.Cmd == "homes" {
			return homes.String()
		}
		var out strings.Builder
		for line := range slices.Chunk(messages[d.Cmd], 40) {
			fmt.Fprintf(&out, "%x\n", line)
		}
		return out.String()
	})
}
