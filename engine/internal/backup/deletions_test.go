package backup

import (
	"context"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// floatTable is a Table of one column, by chunks.
type floatTable [][]float64

func (floatTable) View() string                    { return "" }
func (floatTable) Schema() cluster.Schema          { return cluster.Schema{} }
func (floatTable) Logged() bool                    { return false }
func (floatTable) LoadedFiles() loaded.Files       { return loaded.Files{} }
func (floatTable) Declared() []sqltype.Declaration { return nil }
func (floatTable) Fields() []column.Field          { return []column.Field{{Name: "f", Type: column.Float}} }
func (floatTable) Release() error                  { return nil }
func (t floatTable) Chunks() int                   { return len(t) }

func (floatTable) Dict(context.Context, int) (*column.Dict, error) { return nil, nil }

func (t floatTable) Column(_ context.Context, chunk, _ int) (*column.Array, error) {
	return column.Floats(t[chunk], nil), nil
}

func randomTable(random *rand.Rand, chunks, distinct int) floatTable {
	table := make(floatTable, chunks)
	for seq := range table {
		for range 1000 {
			table[seq] = append(table[seq], float64(random.IntN(distinct))*math.Pi)
		}
	}
	return table
}

// testPlace is a Place whose backups are a second apart.
type testPlace struct {
	*Place
	t   *testing.T
	dir string
	now time.Time
}

func newTestPlace(t *testing.T) *testPlace {
	p := &testPlace{t: t, dir: t.TempDir(), now: time.Now()}
	var err error
	p.Place, err = Create(t.Context(), p.dir)
	p.must(err)
	t.Cleanup(p.Close)
	return p
}

func (p *testPlace) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *testPlace) begin(table floatTable) *Writer {
	p.now = p.now.Add(time.Second)
	w, err := p.NewWriter(p.t.Context(), p.now, func(int) {})
	p.must(err)
	p.must(w.Add(p.t.Context(), "t", table))
	p.must(w.flush())
	return w
}

func (p *testPlace) commit(w *Writer) {
	defer w.Close(p.t.Context())
	_, err := w.Commit(p.t.Context())
	p.must(err)
}

// backUp adds a backup, reads it back, and returns its columns.
func (p *testPlace) backUp(table floatTable) []storedColumn {
	p.t.Helper()
	p.commit(p.begin(table))
	r, err := NewReader(p.t.Context(), p.dir, Choice{})
	p.must(err)
	defer r.Close()
	same := func(a, b float64) bool { return math.Float64bits(a) == math.Float64bits(b) }
	var got floatTable
	p.must(r.Rows(p.t.Context(), r.Objects[0], func(arrays []*column.Array) error {
		got = append(got, arrays[0].F64)
		return nil
	}))
	for seq, want := range table {
		if !slices.EqualFunc(got[seq], want, same) {
			p.t.Fatalf("chunk %d has other values", seq)
		}
	}
	return slices.Collect(r.columns())
}

func (p *testPlace) verify() error {
	_, err := Verify(p.t.Context(), p.dir, Choice{}, func(int) {})
	return err
}

func TestDeletionsKeepTheFilesOfTheirChunks(t *testing.T) {
	for _, distinct := range []int{3, 1e9} {
		p, random := newTestPlace(t), rand.New(rand.NewPCG(1, 2))
		table := randomTable(random, 6, distinct)
		first := p.backUp(table)
		for gone := range 3 {
			table, first = table[gone:], first[gone:]
			for seq, rows := range table {
				at := random.IntN(len(rows) - 3)
				table[seq] = slices.Delete(rows, at, at+random.IntN(4))
			}
			for seq, s := range p.backUp(table) {
				if s.file != first[seq].file {
					t.Errorf("%d values, night %d: chunk %d is written again", distinct, gone, seq)
				}
			}
		}
		p.prune(Retention{Count: 1})
		p.must(p.verify())
	}
}

func TestTheNextBackupRepairsAColumnWithDeletions(t *testing.T) {
	p, table := newTestPlace(t), randomTable(rand.New(rand.NewPCG(3, 4)), 1, 1e9)
	p.backUp(table)
	table[0] = table[0][2:]
	s := p.backUp(table)[0]
	p.must(os.Remove(filepath.Join(p.dir, s.deletions.name())))
	if err := p.verify(); err == nil || !strings.Contains(err.Error(), "1 of 2 backups") {
		t.Errorf("without the vector: %v", err)
	}
	p.backUp(table)
	p.must(p.verify())
	p.must(os.Truncate(filepath.Join(p.dir, s.name()), 1))
	p.backUp(table)
}

func TestADeletionVectorKeepsTheSignOfZero(t *testing.T) {
	p, negative := newTestPlace(t), math.Copysign(0, -1)
	p.backUp(floatTable{{1, negative, 0}})
	p.backUp(floatTable{{1, negative}})
}

func FuzzDeletions(f *testing.F) {
	f.Add([]byte{1, 2, 60, 3})
	f.Add([]byte{200, 1})
	a := column.Floats(make([]float64, 70), nil)
	f.Fuzz(func(t *testing.T, vector []byte) {
		if live, err := applyDeletions(a, vector, 65); err == nil && len(live.F64) != 65 {
			t.Errorf("%d rows are left", len(live.F64))
		}
	})
}
