package storage

import (
	"fmt"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// idTable has ids in four layouts, and then a sorted column and one whose strings are everywhere.
type idTable struct {
	manifest *Manifest
	chunks   [][]*column.Array
	dicts    []*column.Dict
}

const idColumns = 4

func idValue(row, col int) column.Value {
	random := func(x int) uint64 { return bloom.Add(uint64(col)<<40, column.IntValue(int64(x)), 1) }
	h := random(row / 3)
	switch col {
	case 0:
		return column.IntValue(int64(h))
	case 1, 2:
		return column.StringValue(fmt.Sprintf("%016x%016x", h, h*h))
	case 3:
		return column.StringValue(fmt.Sprintf("%08x-%04x-4000-8000-%012x", h>>32, uint16(h), h*h>>16))
	case 4:
		return column.IntValue(int64(row) << 30)
	}
	return column.StringValue(fmt.Sprintf("%016x", random(row%500)))
}

func newIDTable(t testing.TB, chunks, rows int) *idTable {
	table, infos := &idTable{chunks: make([][]*column.Array, chunks)}, map[int]*ChunkInfo{}
	var fields []column.Field
	for col, name := range []string{"number", "plain", "coded", "uuid", "sorted", "common"} {
		typ, dict := idValue(0, col).Type, column.NewDictBuilder(0)
		b := column.NewBuilder(typ, nil)
		switch name {
		case "coded", "common":
			b = column.NewBuilder(typ, dict)
		case "uuid":
			b.FindUUIDs()
		}
		for chunk := range chunks {
			for row := chunk * rows; row < (chunk+1)*rows; row++ {
				if row%7 == 0 {
					b.Append(column.Null(typ))
				} else {
					b.Append(idValue(row, col))
				}
			}
			table.chunks[chunk] = append(table.chunks[chunk], b.Finish())
		}
		fields, table.dicts = append(fields, column.Field{Name: name, Type: typ}), append(table.dicts, dict.Dict())
	}
	for chunk, arrays := range table.chunks {
		infos[chunk], _ = DescribeChunk(arrays) // NewManifest checks them
	}
	m, err := NewManifest(NewID(), "", "t", fields, table.dicts, infos)
	if err != nil {
		t.Fatal(err)
	}
	table.manifest = m
	return table
}

// check probes the filters of a chunk for its own ids, and for those of the next.
func (table *idTable) check(t *testing.T, v Values, chunk int) {
	t.Helper()
	rows := table.manifest.Rows[0]
	for col := range idColumns {
		passed := 0
		for row := chunk * rows; row < (chunk+2)*rows; row += 2 {
			may, filtered := v.MayHave(chunk, col, []uint64{bloom.Add(0, idValue(row, col), 1)})
			if !filtered || !may && row/rows == chunk && row%7 != 0 {
				t.Fatalf("column %d, row %d: %v, %v", col, row, may, filtered)
			}
			if may && row/rows != chunk {
				passed++
			}
		}
		if passed > rows/20 {
			t.Errorf("column %d: %d of %d absent ids pass", col, passed, rows/2)
		}
	}
}

func TestEveryWayOfWritingStoresFilters(t *testing.T) {
	table := newIDTable(t, 6, 4200)
	m := table.manifest
	if c := table.chunks[0]; c[1].Layout != column.Plain || c[2].Layout != column.Code16 || c[3].Layout != column.UUIDs {
		t.Fatal("the ids have other layouts")
	}
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	write := func(s Sink, chunks ...int) Values {
		for _, chunk := range chunks {
			if chunk%3 == 0 {
				must(t, s.Write(chunk, table.chunks[chunk]))
				continue
			}
			must(t, EncodeChunk(table.chunks[chunk], chunk%3 == 1, func(sizes []int64, frames []byte) error {
				return s.WriteFrames(chunk, sizes, frames)
			}))
		}
		v, err := s.Commit(m, table.dicts)
		must(t, err)
		t.Cleanup(func() { must(t, v.Close()) })
		for _, chunk := range chunks {
			table.check(t, v, chunk)
		}
		return v
	}
	v := write(d.NewTable(m.ID, false), 0, 1, 2, 3, 4, 5)
	wantFormat(t, disk, FilterFormat)
	size, filters := int64(0), v.(*DirectoryValues).filters
	for _, chunks := range filters {
		for _, at := range chunks {
			size += at.size
		}
	}
	if size > v.Size()*55/1000 || v.HasFilters(4) || v.HasFilters(5) {
		t.Errorf("%d of %d bytes; sorted: %v, common: %v", size, v.Size(), v.HasFilters(4), v.HasFilters(5))
	}

	damaged := filters[0][5]
	clear(damaged.pack.m.Bytes()[damaged.off:][:damaged.size])
	if may, _ := v.MayHave(5, 0, []uint64{1}); !may {
		t.Error("a damaged filter excludes an id")
	}
	must(t, v.Verify(func(int64) error { return nil }))
	rest, err := d.RemoveChunks(m.ID, v, map[int]bool{1: true})
	must(t, err)
	defer rest.Close()
	table.check(t, rest, 2)
	for _, chunk := range []int{1, 5} {
		if may, filtered := rest.MayHave(chunk, 0, []uint64{1}); !may || filtered {
			t.Errorf("chunk %d still has its filter", chunk)
		}
	}
	write(d.AddChunks(m.ID, rest), 1)
	must(t, d.Close())
	must(t, openDirectory(t, disk).Close())
	wantFormat(t, disk, FilterFormat)
}

// filterBudget counts its bytes.
type filterBudget struct{ used int64 }

func (b *filterBudget) Shrink(n int64) { b.used -= n }

func (b *filterBudget) Grow(n int64, _ string) error {
	b.used += n
	return nil
}

func TestIDsInAllChunksOfAPieceWaitWithinTheBudget(t *testing.T) {
	b := column.NewBuilder(column.String, column.NewDictBuilder(0))
	for row := range MinFilterRows {
		b.Append(idValue(row/2*3, 1))
	}
	a, budget := b.Finish(), new(filterBudget)
	for lines, waits := range map[int]bool{20: true, 40: false} {
		w := filterWriter{budget: budget}
		for chunk := range lines / 2 {
			likely, _ := w.choose(chunk, 1, func(int) *column.Array { return a })
			for _, ids := range likely {
				w.postpone(ids)
			}
		}
		if w.isCommon(0) == waits || (budget.used > 0) != waits {
			t.Errorf("%d lines for each id: common %v, %d bytes", lines, w.isCommon(0), budget.used)
		}
		w.release()
		if budget.used != 0 {
			t.Errorf("%d bytes stay reserved", budget.used)
		}
	}
}

func TestCodesLeaveRoomForTheFilterOfPlainIDs(t *testing.T) {
	trace := &idArray{count: 130_000, hashes: new([]uint64)}
	shareBytes([]*idArray{{count: 60_000}, {count: 80_000}, trace}, 210_000)
	if trace.size != 140_000 {
		t.Errorf("the ids get %d bytes", trace.size)
	}
	shareBytes([]*idArray{{count: 60_000}, trace}, 110_000)
	if trace.size < trace.bytesAt(minBitsPerID) {
		t.Errorf("in a narrow chunk, the ids get %d bytes, which make no filter", trace.size)
	}
}

func TestSmallIntegersLeaveTheFiltersToOtherIDs(t *testing.T) {
	array := func(col int) *column.Array {
		numbers := make([]int64, 3*MinFilterRows)
		for row := range numbers {
			numbers[row] = idValue(3*(row+col<<20), 0).Int
			if col < maxHashedArrays {
				numbers[row] &= 1<<24 - 1
			}
		}
		return column.FromInts(numbers, nil)
	}
	likely, small := new(filterWriter).choose(0, maxHashedArrays+1, array)
	if len(likely) != 1 || likely[0].id.Col != maxHashedArrays || len(small) != maxHashedArrays-1 {
		t.Errorf("%d arrays with ids, and %d with small integers", len(likely), len(small))
	}
	if n := roomFor(small, likely, likely[0].bytesAt(3*minBitsPerID+1)); n != 1 {
		t.Errorf("there is room for %d of them", n)
	}
}

func TestIDsAreFoundAmongPlaceholders(t *testing.T) {
	b := column.NewBuilder(column.String, nil)
	for row := range column.ChunkRows {
		if row%3 == 0 {
			b.Append(idValue(row, 1))
		} else {
			b.AppendString("-")
		}
	}
	if a := b.Finish(); repeats(a) {
		t.Errorf("%d estimated values are too few", a.Stats.Distinct)
	}
}
