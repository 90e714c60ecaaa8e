package optimize_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// sizedTable has statistics, but no rows.
type sizedTable struct {
	name     string
	rows     int
	fields   []column.Field
	distinct []int
	min, max []column.Value
}

const chunkRows = 131072

func (t *sizedTable) Name() string            { return t.name }
func (t *sizedTable) Fields() []column.Field  { return t.fields }
func (t *sizedTable) Rows() int64             { return int64(t.rows) }
func (t *sizedTable) Chunks() int             { return (t.rows + chunkRows - 1) / chunkRows }
func (t *sizedTable) Kinds() sqltype.Kinds    { return nil }
func (t *sizedTable) Traits() contract.Traits { return contract.Traits{} }
func (t *sizedTable) ChunkRows(c int) int     { return min(chunkRows, t.rows-c*chunkRows) }

func (t *sizedTable) ChunkStats(chunk, col int) column.Stats {
	rows, all := float64(t.ChunkRows(chunk)), float64(t.distinct[col])
	s := column.Stats{Rows: int64(rows), Min: t.min[col], Max: t.max[col], Distinct: int64(rows)}
	if t.distinct[col] < t.rows {
		s.Distinct = max(1, int64(-all*math.Expm1(-rows/all))) // rows have their values at random
	}
	return s
}

func (t *sizedTable) Column(context.Context, int, int) (*column.Array, error) {
	return nil, errors.New("a table without rows")
}

// readSizes reads a table a line: its name, the number of rows, and for each column the name, the
// type, the number of distinct values, the smallest and the largest value. The last two may be left
// out: an INT then begins at 1.
func readSizes(t *testing.T, input string) (tables []plan.Table) {
	t.Helper()
	for _, line := range strings.Split(input, "\n") {
		tab := &sizedTable{}
		head, columns, _ := strings.Cut(line, ":")
		if _, err := fmt.Sscan(head, &tab.name, &tab.rows); err != nil {
			t.Fatal(err)
		}
		for _, c := range strings.Split(columns, ",") {
			f := strings.Fields(c)
			ty, err := column.ParseType(f[1])
			if err != nil {
				t.Fatal(err)
			}
			distinct := 0
			if _, err := fmt.Sscan(f[2], &distinct); err != nil {
				t.Fatal(err)
			}
			lo, hi := column.Null(ty), column.Null(ty)
			if len(f) == 5 {
				lo, hi = parseValue(ty, f[3]), parseValue(ty, f[4])
			} else if ty == column.Int {
				lo, hi = column.IntValue(1), column.IntValue(int64(distinct))
			}
			tab.fields, tab.distinct = append(tab.fields, column.Field{Name: f[0], Type: ty}), append(tab.distinct, distinct)
			tab.min, tab.max = append(tab.min, lo), append(tab.max, hi)
		}
		tables = append(tables, tab)
	}
	return tables
}
