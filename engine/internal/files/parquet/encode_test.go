package parquet

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/snappy"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestPackedRunsAreReadBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for width := uint(1); width <= 32; width++ {
		for _, n := range []int{1, 7, 8, 9, 100} {
			want, got := make([]uint32, n), make([]uint32, n)
			for i := range want {
				want[i] = random.Uint32() >> (32 - width)
			}
			used := bytes.Repeat([]byte{0xff}, 1000)[:0]
			h := hybrid{b: appendPacked(used, want, width), width: width}
			if !h.read(got) || !slices.Equal(got, want) {
				t.Errorf("%d bits: got %v, want %v", width, got, want)
			}
		}
	}
}

func TestNumbersBecomeValidSnappy(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for name, number := range map[string]func(i uint64) uint64{
		"ascending": func(i uint64) uint64 { return i },
		"runs":      func(i uint64) uint64 { return i / 20 * 1000003 },
		"random":    func(uint64) uint64 { return random.Uint64() },
		"any width": func(uint64) uint64 { return uint64(int64(random.Uint64()) >> random.IntN(64)) },
		"far apart": func(i uint64) uint64 { return i % 9000 * 0x123456789abcdef },
	} {
		for levels, n := range []int{1, 2, 100, 20_000} {
			page := make([]byte, levels)
			for i := range uint64(n) {
				page = binary.LittleEndian.AppendUint64(page, number(i))
			}
			for _, block := range [][]byte{packNumbers(nil, page, n), appendStored(nil, page)} {
				if got, err := snappy.DecodeStrict(nil, block); err != nil || !bytes.Equal(got, page) {
					t.Errorf("%s, %d numbers: other bytes, %v", name, n, err)
				}
			}
		}
	}
}

func TestAChunkGoesOnWhenItsDictionaryIsFull(t *testing.T) {
	const long = maxDictBytes / 100
	for _, repeated := range []int{0, 1000} {
		want := slices.Repeat([]string{"a", "NULL", ""}, repeated)
		for i := range 110 {
			want = append(want, fmt.Sprint(i, strings.Repeat("x", long)), "NULL")
		}
		var b bytes.Buffer
		w := NewWriter(&b, plainColumns([]column.Field{{Name: "s", Type: column.String}}))
		for rows := range slices.Chunk(want, 10) {
			v := &vector.Vec{Type: column.String, Str: rows}
			for i, s := range rows {
				v.Nulls()[i] = s == "NULL"
			}
			if err := w.Write(batchOf(v)); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		f, err := Open(bytes.NewReader(b.Bytes()), int64(b.Len()))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := texts(f, 0); err != nil || !slices.Equal(got, want) {
			t.Errorf("after %d repeated strings: other values, %v", repeated, err)
		}
		if hasDict := f.groups[0].columns[0].dict > 0; hasDict != (repeated > 0) {
			t.Errorf("after %d repeated strings: a dictionary is %v", repeated, hasDict)
		}
	}
}
