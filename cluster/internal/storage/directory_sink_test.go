package storage

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// storeColumn writes a table of one array.
func storeColumn(t *testing.T, d *Directory, a *column.Array) (Values, error) {
	id, arrays, dicts := NewID(), []*column.Array{a}, []*column.Dict{a.Dict}
	c, err := DescribeChunk(arrays)
	must(t, err)
	m, err := NewManifest(id, "", "t", []column.Field{{Name: "c", Type: a.Type}}, dicts, map[int]*ChunkInfo{0: c})
	must(t, err)
	s := d.NewTable(id, false)
	must(t, s.Write(0, arrays))
	return s.Commit(m, dicts)
}

func TestFailedSyncInTheBackgroundFailsTheCommit(t *testing.T) {
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	p, err := createPack(d.fs, "/d/p")
	must(t, err)
	failed, once := make(chan struct{}), atomic.Bool{}
	disk.Fail(func(op vfstest.Op) error {
		if op.Kind != "sync" || once.Swap(true) {
			return nil
		}
		close(failed)
		return syscall.EIO
	})
	p.syncAhead(packSize)
	<-failed
	if err := p.finish(); !errors.Is(err, syscall.EIO) {
		t.Fatal(err)
	}
}

type noLimit struct{}

func (noLimit) Grow(int64, string) error { return nil }
func (noLimit) Shrink(int64)             {}

func TestOnlyEqualStringsGetTheFrameOfCachedOnes(t *testing.T) {
	cache := NewCache(1<<30, noLimit{})
	d, err := OpenDirectory(vfstest.NewDisk(), "/d", cache)
	must(t, err)
	build := func(first string) *column.Array {
		b := column.NewBuilder(column.String, nil)
		for s := range strings.SplitSeq(first, ",") {
			b.Append(column.Value{Type: column.String, Valid: s != "NULL", Str: s})
		}
		for i := range 20_000 {
			b.AppendString(fmt.Sprint("row ", i))
		}
		return b.Finish()
	}
	const same = ",NULL,ab,c"
	v, err := storeColumn(t, d, build(same))
	must(t, err)
	_, err = v.Array(t.Context(), 0, 0)
	must(t, err)
	for _, first := range []string{same, "NULL,,ab,c", ",NULL,a,bc", ",NULL,ab,d"} {
		if _, ok := cache.appendFrame(nil, build(first)); ok != (first == same) {
			t.Errorf("%s is copied: %v", first, ok)
		}
	}
	copied, err := storeColumn(t, d, build(same))
	must(t, errors.Join(err, v.Close()))
	defer copied.Close()
	if _, ok := cache.appendFrame(nil, build(same)); ok {
		t.Error("a closed table is read")
	}
	if a, err := copied.Array(t.Context(), 0, 0); err != nil || a.Value(20_003).Str != "row 19999" {
		t.Error("the copy differs:", err)
	}
}
