package sqltest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/datadriven"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/codec"
)

// TestMessagesBetweenNodes fails when a node answers a fragment or a stage with other bytes than
// before, for example because the state of an aggregate has changed. Then read the comment at
// protocolVersion in cluster/protocol.go, raise it if necessary, and run the test with -rewrite.
func TestMessagesBetweenNodes(t *testing.T) {
	nodes, mesh := OpenMesh(t, 2, 2, Options{Threads: 1})
	if _, err := nodes[0].Exec(t.Context(), `CREATE TABLE t AS SELECT * FROM (VALUES
		(1, 0.5, 'ash', TRUE), (2, NULL, 'oak', FALSE), (3, 1.25, 'ash', NULL), (300, -2.0, NULL, TRUE)) v (i, f, s, b)`); err != nil {
		t.Fatal(err)
	}
	asks := OpenEngine(t, Options{}) // has no chunk
	JoinMesh(t, asks, 2, mesh.Join("asks"))
	var mu sync.Mutex
	var last []byte
	answers := Handlers(nodes[0])
	for _, n := range nodes {
		for _, kind := range []string{"marked fragment", "stage"} {
			answer := Handlers(n)[kind]
			Core(n).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				mu.Lock()
				last = slices.Clone(request)
				mu.Unlock()
				return answer(ctx, request, out)
			})
		}
	}
	datadriven.RunTest(t, "testdata/messages", func(t *testing.T, d *datadriven.TestData) string {
		Core(asks).Trial.NoStages = d.Cmd != "stage"
		QueryAll(t, asks, d.Input)
		r, kind := codec.Reader{B: last}, "fragment"
		var request []byte // for both chunks
		r.Bytes()          // the header
		if d.Cmd == "stage" {
			kind, request = "stage", codec.AppendText(nil, `{"Output":"o","Node":1,"Nodes":3,"Chunks":[[0,1]],"Deliver":true}`)
		} else {
			for range r.Uvarint() {
				r.Uvarint()
			}
			request = []byte{2, 0, 1}
		}
		var text strings.Builder
		if err := answers[kind](t.Context(), append(request, r.B...), func(block []byte) error {
			if json.Valid(block) {
				fmt.Fprintf(&text, "%s\n", block)
				return nil
			}
			for line := range slices.Chunk(block, 40) {
				fmt.Fprintf(&text, "%x\n", line)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		return text.String()
	})
}
