package engine_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/datadriven"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

// TestMessagesBetweenNodes fails when a node answers a fragment with other bytes than before, for
// example because the state of an aggregate has changed. Then read the comment at protocolVersion
// in cluster/protocol.go, raise it if necessary, and run the test with -rewrite.
func TestMessagesBetweenNodes(t *testing.T) {
	nodes, mesh := OpenMesh(t, 2, 2, Options{Threads: 1})
	if _, err := nodes[0].Exec(t.Context(), `CREATE TABLE t AS SELECT * FROM (VALUES
		(1, 0.5, 'ash', TRUE), (2, NULL, 'oak', FALSE), (3, 1.25, 'ash', NULL), (300, -2.0, NULL, TRUE)) v (i, f, s, b)`); err != nil {
		t.Fatal(err)
	}
	asks := OpenEngine(t, Options{}) // has no chunk
	JoinMesh(t, asks, 2, mesh.Join("asks"))
	Core(asks).Trial.NoStages = true
	var mu sync.Mutex
	var last []byte
	answer := Handlers(nodes[0])["fragment"]
	for _, n := range nodes {
		answers := Handlers(n)["fragment"]
		Core(n).Node.Handle("fragment", func(ctx context.Context, request []byte, out func([]byte) error) error {
			mu.Lock()
			last = slices.Clone(request)
			mu.Unlock()
			return answers(ctx, request, out)
		})
	}
	datadriven.RunTest(t, "testdata/messages", func(t *testing.T, d *datadriven.TestData) string {
		QueryAll(t, asks, d.Input)
		r := bytes.NewReader(last)
		n, _ := binary.ReadUvarint(r)
		for range n {
			binary.ReadUvarint(r)
		}
		plan := last[len(last)-r.Len():]
		var text strings.Builder
		if err := answer(t.Context(), append([]byte{2, 0, 1}, plan...), func(block []byte) error {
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
