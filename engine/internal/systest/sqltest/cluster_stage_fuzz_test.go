package sqltest

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

// message is a request between nodes, and the blocks of its response.
type message struct {
	kind    string
	request []byte
	blocks  [][]byte
}

const stagedQuery = "SELECT a.s, COUNT(*), MAX(b.f) FROM t a JOIN t b ON a.i = b.i + 1 WHERE b.i < ? GROUP BY 1"

// stagedMessages returns two nodes, and the messages that the second answers for stagedQuery.
func stagedMessages(f *testing.F) ([]*Engine, []message) {
	nodes := OpenNodes(f, 2, 2, Options{Threads: 1})
	Core(nodes[0]).ChunkRows = 1500
	RowsOf(f, nodes[0], "CREATE TABLE t AS SELECT i, CONCAT('s', i % 3) s, SQRT(i) f FROM range(6000) r (i)")
	var mu sync.Mutex
	var all []message
	for _, kind := range []string{"stage", "pull"} {
		answer := Handlers(nodes[1])[kind]
		defer Core(nodes[1]).Node.Handle(kind, answer)
		Core(nodes[1]).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			mu.Lock()
			i := len(all)
			all = append(all, message{kind: kind, request: slices.Clone(request)})
			mu.Unlock()
			return answer(ctx, request, func(b []byte) error {
				mu.Lock()
				all[i].blocks = append(all[i].blocks, slices.Clone(b))
				mu.Unlock()
				return out(b)
			})
		})
	}
	for force := range uint64(7) {
		if force == 6 { // the requests have weights
			Core(nodes[0]).AssumeSlow(Core(nodes[0]).Node.ID())
		}
		Core(nodes[0]).Force = 1 + force
		RowsOf(f, nodes[0], stagedQuery, []int{20, 6000}[force%2])
	}
	mu.Lock()
	defer mu.Unlock()
	return nodes, slices.Clone(all)
}

// heldTable returns a table as the nodes have it, and holds it until the test ends.
func heldTable(t testing.TB, e *Engine, name string) *cluster.Table {
	table, err := Core(e).Node.Table(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { table.Release() })
	return table
}

// FuzzStageRequests checks that no request makes a node panic, hang or keep memory.
func FuzzStageRequests(f *testing.F) {
	nodes, messages := stagedMessages(f)
	id := []byte(heldTable(f, nodes[1], "t").ID())
	anyID := bytes.Repeat([]byte("?"), len(id)) // each process of the fuzzer has a table of its own
	for _, m := range messages {
		if bytes.Contains(m.request, []byte("Pushes")) { // each would wait a second for them
			continue
		}
		f.Add(m.kind == "pull", bytes.ReplaceAll(m.request, id, anyID))
	}
	f.Add(true, []byte(`{"Output":"o","Chunks":[1,-1]}`))
	WaitFor(f, func() bool { return Core(nodes[1]).Running() == 0 })
	used := MemoryUsed(nodes[1])
	f.Fuzz(func(t *testing.T, pull bool, request []byte) {
		answer := Handlers(nodes[1])[map[bool]string{false: "stage", true: "pull"}[pull]]
		if pull && bytes.Contains(request, []byte("Chunks")) {
			answer = Handlers(nodes[1])["hand over"]
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		err := answer(ctx, bytes.ReplaceAll(request, anyID, id), func([]byte) error { cancel(); return nil })
		if errors.As(err, new(*task.Panic)) || MemoryUsed(nodes[1]) > used {
			t.Errorf("%v, and %d bytes are in use instead of %d", err, MemoryUsed(nodes[1]), used)
		}
	})
}

// FuzzStageReplies checks that no reply makes a coordinator panic or hang.
func FuzzStageReplies(f *testing.F) {
	nodes, messages := stagedMessages(f)
	for _, m := range messages {
		if m.kind == "stage" && len(m.blocks) > 0 {
			f.Add(m.blocks[0], slices.Concat(m.blocks[1:min(2, len(m.blocks))]...))
		}
	}
	f.Fuzz(func(t *testing.T, reply, block []byte) {
		Core(nodes[1]).Node.Handle("stage", func(_ context.Context, _ []byte, out func([]byte) error) error {
			if err := out(slices.Clone(reply)); err != nil || len(block) == 0 {
				return err
			}
			return out(slices.Clone(block))
		})
		if got := Text(t, nodes[0], stagedQuery, false, 20); strings.Contains(got, "internal error") {
			t.Error(got)
		}
	})
}
