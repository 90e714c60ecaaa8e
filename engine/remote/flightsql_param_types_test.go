package remote_test

import (
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

func TestOnlyJavaIsToldTheTypesOfParameters(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t (i INT, d DATE)")
	other, addr := flightClientAt(t, e, ServeOptions{})
	java, err := flightsql.NewClient(addr, nil, nil, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithUserAgent("grpc-java-netty/1.0"))
	if err != nil {
		t.Fatal(err)
	}
	defer java.Close()
	for _, c := range []*flightsql.Client{other, java} {
		p, err := c.Prepare(t.Context(), "SELECT * FROM t WHERE i = ? AND d < ?")
		if err != nil {
			t.Fatal(err)
		}
		if s := p.ParameterSchema(); (s != nil) != (c == java) || s != nil && (s.Field(0).Type.ID() != arrow.INT64 || s.Field(1).Type.ID() != arrow.DATE32) {
			t.Errorf("Java: %v, parameters: %v", c == java, s)
		}
		p.Close(t.Context())
	}
}
