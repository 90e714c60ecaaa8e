package remote_test

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"google.golang.org/grpc/metadata"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

const wideDigits = "12345678901234567890.12"

func TestClientsGetAllDigits(t *testing.T) {
	c := ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})
	wide, _ := new(big.Rat).SetString(wideDigits)
	const rows, every = 40000, 4999 // several records, and batches without digits in them
	got := RowsOf(t, c, "SELECT IF(i % ? = 1, ?, 0.5) FROM range(?) r(i)", every, wide, rows)
	if len(got) != rows {
		t.Fatalf("got %d rows", len(got))
	}
	for i, row := range got {
		want := "0.5"
		if i%every == 1 {
			want = wideDigits
		}
		if row[0].Type != Float || row[0].String() != want {
			t.Fatalf("row %d is %v", i, row)
		}
	}
}

func TestOlderClientsGetDoublesAndAWarning(t *testing.T) {
	c := ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})
	rows, err := c.QueryWithoutDigits(t.Context(), "SELECT '"+wideDigits+"'::DECIMAL(30, 2)")
	_, got := ReadAll(t, rows, err)
	if got[0][0] != FloatValue(12345678901234567890.12) || !strings.Contains(fmt.Sprint(rows.Warnings()), "rounded to the nearest double") {
		t.Errorf("got %v with %q", got, rows.Warnings())
	}
}

func TestFlightSQLTakesAndGivesAllDigits(t *testing.T) {
	c, _ := flightClientAt(t, OpenEngine(t, Options{}), ServeOptions{})
	ctx := metadata.AppendToOutgoingContext(t.Context(), "typed", "true")
	p, err := c.Prepare(ctx, "SELECT ? + 0.01")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(ctx)
	p.SetRecordReader(records(t, []arrow.Field{{Name: "1", Type: &arrow.Decimal128Type{Precision: 38, Scale: 4}}}, `[{"1": "`+wideDigits+`"}]`))
	info, err := p.Execute(ctx)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.DoGet(ctx, info.Endpoint[0].Ticket)
	if err != nil || !r.Next() {
		t.Fatal(err)
	}
	defer r.Release()
	if a, ok := r.RecordBatch().Column(0).(*array.Decimal128); !ok || a.Value(0).BigInt().String() != "1234567890123456789013" {
		t.Errorf("got %v", r.RecordBatch())
	}
}
