package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

const noiseRows = 1 << 15

// commitNoise writes equal chunks of columns that take 128 KiB each when they are unpacked.
func commitNoise(t *testing.T, n *Node, chunks, columns int) *Table {
	var fields []column.Field
	var arrays []*column.Array
	r := rand.New(rand.NewPCG(1, 2))
	for col := range columns {
		b := column.NewBuilder(column.Int, nil)
		for range noiseRows {
			b.AppendInt(r.Int64N(1 << 20))
		}
		fields, arrays = append(fields, column.Field{Name: fmt.Sprint(col), Type: column.Int}), append(arrays, b.Finish())
	}
	w, err := n.Create(t.Context(), "t")
	must(t, err)
	for chunk := range chunks {
		must(t, w.Write(t.Context(), chunk, arrays))
	}
	tab, err := w.Commit(t.Context(), fields, make([]*column.Dict, columns))
	must(t, err)
	t.Cleanup(func() { _ = tab.Release() })
	return tab
}

// scanNoise reads a column in ranges, with a new cursor.
func scanNoise(ctx context.Context, tab *Table, col int) (err error) {
	c := tab.newCursor()
	defer c.Close()
	for lo := 0; lo < noiseRows && err == nil; lo += 4096 {
		_, err = c.ReadRange(ctx, 0, col, lo, 4096, nil)
	}
	return err
}

func TestScansInTurnDoNotEvictEachOther(t *testing.T) {
	const columns = 8 // of which the cache holds four
	tab := commitNoise(t, open(t, Options{Dir: dataDir, FS: vfstest.NewDisk(), Memory: &peakBudget{limit: 1 << 20}}), 1, columns)
	scan := func(first int, want string) {
		t.Helper()
		for col := first; col < columns; col++ {
			must(t, scanNoise(t.Context(), tab, col))
		}
		cached := ""
		for col := range columns {
			if tab.Cached(0, col) {
				cached += fmt.Sprint(col)
			}
		}
		if cached != want {
			t.Fatalf("the columns %q are cached instead of %q", cached, want)
		}
	}
	scan(0, "")
	for range 5 {
		scan(0, "0123")
	}
	scan(6, "0123")
	scan(6, "2367")
}

func TestScanFindsDamageInAFileThatWasVerified(t *testing.T) {
	tab, ctx := commitNoise(t, open(t, Options{Dir: t.TempDir()}), 1, 1), task.Once(t.Context())
	must(t, errors.Join(scanNoise(ctx, tab, 0), scanNoise(ctx, tab, 0)))
	damageLastChunk(t, tab)
	wantErr(t, scanNoise(ctx, tab, 0), ErrCorrupt)
}

func TestARunningScanNoticesAWriteToItsPack(t *testing.T) {
	tab, ctx := commitNoise(t, open(t, Options{Dir: t.TempDir()}), 2, 1), task.Once(t.Context())
	c := tab.newCursor()
	defer c.Close()
	read := func(chunk int) error {
		_, err := c.ReadRange(ctx, chunk, 0, 0, 4096, nil)
		return err
	}
	must(t, errors.Join(read(0), read(1), read(0))) // the last read finds the pack unmodified
	damageLastChunk(t, tab)
	time.Sleep(2 * time.Millisecond) // a reader relies on that for a millisecond of real time
	wantErr(t, read(1), ErrCorrupt)
}

// damageLastChunk changes a byte in the file of a table of commitNoise with one or two chunks.
func damageLastChunk(t *testing.T, tab *Table) {
	pack := tab.content.values.(*storage.DirectoryValues).Packs()[0]
	f, err := os.OpenFile(pack.Name, os.O_WRONLY, 0)
	must(t, err)
	at := len(pack.Bytes) * 3 / 4
	_, err = f.WriteAt([]byte{^pack.Bytes[at]}, int64(at))
	later := time.Now().Add(time.Second) // the clock of a file system may be coarse
	must(t, errors.Join(err, f.Close(), os.Chtimes(pack.Name, later, later)))
}
