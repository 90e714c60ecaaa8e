package distribute

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/vector"
)

var batchFields = []column.Field{{Name: "b", Type: column.Bool}, {Name: "i", Type: column.Int}, {Name: "f", Type: column.Float}, {Name: "s", Type: column.String}, {Name: "d", Type: column.String}}

// randomBatch returns a batch of batchFields. The last column has codes of d, or strings if d is
// nil.
func randomBatch(r *rand.Rand, n int, d *column.Dict) *vector.Batch {
	cols, shift := make([]*vector.Vec, len(batchFields)), []int{0, 31, 32, 47, 48, 55, 56, 56, 56}[r.IntN(9)]
	for i, f := range batchFields {
		v := vector.Make(f.Type, n)
		if i == 4 && d != nil {
			v.SetDict(d, n)
		}
		for row := range n {
			switch {
			case v.Dict != nil:
				v.Code[row] = uint32(r.IntN(d.Len()))
			case i == 0:
				v.Bool[row] = r.IntN(2) == 0
			case i == 1:
				v.Int[row] = int64(r.Uint64()) >> max(shift, r.IntN(64))
			case i == 2:
				v.Float[row] = r.NormFloat64()
			default:
				v.Str[row] = strings.Repeat("x", r.IntN(20)) + fmt.Sprint(r.IntN(100))
			}
		}
		if r.IntN(2) == 0 {
			for row := range n {
				v.Nulls()[row] = r.IntN(4) == 0 // a NULL row may have any value
			}
		}
		cols[i] = v
	}
	return vector.NewBatch(n, cols)
}

// stored returns some rows of b as a scan has them: as a part of arrays, of which it selects some.
func stored(r *rand.Rand, b *vector.Batch) *vector.Batch {
	arrays := make([]*column.Array, b.Width())
	for i := range arrays {
		arrays[i] = b.Col(i).Array()
	}
	if a := arrays[4]; a.Dict != nil && r.IntN(2) == 0 { // as if the dictionary had been smaller
		a.Layout, a.C8 = column.Code8, make([]uint8, a.N)
		for i, code := range b.Col(4).Code {
			a.C8[i] = uint8(code)
		}
	}
	rows, lo := &vector.Batch{}, r.IntN(b.Len()+1)
	rows.SetWindow(arrays, lo, b.Len()-lo)
	if r.IntN(2) == 0 {
		rows.Select(slices.DeleteFunc(vector.Range(0, rows.Len()), func(int32) bool { return r.IntN(3) == 0 }))
	}
	return rows
}

// rowTexts returns the rows of a batch as text, each with its Seq.
func rowTexts(b *vector.Batch) (rows []string) {
	for i := range b.Len() {
		row := fmt.Sprint(b.Seq)
		for c := range b.Width() {
			row += "|" + b.Col(c).Value(i).String()
		}
		rows = append(rows, row)
	}
	return rows
}

