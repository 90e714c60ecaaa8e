package server

import (
	"errors"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func TestCodesDoNotDependOnMessages(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{errors.New("INT overflow: 1 + 2"), "22000"},
		{sqlstate.New(sqlstate.NumericValueOutOfRange, "reworded"), "22003"},
		{sqlstate.Errorf(sqlstate.NotNullViolation, "%w: reworded", cluster.ErrConstraint), "23502"},
		{cluster.DecodeError([]byte(`{"is": ["constraint"]}`)), "23000"}, // as a server without codes sends it
	} {
		forwarded := cluster.DecodeError(cluster.EncodeError(c.err))
		if here, there := SQLState(c.err), SQLState(forwarded); here != c.want || there != c.want {
			t.Errorf("%v has the code %s, and %s at the next node; want %s", c.err, here, there, c.want)
		}
	}
}
