package remote_test

import (
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"google.golang.org/grpc/metadata"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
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