func TestBatchesAreReadAsWritten(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	unknown, packed := column.NewDict([]string{"d", "e"}), 0
	for round, batches := range slices.Repeat([]int{0, 1, 2, 3, 40}, 6) {
		words := make([]string, []int{3, 300, 70000}[round%3])
		for i := range words {
			words[i] = fmt.Sprint("w", i)
		}
		known := column.NewDict(words)
		var want, got []string
		var blocks [][]byte
		w := newBatchWriter(batchFields, map[*column.Dict]int{known: 7}, func(b []byte) error {
			blocks = append(blocks, b)
			return nil
		})
		for i := range batches {
			b := randomBatch(r, r.IntN(vector.Size)>>r.IntN(8), []*column.Dict{nil, known, known, known, unknown}[r.IntN(5)])
			if r.IntN(3) > 0 {
				b = stored(r, b)
			}
			b.Seq = uint64(i / 3)
			want = append(want, rowTexts(b)...)
			if err := w.write(b); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.end(); err != nil {
			t.Fatal(err)
		}
		in := &batchReader{fields: batchFields, dict: func(col int) (*column.Dict, error) {
			if col != 7 {
				t.Errorf("dictionary of column %d", col)
			}
			return known, nil
		}}
		for i, b := range blocks {
			if err := in.close(); !errors.Is(err, cluster.ErrGarbled) {
				t.Errorf("after %d of %d blocks: %v", i, len(blocks), err)
			}
			small := packBlock(b)
			if len(small) < len(b) {
				packed++
			}
			if same, err := unpackBlock(small); err != nil || !bytes.Equal(same, b) {
				t.Fatalf("block %d differs after a slow link: %v", i, err)
			}
			runs, err := in.read(b)
			if err != nil {
				t.Fatal(err)
			}
			for _, run := range runs {
				if err := run.Read(func(b *vector.Batch) error { got = append(got, rowTexts(b)...); return nil }); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := in.close(); err != nil || !slices.Equal(got, want) {
			t.Errorf("%d batches: %d rows of %d, %v", batches, len(got), len(want), err)
		}
	}
	if packed == 0 {
		t.Error("no block was packed")
	}
}

func TestEqualSmallDictionariesOfSeveralNodesBecomeOne(t *testing.T) {
	r, in := rand.New(rand.NewPCG(1, 2)), readerWith(t.Context(), batchFields, nil)
	var dicts []*column.Dict
	for _, words := range []string{"a b c", "a b c", "c b a"} {
		sent := randomBatch(r, 50, column.NewDict(strings.Fields(words)))
		w := newBatchWriter(batchFields, nil, func(block []byte) error {
			runs, err := in.read(block)
			if err != nil {
				return err
			}
			return runs[0].Read(func(b *vector.Batch) error {
				dicts = append(dicts, b.Col(4).Dict)
				if !slices.Equal(rowTexts(b), rowTexts(sent)) {
					t.Errorf("%s: the rows differ", words)
				}
				return nil
			})
		})
		w.compactor = &dictCompactor{}
		if err := errors.Join(w.write(sent), w.flush()); err != nil {
			t.Fatal(err)
		}
	}
	if dicts[0] != dicts[1] || dicts[1] == dicts[2] {
		t.Errorf("the dictionaries are %v", dicts)
	}
}

// Strings that do not fit into one block go into several.
func TestBatchesOfLongStrings(t *testing.T) {
	long := strings.Repeat("x", blockText/3)
	v := vector.Make(column.String, 10)
	for i := range v.Str {
		v.Str[i] = fmt.Sprint(i, long)
	}
	var runs []exec.Run
	fields := []column.Field{{Name: "s", Type: column.String}}
	in := &batchReader{fields: fields}
	w := newBatchWriter(fields, nil, func(b []byte) error {
		if len(b) > 2*blockText {
			t.Errorf("a block of %d bytes", len(b))
		}
		more, err := in.read(b)
		runs = append(runs, more...)
		return err
	})
	if err := errors.Join(w.write(vector.NewBatch(10, []*vector.Vec{v})), w.end(), in.close()); err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, run := range runs {
		run.Read(func(b *vector.Batch) error {
			for _, s := range b.Col(0).Strings() {
				if s != v.Str[n] {
					t.Errorf("string %d is another", n)
				}
				n++
			}
			return nil
		})
	}
	if n != 10 {
		t.Errorf("%d strings", n)
	}
}

// FuzzBatches reads arbitrary bytes as a block.
func FuzzBatches(f *testing.F) {
	d := column.NewDict([]string{"a", "b", "c"})
	w := newBatchWriter(batchFields, map[*column.Dict]int{d: 1}, func(b []byte) error { f.Add(b); return nil })
	if err := errors.Join(w.write(randomBatch(rand.New(rand.NewPCG(1, 2)), 5, d)), w.end()); err != nil {
		f.Fatal(err)
	}
	w.dicts, w.compactor = nil, &dictCompactor{}
	if err := errors.Join(w.write(randomBatch(rand.New(rand.NewPCG(1, 2)), 20, d)), w.flush()); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		in := &batchReader{fields: batchFields, dict: func(int) (*column.Dict, error) { return d, nil }}
		runs, err := in.read(b)
		if err != nil && !errors.Is(err, cluster.ErrGarbled) {
			t.Fatalf("untyped error: %v", err)
		}
		for _, run := range runs {
			run.Read(func(b *vector.Batch) error { rowTexts(b); return nil })
		}
	})
}
