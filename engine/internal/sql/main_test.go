package sql

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeTable is a table whose only row cannot be read, or a file without rows.
type fakeTable struct {
	name   string
	fields []column.Field
}

func (t *fakeTable) Name() string                           { return t.name }
func (t *fakeTable) Fields() []column.Field                 { return t.fields }
func (t *fakeTable) Rows() int64                            { return int64(t.Chunks()) }
func (t *fakeTable) ChunkStats(chunk, col int) column.Stats { return column.Stats{Rows: 1} }
func (t *fakeTable) Kinds() sqltype.Kinds                   { return nil }
func (t *fakeTable) Traits() contract.Traits                { return contract.Traits{} }
func (t *fakeTable) ChunkRows(chunk int) int                { return 1 }
func (t *fakeTable) Chunks() int {
	if strings.HasPrefix(t.name, "/") {
		return 0
	}
	return 1
}
func (t *fakeTable) Column(context.Context, int, int) (*column.Array, error) {
	return nil, fmt.Errorf("table %s has no data", t.name)
}

// fakeCatalogue has fake tables. Those whose names begin with a slash are files.
type fakeCatalogue struct {
	EmptyCatalogue
	tables map[string]*fakeTable
}

// newCatalogue returns a catalogue from lines such as "commits pid INT, author INT".
func newCatalogue(spec string) fakeCatalogue {
	c := fakeCatalogue{tables: map[string]*fakeTable{}}
	for _, line := range strings.Split(strings.TrimSpace(spec), "\n") {
		name, cols, _ := strings.Cut(strings.TrimSpace(line), " ")
		t := &fakeTable{name: name}
		for _, f := range strings.Split(cols, ",") {
			n, ty, _ := strings.Cut(strings.TrimSpace(f), " ")
			parsed, err := column.ParseType(ty)
			if err != nil {
				panic(err)
			}
			t.fields = append(t.fields, column.Field{Name: n, Type: parsed})
		}
		c.tables[name] = t
	}
	return c
}

func (c fakeCatalogue) Table(ctx context.Context, ref TableRef) (plan.Table, error) {
	if t, ok := c.tables[ref.Name]; ok {
		return t, nil
	}
	return nil, fmt.Errorf("%w: %s", ErrNoTable, ref.Name)
}

func (c fakeCatalogue) File(ctx context.Context, ref FileRef) (plan.Table, error) {
	if t, ok := c.tables[ref.Path]; ok {
		return t, nil
	}
	return nil, fmt.Errorf("open %s: no such file", ref.Path)
}

func (c fakeCatalogue) Names() []string {
	var names []string
	for n := range c.tables {
		names = append(names, n)
	}
	return names
}
