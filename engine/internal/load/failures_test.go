package load_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// wantNothing fails if a node has a table, or files of one.
func wantNothing(t *testing.T, nodes []*Engine) {
	t.Helper()
	for i, e := range nodes {
		if tables := TablesOf(t, e); len(tables) > 0 {
			t.Errorf("node %d has %v", i, tables)
		}
		if Core(e).Dir == "" {
			continue
		}
		files, err := filepath.Glob(filepath.Join(Core(e).Dir, "*.pack*"))
		if err != nil || len(files) > 0 {
			t.Errorf("node %d has %v, %v", i, files, err)
		}
	}
}

// directories returns nodes that keep their tables in directories.
func directories(t *testing.T, n int) ([]*Engine, *cluster.Mesh) {
	mesh := cluster.NewMesh()
	var nodes []*Engine
	for i := range n {
		e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2})
		JoinMesh(t, e, 2, mesh.Join(fmt.Sprint("node", i)))
		Core(e).Folders = AllFiles()
		Core(e).RangeBytes, Core(e).ChunkRows = 1, 20
		nodes = append(nodes, e)
	}
	return nodes, mesh
}

// If a node fails or gives up at any point of its part, the load ends, and nothing is left on any
// node.
func TestNodeLostWhileItLoadsItsRangeLeavesNothing(t *testing.T) {
	path := WriteFile(t, "t.sor", randomSoR(rand.New(rand.NewPCG(1, 1)), 2000))
	for name, answer := range map[string]func(mesh *cluster.Mesh, e *Engine, block int) error{
		"lost": func(mesh *cluster.Mesh, e *Engine, _ int) error {
			mesh.Kill(Core(e).Node.ID())
			return cluster.ErrUnavailable
		},
		"fails": func(*cluster.Mesh, *Engine, int) error { return errors.New("disk full") },
	} {
		for _, at := range []int{0, 1, 2, 3, 4, 5, 100} {
			if name == "fails" && at > 1 {
				continue
			}
			nodes, mesh := directories(t, 4)
			e, blocks := nodes[2], 0
			serve := Handlers(e)["range"]
			Core(e).Node.Handle("range", func(ctx context.Context, request []byte, out func([]byte) error) error {
				if at == 0 {
					return answer(mesh, e, 0)
				}
				return serve(ctx, request, func(b []byte) error {
					if isTally(b) {
						return out(b)
					}
					if blocks++; blocks == at {
						return answer(mesh, e, at)
					}
					return out(b)
				})
			})
			got := loadAs(t, nodes[0], path, LoadOptions{FromAll: true})
			if at <= 4 != strings.Contains(got.err, "node node2") || got.err == "" && at <= blocks {
				t.Errorf("%s at block %d of %d: error is %q", name, at, blocks, got.err)
			}
			for _, e := range nodes { // they keep the dropped table of a load that came through
				for got.err == "" && Core(e).Node.Evict() {
				}
			}
			wantNothing(t, nodes)
		}
	}
}

// The coordinator of the load fails.
func TestCoordinatorLostWhileNodesLoadLeavesNothing(t *testing.T) {
	path := WriteFile(t, "t.sor", randomSoR(rand.New(rand.NewPCG(1, 1)), 2000))
	for _, kind := range []string{"range", "codes"} {
		nodes, mesh := directories(t, 4)
		kill := func() { mesh.Kill(Core(nodes[0]).Node.ID()) }
		if kind == "range" {
			serve := Handlers(nodes[1])["range"]
			Core(nodes[1]).Node.Handle("range", func(ctx context.Context, request []byte, out func([]byte) error) error {
				return serve(ctx, request, func(b []byte) error { kill(); return out(b) })
			})
		} else {
			serve := Handlers(nodes[0])["codes"]
			Core(nodes[0]).Node.Handle("codes", func(ctx context.Context, request []byte, out func([]byte) error) error {
				return serve(ctx, request, func(b []byte) error { kill(); return out(b) })
			})
		}
		if got := loadAs(t, nodes[0], path, LoadOptions{FromAll: true}); got.err == "" {
			t.Errorf("%s: the load succeeds", kind)
		}
		for _, e := range nodes {
			if err := Core(e).Node.Leave(); err != nil { // waits for what the others still do
				t.Error(err)
			}
		}
		wantNothing(t, nodes)
	}
}

