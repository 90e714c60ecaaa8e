package cluster

import (
	"io"
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/codec"
)

// FuzzHolds asks for values that are on the node and for others.
func FuzzHolds(f *testing.F) {
	n, err := Open(f.Context(), Options{})
	must(f, err)
	f.Cleanup(func() { n.Close() })
	k := Key{Name: "name", Home: "home"}
	must(f, n.backend.Put(k, []byte("value")))
	f.Add(storage.AppendKey(nil, k))
	f.Add(storage.AppendKey(storage.AppendKey(nil, Key{Name: "other"}), k))
	f.Add([]byte("\xff"))
	f.Fuzz(func(t *testing.T, request []byte) {
		got, err := n.holds(t.Context(), request)
		if err != nil {
			return
		}
		var asked []byte
		for r := (codec.Reader{B: request}); len(r.B) > 0; {
			asked = append(asked, 0)
			if (Key{Name: r.Text(), Home: r.Text()}) == k {
				asked[len(asked)-1] = 1
			}
		}
		if string(got) != string(asked) {
			t.Fatalf("%q gives %v, want %v", request, got, asked)
		}
	})
}

// FuzzReceiveLoad sends a node the blocks of a load. One block is replaced, or the load is cut off.
func FuzzReceiveLoad(f *testing.F) {
	s := sample{seed: 1, rows: 20, chunkRows: 7}
	id := storage.NewID()
	blocks := loadBlocks(f, s, id)
	f.Add(-1, []byte{}, len(blocks), false)
	for i, b := range loadBlocks(f, sample{seed: 1, rows: 7, chunkRows: 7, columns: 2}, id)[:2] {
		f.Add(i, b, len(blocks), false)
	}
	for i, b := range blocks {
		f.Add(i, b, len(blocks), false)
		f.Add(i, b[:len(b)/2], i+1, true)
	}
	f.Add(0, chunkHead(0, make([]int64, 9)), len(blocks), false)
	f.Add(1, []byte{}, len(blocks), false)
	// The frames of another chunk:
	f.Add(2, []byte("\x000\x05\xf0\x04\xe0\x04\xa8\x04\xf8\x04\xe0\x05"), len(blocks), false)
	f.Add(len(blocks)-2, appendSizes([]byte{blockEnd}, nil), len(blocks), true)
	f.Fuzz(func(t *testing.T, at int, block []byte, n int, part bool) {
		sent := slices.Clone(blocks)
		if at >= 0 && at < len(sent) {
			sent[at] = block
		}
		sent = sent[:max(min(n, len(sent)), 0)]
		next := func() ([]byte, error) {
			if len(sent) == 0 {
				return nil, io.EOF
			}
			b := sent[0]
			sent = sent[1:]
			return b, nil
		}
		node, err := Open(t.Context(), Options{})
		must(t, err)
		defer node.Close()
		if part {
			in, err := node.beginIncoming(id)
			must(t, err)
			_ = node.receivePart(t.Context(), id, next)
			must(t, in.Abort())
			return
		}
		if err := node.receive(t.Context(), id, next); err != nil {
			if at < 0 && n >= len(blocks) {
				t.Fatal(err)
			}
			return
		}
		st, _, err := node.findID(id)
		must(t, err)
		defer st.release()
		tab, err := st.table(t.Context(), "t")
		must(t, err)
		for chunk := range tab.Chunks() {
			if !tab.Has(chunk) {
				continue // only some of the chunks are on this node
			}
			for col := range tab.Fields() {
				_, err := tab.Column(t.Context(), chunk, col)
				must(t, err)
			}
		}
		must(t, tab.Release())
	})
}

// loadBlocks returns the blocks that a node sends to load a sample.
func loadBlocks(t testing.TB, s sample, id string) (blocks [][]byte) {
	chunks, dicts := s.arrays()
	written := map[int]*storage.ChunkInfo{}
	for seq, arrays := range chunks {
		err := storage.EncodeChunk(arrays, false, func(sizes []int64, frames []byte) error {
			blocks = append(blocks, chunkHead(seq, sizes), slices.Clone(frames))
			return nil
		})
		if err == nil {
			written[seq], err = storage.DescribeChunk(arrays)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	m, err := storage.NewManifest(id, "home", "t", s.fields(), dicts, written)
	if err != nil {
		t.Fatal(err)
	}
	m.Distributed = true
	head, tail, err := endBlocks(m, dicts)
	if err != nil {
		t.Fatal(err)
	}
	return append(blocks, head, tail)
}
