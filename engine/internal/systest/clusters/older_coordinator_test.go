package clusters

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/task"
)

// openShuffled returns three nodes that all have the three chunks of t and v.
func openShuffled(t testing.TB) []*Engine {
	nodes := OpenNodes(t, 3, 3, Options{Threads: 1})
	Core(nodes[0]).ChunkRows = 6
	RowsOf(t, nodes[0], `CREATE TABLE t AS SELECT i, NULLIF(i * 5 % 7, 6) k, CONCAT('s', i % 5) s, i % 3 * 4.5 f,
		NULLIF(i // 4, 1) id, i % 6 > 0 b FROM range(18) r (i)`)
	RowsOf(t, nodes[0], "CREATE TABLE v AS SELECT i, NULLIF(i * 2 % 20, 4) k, CONCAT('v', i % 2) s FROM range(18) r (i)")
	return nodes
}

// TestOlderCoordinatorsGetTheirAnswers replays fragments that a coordinator of protocol 4 has sent,
// and lists the rows of each node. Older nodes expect just these: do not rewrite them. In the
// fragments, the id of a table is its name, 26 times.
func TestOlderCoordinatorsGetTheirAnswers(t *testing.T) {
	nodes := openShuffled(t)
	datadriven.RunTest(t, "testdata/older_coordinator", func(t *testing.T, d *datadriven.TestData) string {
		text, err := hex.DecodeString(strings.ReplaceAll(d.Input, "\n", ""))
		if err != nil {
			t.Fatal(err)
		}
		var from [][]map[string]any
		for _, name := range d.CmdArgs[0].Vals {
			text = bytes.ReplaceAll(text, bytes.Repeat([]byte(name), 26), []byte(heldTable(t, nodes[0], name).ID()))
			var sources []map[string]any
			for chunk, e := range nodes {
				sources = append(sources, map[string]any{"Node": Core(e).Node.ID(), "Chunks": []int{chunk}})
			}
			from = append(from, sources)
		}
		q := map[string]any{"Session": d.Pos, "Parts": 3, "Wanted": []int{0, 1, 2}, "Plan": text, "From": from}
		if d.HasArg("ranges") {
			q["Ranges"] = map[string][]int{"From": {2, 4, 10}, "Parts": {1, 0, 2, 1}}
		}
		var g task.Group
		blocks := make([][][]byte, len(nodes))
		for part, e := range nodes {
			q["Part"] = part
			request := cluster.Encode(q)
			if d.Cmd == "fragment" {
				request = append([]byte{1, byte(part)}, text...)
			}
			g.Go(func() error {
				return Handlers(e)[d.Cmd](t.Context(), request, func(b []byte) error {
					blocks[part] = append(blocks[part], slices.Clone(b))
					return nil
				})
			})
		}
		if err := g.Wait(); err != nil {
			t.Fatal(err)
		}
		n, err := fragment.Decode(text, func(ref fragment.TableRef) (plan.Table, error) { return heldTable(t, nodes[0], ref.Name), nil })
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		for part := range nodes {
			fmt.Fprintln(&out, rowsOfBlocks(t, blocks[part], n.Fields(), heldTable(t, nodes[0], "t")))
		}
		return out.String()
	})
}

// rowsOfBlocks returns the sorted rows of a response. Its codes are those of a table.
func rowsOfBlocks(t *testing.T, blocks [][]byte, fields []column.Field, table *cluster.Table) (rows []string) {
	for i, b := range blocks {
		end := len(b) - 4
		at := end - int(binary.LittleEndian.Uint32(b[end:]))
		tail := codec.Reader{B: b[at:end]}
		kind, n := tail.Byte(), int(tail.Uvarint())
		if i == len(blocks)-1 && kind == 'e' && n == i {
			slices.Sort(rows)
			return rows
		}
		types, dicts := make([]column.Type, len(fields)), make([]int, len(fields))
		for c, f := range fields {
			types[c] = f.Type
			if f.Type == column.String {
				dicts[c] = int(tail.Uvarint()) - 1
			}
		}
		arrays, err := column.ReadRows(b[:at], types, func(c int) (*column.Dict, error) { return table.Dict(t.Context(), dicts[c]) })
		if err != nil {
			t.Fatal(err)
		}
		for row := range n {
			var values []column.Value
			for _, a := range arrays {
				values = append(values, a.Value(row))
			}
			rows = append(rows, fmt.Sprint(values))
		}
	}
	t.Fatal("the response has no end")
	return nil
}

// An older node asks for the probe side of a join only when it has the build side, and so never if
// the query ends before.
func TestSharedRowsEndWithTheirQuery(t *testing.T) {
	e := openShuffled(t)[0]
	text, err := fragment.Encode(plan.NewScan(heldTable(t, e, "t")))
	if err != nil {
		t.Fatal(err)
	}
	share := func(ctx context.Context, part int, out func([]byte) error) error {
		q := map[string]any{"Session": "s", "Parts": 3, "Wanted": []int{0, 1, 2}, "Part": part, "Plan": text, "Keys": []int{0}, "Chunks": []int{0, 1, 2}, "Slow": true}
		return Handlers(e)["share"](ctx, cluster.Encode(q), out)
	}
	used := MemoryUsed(e)
	ctx, cancel := context.WithCancel(t.Context())
	err = share(ctx, 0, func([]byte) error {
		if ctx.Err() != nil {
			return nil
		}
		defer cancel()
		return share(ctx, 1, func([]byte) error { return nil })
	})
	if !errors.Is(err, context.Canceled) || Core(e).Running() > 0 || MemoryUsed(e) != used {
		t.Errorf("%v, and %d statements run with %d bytes", err, Core(e).Running(), MemoryUsed(e)-used)
	}
}