func TestCancelledLoadOfAllNodesEndsEverywhere(t *testing.T) {
	path := WriteFile(t, "t.sor", randomSoR(rand.New(rand.NewPCG(1, 1)), 2000))
	for at := range 4 {
		nodes, _ := directories(t, 3)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		serve := Handlers(nodes[1])["range"]
		Core(nodes[1]).Node.Handle("range", func(rctx context.Context, request []byte, out func([]byte) error) error {
			blocks := 0
			err := serve(rctx, request, func(b []byte) error {
				if blocks++; blocks > at {
					cancel()
					<-rctx.Done()
				}
				return out(b)
			})
			ended <- err
			return err
		})
		if _, err := nodes[0].Query(ctx, "LOAD '"+path+"' INTO t WITH (from_all=true)"); !errors.Is(err, context.Canceled) {
			t.Errorf("error is %v", err)
		}
		if err := <-ended; err == nil {
			t.Error("the range ends well")
		}
		cancel()
		for _, e := range nodes {
			Core(e).Node.Leave()
		}
		wantNothing(t, nodes)
	}
}

// The first bad row of the file ends the load, even if another node finds a later one first. The
// load does not wait for nodes that read rows behind it.
func TestTheFirstBadRowEndsTheLoad(t *testing.T) {
	var b strings.Builder
	for i := range 400 {
		if i == 150 || i == 350 { // in ranges 1 and 3
			b.WriteString("<bad\n")
		}
		fmt.Fprintf(&b, "<%06d>\n", i)
	}
	path := WriteFile(t, "t.sor", b.String())
	for name, wait := range map[string]func(ctx context.Context, index int, third <-chan struct{}){
		"the last node is first": func(ctx context.Context, index int, third <-chan struct{}) {
			if index == 1 || index == 2 {
				<-third
			}
		},
		"the last node is still reading": func(ctx context.Context, index int, _ <-chan struct{}) {
			if index > 1 {
				<-ctx.Done()
			}
		},
	} {
		nodes := OpenNodes(t, 4, 1, Options{Threads: 1})
		third := make(chan struct{})
		for _, e := range nodes {
			Core(e).RangeBytes = 1
			serve := Handlers(e)["range"]
			Core(e).Node.Handle("range", func(ctx context.Context, request []byte, out func([]byte) error) error {
				var q load.RangeRequest
				if err := cluster.Decode(request, &q); err != nil {
					return err
				}
				wait(ctx, q.Index, third)
				return serve(ctx, request, func(b []byte) error {
					if q.Index == 3 { // it has one range
						defer close(third)
					}
					return out(b)
				})
			})
		}
		got := loadAs(t, nodes[0], path, LoadOptions{FromAll: true, OnError: FailLoad})
		want := loadAs(t, OpenEngine(t, Options{}), path, LoadOptions{OnError: FailLoad})
		if got.err != want.err || !strings.Contains(got.err, "line 151 ") {
			t.Errorf("%s: error is %q, want %q", name, got.err, want.err)
		}
	}
}

