package remote_test

import (
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

func TestFlightSQLSendsWarningsInTheTrailer(t *testing.T) {
	c := flightClient(t, OpenEngine(t, Options{}), ServeOptions{})
	info, err := c.Execute(t.Context(), "SELECT SUM(price::FLOAT) FROM (VALUES ('ask us'), ('3')) AS v(price)")
	if err != nil {
		t.Fatal(err)
	}
	var trailer metadata.MD
	r, err := c.DoGet(t.Context(), info.Endpoint[0].Ticket, grpc.Trailer(&trailer))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	for r.Next() {
	}
	if got := trailer.Get("eau2-warning-bin"); r.Err() != nil || len(got) != 1 || !strings.Contains(got[0], "'ask us'") {
		t.Errorf("%q, %v", got, r.Err())
	}
}
