package parquet

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/klauspost/compress/snappy"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// decodedInRanges is decoded for one random range of the chunk after the other.
func decodedInRanges(r *rand.Rand, f *File, d *Decoder, chunk, col int, rows []int32) (all []string, _ error) {
	if rows == nil {
		rows = vector.Range(0, f.ChunkRows(chunk))
	}
	d.InRanges = true
	defer func() { d.InRanges = false }()
	for most := 1 + len(rows)>>r.Intn(4); len(rows) > 0; {
		n := min(1+r.Intn(most), len(rows))
		some, err := decoded(f, d, chunk, col, rows[:n])
		if err != nil {
			return nil, err
		}
		all, rows = append(all, some...), rows[n:]
	}
	return all, nil
}

// packInBlocks compresses as the library of Google does: each block alone.
func packInBlocks(body []byte) []byte {
	packed := binary.AppendUvarint(nil, uint64(len(body)))
	for block := range slices.Chunk(body, blockBytes) {
		b := snappy.Encode(nil, block)
		_, head := binary.Uvarint(b)
		packed = append(packed, b[head:]...)
	}
	return packed
}

// onePageFile returns a file with a random column in one page of several blocks, and its rows.
func onePageFile(t *testing.T, r *rand.Rand, c madeColumn) (file []byte, want []string) {
	kind, nulls := []string{"binary", "binary", "int32", "int64"}[r.Intn(4)], r.Intn(3)
	longest, page := 1<<r.Intn(19), madePage{}
	var defs []byte
	for size := blockBytes * (1 + r.Intn(6)); len(page.values) < size; {
		if nulls == 2 && r.Intn(3) == 0 {
			defs, want = append(defs, '0'), append(want, "NULL")
			continue
		}
		x := r.Int63n(1000)
		text := fmt.Sprint(x)
		switch kind {
		case "binary":
			text = strings.Repeat(text, r.Intn(1+longest>>r.Intn(20)))
			page.values = append(page.values, strs(text)...)
		case "int32":
			page.values = append(page.values, ints32(int32(x))...)
		default:
			page.values = append(page.values, ints64(x)...)
		}
		defs, want = append(defs, '1'), append(want, text)
	}
	schema := "required " + kind + " a"
	if nulls > 0 {
		schema, page.defs = "optional "+kind+" a", string(defs)
	}
	c.pages = []madePage{page}
	return made{rows: len(want), schema: schema, columns: []madeColumn{c}}.file(t), want
}

// inChunks opens a file with one row group, and cuts that at random.
func inChunks(t *testing.T, r *rand.Rand, file []byte) *File {
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	rows := int(f.groups[0].rows)
	f.chunks = nil
	for lo, n := 0, 0; lo < rows; lo += n {
		n = min(1+r.Intn(1+rows/3), rows-lo)
		f.chunks = append(f.chunks, chunk{0, lo, n})
	}
	return f
}

func withSmallIndexes(t *testing.T) {
	before := indexedBytes
	indexedBytes = blockBytes / 2
	t.Cleanup(func() { indexedBytes = before })
}

func TestChunksReadTheirBlocksOfALargePage(t *testing.T) {
	withSmallIndexes(t)
	_, hasKernel := kernel.SnappyPart(make([]byte, 0, padding), make([]byte, 0, padding))
	for seed := range testsize.Of[int64](24, 48, 200) {
		r := rand.New(rand.NewSource(seed))
		all := []madeColumn{{codec: snappyCodec}, {codec: zstdCodec}, {codec: snappyCodec, pack: packInBlocks}}
		c := all[min(seed%4, 2)]
		file, want := onePageFile(t, r, c)
		f := inChunks(t, r, file)
		var workers sync.WaitGroup
		for w := range int64(3) {
			workers.Go(func() {
				r, d := rand.New(rand.NewSource(3*seed+w)), NewDecoder()
				defer d.Close()
				for _, i := range r.Perm(f.Chunks()) {
					var rows []int32
					all := want[f.chunks[i].lo:][:f.chunks[i].n]
					some := all
					if r.Intn(3) == 0 {
						some = nil
						for row := r.Intn(len(all)); row < len(all); row += 1 + r.Intn(1<<r.Intn(12)) {
							rows, some = append(rows, int32(row)), append(some, all[row])
						}
					}
					got, err := decoded(f, d, i, 0, rows)
					if err == nil && slices.Equal(got, some) {
						got, err = decodedInRanges(r, f, d, i, 0, rows)
					}
					if err != nil || !slices.Equal(got, some) {
						t.Errorf("seed %d: chunk %d differs, %v", seed, i, err)
					}
					if c.pack != nil && hasKernel && d.held != nil {
						t.Errorf("seed %d: the page was decompressed whole", seed)
					}
				}
			})
		}
		workers.Wait()
	}
}

func TestDamageInTheBlocksOfAPageIsAnError(t *testing.T) {
	withSmallIndexes(t)
	d := NewDecoder()
	defer d.Close()
	for seed := range testsize.Of[int64](20, 60, 300) {
		r := rand.New(rand.NewSource(seed))
		file, _ := onePageFile(t, r, madeColumn{codec: snappyCodec, pack: func(body []byte) []byte {
			body[r.Intn(1+len(body)>>r.Intn(20))%len(body)] = 0xff
			packed := packInBlocks(body)
			packed[r.Intn(len(packed))] ^= byte(seed % 2 * seed)
			return packed
		}})
		f := inChunks(t, r, file)
		for _, i := range r.Perm(f.Chunks()) {
			if _, err := decodedInRanges(r, f, d, i, 0, nil); err != nil && !errors.Is(err, ErrDamaged) {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
	}
}