// If a node sends a wrong answer, the load fails, and the error names the node.
func TestBadAnswersOfARange(t *testing.T) {
	path := WriteFile(t, "t.sor", strings.Repeat("<1><a>\n<0><b>\n", 200))
	note := func(r load.RangeRead) []byte { return cluster.Encode(load.RangeNote{Read: &r}) }
	for name, blocks := range map[string][][]byte{
		"nothing":                 {},
		"garbage":                 {[]byte("garbage")},
		"a note of nothing":       {[]byte("{}")},
		"a bad tally":             {cluster.Encode(load.RangeNote{Range: 1, Tally: []byte("{}")})},
		"few chunks":              {note(load.RangeRead{Chunks: -1})},
		"no part":                 {note(load.RangeRead{Chunks: 1})},
		"a bad part":              {note(load.RangeRead{Chunks: 1}), []byte("part")},
		"two parts":               {note(load.RangeRead{Chunks: 1}), []byte("part"), []byte("part")},
		"a part of nothing":       {note(load.RangeRead{}), []byte("part")},
		"no dictionary":           {note(load.RangeRead{Dicts: []int{1}})},
		"a bad dictionary":        {note(load.RangeRead{Dicts: []int{1}}), []byte("dict")},
		"a dictionary of numbers": {note(load.RangeRead{Dicts: []int{0}}), []byte("dict")},
		"of no column":            {note(load.RangeRead{Dicts: []int{2}}), []byte("dict")},
		"of a negative column":    {note(load.RangeRead{Dicts: []int{-1}}), []byte("dict")},
		"no range":                {note(load.RangeRead{})},
	} {
		nodes, _ := directories(t, 2)
		Core(nodes[1]).Node.Handle("range", func(_ context.Context, _ []byte, out func([]byte) error) error {
			for _, b := range blocks {
				if err := out(b); err != nil {
					return err
				}
			}
			return nil
		})
		if got := loadAs(t, nodes[0], path, LoadOptions{FromAll: true}); got.err == "" {
			t.Errorf("%s: the load succeeds", name)
		}
		wantNothing(t, nodes)
	}
	nodes, _ := directories(t, 2)
	for _, blocks := range [][]string{{}, {""}, {"\x80"}, {"\x01x"}, {"\x01"}, {"\x01", "abc"}, {"\x01", strings.Repeat("\x00", 8), ""}} {
		Core(nodes[0]).Node.Handle("codes", func(_ context.Context, _ []byte, out func([]byte) error) error {
			for _, b := range blocks {
				if err := out([]byte(b)); err != nil {
					return err
				}
			}
			return nil
		})
		if got := loadAs(t, nodes[0], path, LoadOptions{FromAll: true}); !strings.Contains(got.err, cluster.ErrGarbled.Error()) {
			t.Errorf("codes %q: error is %q", blocks, got.err)
		}
	}
	for _, request := range []string{"", "{}", `{"load":"x","index":1}`} {
		ctx := t.Context()
		err := Core(nodes[0]).Node.Fetch(ctx, Core(nodes[1]).Node.Self(), "codes", []byte(request), func([]byte) error { return nil })
		rerr := Core(nodes[0]).Node.Fetch(ctx, Core(nodes[1]).Node.Self(), "range", []byte(request), func([]byte) error { return nil })
		if err == nil || rerr == nil {
			t.Errorf("request %q succeeds", request)
		}
	}
	wantNothing(t, nodes)
}

func FuzzRequestOfARange(f *testing.F) {
	path := filepath.Join(f.TempDir(), "t.sor")
	if err := os.WriteFile(path, []byte("<1>\n<2>\n"), 0o600); err != nil {
		f.Fatal(err)
	}
	e := OpenEngine(f, Options{})
	Core(e).Folders = input.Folders{filepath.Dir(path)}
	f.Add([]byte(`{"setup":{"Schema":{"Fields":[{"Name":"a","Type":1}],"Typed":[true],"RowBytes":4}}}`))
	f.Add([]byte(`{"setup":{}}`))
	f.Fuzz(func(t *testing.T, request []byte) {
		var q load.RangeRequest
		if cluster.Decode(request, &q) == nil {
			q.Path = []byte(path) // do not open any other file
			q.ChunkRows = min(q.ChunkRows, 1<<20)
			in, err := load.OpenRange(t.Context(), &q, Core(e).Folders)
			if err == nil {
				in.Close()
			}
			q.Print.Size, request = 8, cluster.Encode(q)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_ = Handlers(e)["range"](ctx, request, func([]byte) error { return nil })
		_ = Handlers(e)["text"](ctx, request, func([]byte) error { return nil })
		_ = Handlers(e)["codes"](ctx, request, func([]byte) error { return nil })
	})
}
