package cluster

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/contract"
)

func TestStoredFiltersAreWrittenWhileANodeIsAway(t *testing.T) {
	r, ids := rand.New(rand.NewPCG(1, 2)), column.NewBuilder(column.String, nil)
	for range storage.MinFilterRows {
		ids.AppendString(fmt.Sprintf("%x%x%x", r.Uint64(), r.Uint64(), r.Uint64()))
	}
	arrays, fields := []*column.Array{ids.Finish()}, []column.Field{{Name: "id", Type: column.String}}
	m := startMesh(t, 3, 2, true)
	m.stop(2)
	w, err := m.nodes[0].Create(t.Context(), "t")
	must(t, err)
	must(t, w.Write(t.Context(), 0, arrays))
	table, err := w.Commit(t.Context(), fields, []*column.Dict{nil})
	must(t, err)
	if !table.hasStoredFilters(0) {
		t.Error("the table has no filters")
	}
	table.Release()
}

func TestAStoredIDIsFoundWithoutUnpackingItsDictionary(t *testing.T) {
	const chunks, rows = 8, 9000
	id := func(chunk, row int) string {
		r := rand.New(rand.NewPCG(uint64(chunk), uint64(row/3)))
		return fmt.Sprintf("%016x%016x", r.Uint64(), r.Uint64())
	}
	n, dict := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()}), column.NewDictBuilder(0)
	w, err := n.Create(t.Context(), "t")
	must(t, err)
	for chunk := range chunks {
		ids := column.NewBuilder(column.String, dict)
		for row := range rows {
			ids.AppendString(id(chunk, row))
		}
		must(t, w.Write(t.Context(), chunk, []*column.Array{ids.Finish()}))
	}
	table, err := w.Commit(t.Context(), []column.Field{{Name: "id", Type: column.String}}, []*column.Dict{dict.Dict()})
	must(t, err)
	defer table.Release()
	keys := []column.Value{column.StringValue(id(5, 4000)), column.StringValue("absent")}
	s := table.SearchKeys([]contract.KeyCondition{{Values: keys}}).(*keySearch)
	if some, ok := s.candidates(t.Context(), 5); !ok || len(some) > rows/100 {
		t.Errorf("%d rows are candidates: %v", len(some), ok)
	}
	for chunk, want := range map[int][]int32{5: {3999, 4000, 4001}, 6: nil} {
		if got, ok := s.Rows(t.Context(), chunk); !ok || !slices.Equal(got, want) {
			t.Errorf("chunk %d has the rows %v: %v", chunk, got, ok)
		}
	}
}

func TestRowsAreFoundByTheStringsOfTheirCodes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	strs := []string{""}
	for i := range 70_000 {
		strs = append(strs, fmt.Sprint("id", i))
	}
	dict := column.NewDict(strs)
	for range 50 {
		first, codes := r.IntN(2)*r.IntN(69_000), make([]uint32, 800)
		valid := bytes.Repeat([]byte{byte(r.IntN(255))}, len(codes)/8)
		for row := range codes {
			codes[row] = uint32(first + r.IntN(600))
		}
		a := &column.Array{Type: column.String, Layout: column.Code32, N: len(codes), C32: codes, Valid: valid, Dict: dict}
		wanted := []string{"", "absent", strs[first+r.IntN(600)], strs[first+r.IntN(600)], strs[codes[0]]}
		var want []int32
		for row := range a.N {
			if v := a.Value(row); v.Valid && slices.Contains(wanted, v.Str) {
				want = append(want, int32(row))
			}
		}
		if got, ok := rowsWithStrings(a, wanted); !ok || !slices.Equal(got, want) {
			t.Fatalf("%q are in the rows %v, want %v: %v", wanted, got, want, ok)
		}
	}
}
