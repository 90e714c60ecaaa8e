package remote_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"google.golang.org/grpc/metadata"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

func TestFlightSQLGivesTypesOnlyIfAsked(t *testing.T) {
	c, _ := flightClientAt(t, OpenEngine(t, Options{}), ServeOptions{})
	for header, want := range map[string][]arrow.Type{
		"other": {arrow.STRING, arrow.STRING, arrow.STRING, arrow.FLOAT64, arrow.STRING, arrow.STRING},
		"times": {arrow.DATE32, arrow.STRING, arrow.STRING, arrow.FLOAT64, arrow.STRING, arrow.STRING},
		"typed": {arrow.DATE32, arrow.TIME64, arrow.INTERVAL_MONTH_DAY_NANO, arrow.DECIMAL128, arrow.LIST, arrow.MAP},
	} {
		ctx := metadata.AppendToOutgoingContext(t.Context(), header, "true")
		info, err := c.Execute(ctx, "SELECT DATE '2024-02-29', TIME '9:30', INTERVAL 2 DAY, 1.5::DECIMAL(4, 2), [{a: 1}], MAP {'k': 2}")
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.DoGet(ctx, info.Endpoint[0].Ticket)
		if err != nil || !r.Next() {
			t.Fatal(header, err)
		}
		var got []arrow.Type
		for _, a := range r.RecordBatch().Columns() {
			got = append(got, a.DataType().ID())
			if a.IsNull(0) {
				t.Errorf("with %s, the %s is NULL", header, a.DataType())
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("with %s: got %v, want %v", header, got, want)
		}
		r.Release()
	}
}

func TestFlightSQLSendsStoredTimesInTheSchemaThatItHasNamed(t *testing.T) {
	e := OpenEngine(t, Options{})
	file := WriteFile(t, "t.csv", "at,day\n1969-12-31T23:59:59.000001001Z,1969-12-30\nn/a,\n1970-01-01 02:00+01,infinity\n")
	RowsOf(t, e, "CREATE TABLE t AS FROM '"+file+"'")
	c, _ := flightClientAt(t, e, ServeOptions{})
	ctx := metadata.AppendToOutgoingContext(t.Context(), "typed", "true")
	info, err := c.Execute(ctx, "FROM t")
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.DoGet(ctx, info.Endpoint[0].Ticket)
	if err != nil || !r.Next() {
		t.Fatal(err)
	}
	defer r.Release()
	got := fmt.Sprint(r.Schema().Field(0).Type, r.RecordBatch().Columns())
	if want := "timestamp[us, tz=UTC] [[-999999 (null) 3600000000] [1969-12-30 (null) 5881580-07-11]]"; got != want { // the greatest day
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheDialectDuckDBGivesArrowTypes(t *testing.T) {
	const query = "SELECT [DATE '2024-02-29']"
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	check := func(from string, s *arrow.Schema) {
		if got := s.Field(0).Type; !arrow.TypeEqual(got, arrow.ListOf(arrow.FixedWidthTypes.Date32)) {
			t.Errorf("%s gives %v", from, got)
		}
	}
	c := flightClient(t, e, ServeOptions{})
	info, err := c.Execute(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	schema, _ := fetch(t, c, info)
	check("Flight SQL", schema)

	client := ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})
	RowsOf(t, client, "SET dialect = duckdb")
	for name, q := range map[string]Querier{"an engine": e, "a client": client} {
		rows, err := q.Query(t.Context(), query)
		if err != nil {
			t.Fatal(err)
		}
		r, err := rows.Arrow()
		if err != nil {
			t.Fatal(err)
		}
		check(name, r.Schema())
		r.Release()
	}
}
