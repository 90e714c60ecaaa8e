package engine_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestRowsAreGivenOnceHoweverTheyAreRead reads results by random mixtures of all ways there are,
// each left at any time.
func TestRowsAreGivenOnceHoweverTheyAreRead(t *testing.T) {
	t.Parallel()
	e := Sample(t, testsize.Of(6000, 20_000, 20_000), Options{Threads: 2})
	const stmt = "SELECT row, f, s, p FROM t WHERE a > 0 OR row % 2 = 0"
	_, want := QueryAll(t, e, stmt)
	client := ServeTo(t, e, ServeOptions{})
	for seed := range testsize.Of[uint64](4, 12, 60) {
		r := NewRand(seed)
		var q Querier = e
		if seed%4 == 3 {
			q = client
		}
		rows, err := q.Query(t.Context(), stmt)
		if err != nil {
			t.Fatal(err)
		}
		reader, err := rows.Arrow()
		if err != nil {
			t.Fatal(err)
		}
		var got [][]Value
		steps := ""
		add := func(c Batch) {
			for row := range c.Rows() {
				var values []Value
				for i, f := range rows.Columns() {
					if row.Null(i) {
						values = append(values, Value{Type: f.Type})
						continue
					}
					values = append(values, ValueOf([]func() any{
						func() any { return row.Bool(i) }, func() any { return row.Int(i) }, func() any { return row.Float(i) }, func() any { return row.String(i) },
					}[f.Type]()))
				}
				got = append(got, values)
			}
		}
		for more := true; more; {
			most := []int{1, 2, 3, 700, 5000}[r.IntN(5)]
			n := 1 + r.IntN(most)
			switch way := r.IntN(6); way {
			case 0, 1:
				steps += fmt.Sprintf(" Next %d", n)
				for ; n > 0 && more; n-- {
					if more = rows.Next(); !more {
						break
					}
					row := make([]any, 4)
					dest := []any{&row[0], &row[1], &row[2], &row[3]}
					if err := rows.Scan(dest...); err != nil {
						t.Fatal(err)
					}
					values := make([]Value, 4)
					for i := range values {
						if values[i] = rows.Value(i); values[i].Any() != row[i] {
							t.Fatalf("Scan gives %v, Value %v", row[i], values[i])
						}
					}
					got = append(got, values)
				}
			case 2:
				steps += fmt.Sprintf(" All %d", n)
				more = false
				for row := range rows.All() {
					got = append(got, row)
					if n--; n == 0 {
						more = true
						break
					}
				}
			case 3:
				n = 1 + n%3
				steps += fmt.Sprintf(" Chunks %d", n)
				more = false
				for c := range rows.Batches() {
					add(c)
					if n--; n == 0 {
						more = true
						break
					}
				}
				if more && (rows.Scan(new(any), new(any), new(any), new(any)) == nil || rows.Value(0).Valid) {
					t.Fatal("there is a row before Next")
				}
			case 4:
				steps += " Arrow"
				if more = reader.Next(); more {
					got = append(got, recordRows(t, reader.RecordBatch())...)
				}
			case 5:
				steps += fmt.Sprintf(" Write %d", n)
				var lines strings.Builder
				if _, err := rows.Write(&lines, WriteOptions{Format: "jsonl", MaxRows: int64(n)}); err != nil {
					t.Fatal(err)
				}
				for line := range strings.Lines(lines.String()) {
					got = append(got, objectRow(t, line))
				}
				more = lines.Len() > 0
			}
		}
		if err := rows.Err(); err != nil {
			t.Fatal(err)
		}
		reader.Release()
		if err := SameRows(got, want); err != nil {
			t.Fatalf("seed %d,%s: %v", seed, steps, err)
		}
	}
}

// objectRow reads a row that Write has written as an object.
func objectRow(t *testing.T, line string) []Value {
	var o struct {
		Row int64
		F   *float64
		S   *string
		P   *bool
	}
	if err := json.Unmarshal([]byte(line), &o); err != nil {
		t.Fatal(err)
	}
	row := []Value{IntValue(o.Row), NullValue(Float), NullValue(String), NullValue(Bool)}
	if o.F != nil {
		row[1] = FloatValue(*o.F)
	}
	if o.S != nil {
		row[2] = StringValue(*o.S)
	}
	if o.P != nil {
		row[3] = BoolValue(*o.P)
	}
	return row
}

// A record that is kept stays as it is, also one of a batch that has been begun with Next.
func TestArrowAfterNextKeepsItsRecords(t *testing.T) {
	e := Sample(t, 5000, Options{})
	rows := OneRow(t, e, "SELECT row, u FROM t")
	reader, err := rows.Arrow()
	if err != nil {
		t.Fatal(err)
	}
	if !reader.Next() {
		t.Fatal("no record")
	}
	kept := reader.RecordBatch()
	kept.Retain()
	defer kept.Release()
	for reader.Next() {
	}
	reader.Release()
	x := kept.Column(0).(*array.Int64)
	for i := range x.Len() {
		if x.Value(i) != int64(i+1) {
			t.Fatalf("row %d is %d", i+1, x.Value(i))
		}
	}
}
