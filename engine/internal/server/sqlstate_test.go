package server

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// fromOlderNode returns an error as it arrives from a node that sends no code with it.
func fromOlderNode(t *testing.T, message string, causes ...string) error {
	sent, err := json.Marshal(map[string]any{"message": []byte(message), "is": causes})
	if err != nil {
		t.Fatal(err)
	}
	return cluster.DecodeError(sent)
}

func TestMessagesGiveCodesOnlyForOlderNodes(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{errors.New("INT overflow: 1 + 2"), "22000"},
		{sqlstate.New(sqlstate.NumericValueOutOfRange, "reworded"), "22003"},
		{sqlstate.Errorf(sqlstate.NotNullViolation, "%w: reworded", cluster.ErrConstraint), "23502"},
		{fromOlderNode(t, "INT overflow: 1 + 2"), "22003"},
		{fromOlderNode(t, "something else"), "22000"},
		{fromOlderNode(t, "column a of t is NOT NULL, and a row has no value for it", "constraint"), "23502"},
		{fromOlderNode(t, "the key of t would have ' NOT NULL, ' twice", "constraint"), "23505"},
	} {
		forwarded := cluster.DecodeError(cluster.EncodeError(c.err))
		if here, there := SQLState(c.err), SQLState(forwarded); here != c.want || there != c.want {
			t.Errorf("%v has the code %s, and %s at the next node; want %s", c.err, here, there, c.want)
		}
	}
}
