package distribute

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

const testParts = 5

// routed returns the keys that each partition gets, and whether the router has filled its table.
func routed(t *testing.T, to fragment.Routing, keys []*vector.Vec) (got [testParts][]column.Value, filled bool) {
	r, fields := newRouter(&fragment.Stage{Routing: to}, exec.Options{}), []column.Field{{Name: "k", Type: keys[0].Type}}
	for part := range got {
		r.parts = append(r.parts, newBatchWriter(fields, nil, func(block []byte) error {
			runs, err := (&batchReader{fields: fields}).read(block)
			for i := 0; i < len(runs) && err == nil; i++ {
				err = runs[i].Read(func(b *vector.Batch) error {
					for row := range b.Len() {
						got[part] = append(got[part], b.Col(0).Value(row))
					}
					return nil
				})
			}
			return err
		}))
	}
	for _, v := range keys {
		if err := r.push(vector.NewBatch(v.Len(), []*vector.Vec{v})); err != nil {
			t.Fatal(err)
		}
	}
	if err := endAll(r.parts, func([]byte) error { return nil }); err != nil {
		t.Fatal(err)
	}
	return got, r.table.parts != nil
}

func TestRowsGoToTheNodesOfTheirRangesInOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, shift := range []int{0, 40, 56} {
		var from []int64
		for range 30 {
			from = append(from, int64(r.Uint64())>>shift)
		}
		slices.Sort(from)
		p := &plan.Placement{}
		for i, x := range from {
			p.Add(x, r.Perm(testParts)[:[]int{1, 0, 2, 1}[min(i, 3)]]...)
		}
		var keys []*vector.Vec
		var want [testParts][]column.Value
		for batch := range 48 {
			v := vector.Make(column.Int, vector.Size)
			for i := range v.Int {
				v.Int[i] = int64(r.Uint64()) >> shift
			}
			copy(v.Int, from)
			if batch > 42 { // beyond the table
				v.Int[99] = []int64{1 << 30, -1 << 50, math.MaxInt64, 0, math.MinInt64}[batch-43]
			}
			if batch%8 == 0 {
				slices.Sort(v.Int)
			}
			keys = append(keys, v)
			for _, x := range v.Int {
				for _, node := range p.Nodes[sort.Search(len(p.From), func(i int) bool { return p.From[i] > x })] {
					want[node] = append(want[node], column.IntValue(x))
				}
			}
		}
		if got, filled := routed(t, fragment.ByRanges{Keys: []int{0}, Placement: p}, keys); !filled || !slices.EqualFunc(got[:], want[:], slices.Equal) {
			t.Errorf("keys of %d bits go astray; with a table: %v", 64-shift, filled)
		}
	}
}

func TestCodesGoWhereTheirStringsGo(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var coded, plain []*vector.Vec
	for _, size := range []int{3, 20000, 5000} {
		var words []string
		for _, i := range r.Perm(size) {
			words = append(words, fmt.Sprint("w", i))
		}
		d := column.NewDict(words)
		for batch := range 3 {
			codes, strs := &vector.Vec{}, vector.Make(column.String, vector.Size)
			codes.SetDict(d, vector.Size)
			for i := range codes.Code {
				codes.Code[i] = r.Uint32N(uint32(size))
				strs.Str[i] = words[codes.Code[i]]
			}
			if batch == 1 {
				codes.Nulls()[5], strs.Nulls()[5] = true, true
			}
			coded, plain = append(coded, codes), append(plain, strs)
		}
	}
	to := fragment.ByHash{Keys: []int{0}}
	want, _ := routed(t, to, plain)
	if got, filled := routed(t, to, coded); !filled || !slices.EqualFunc(got[:], want[:], slices.Equal) {
		t.Errorf("the partitions differ; with a table: %v", filled)
	}
}
