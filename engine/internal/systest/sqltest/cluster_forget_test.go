package sqltest

import (
	"errors"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestForgetRefusesUnknownNodesAndTransactions(t *testing.T) {
	e := OpenEngine(t, Options{})
	for by, db := range map[string]DB{"engine": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
		const forget = "ALTER CLUSTER FORGET nobody"
		c := NewConn(db)
		if _, err := c.Exec(t.Context(), forget); !errors.Is(err, cluster.ErrNoNode) {
			t.Errorf("%s: %v", by, err)
		}
		RowsOf(t, c, "BEGIN")
		var refused *Error
		if _, err := c.Exec(t.Context(), forget); !errors.As(err, &refused) || refused.SQLState() != "25001" {
			t.Errorf("%s, in a transaction: %v", by, err)
		}
		RowsOf(t, c, "COMMIT")
	}
}
