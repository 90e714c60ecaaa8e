package statement

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// forgetNodes runs ALTER CLUSTER FORGET.
func (s *statement) forgetNodes(st *syntax.ForgetNodes) (*Result, error) {
	if s.session.Tx.Open() {
		return nil, sqlstate.New(sqlstate.ActiveTransaction, "ALTER CLUSTER cannot run in a transaction, because ROLLBACK could not undo it")
	}
	forced, err := s.core.Node.Forget(s.ctx, st.Names...)
	if err != nil {
		return nil, err
	}
	r := done("the cluster has forgotten %s", strings.Join(st.Names, ", "))
	if forced {
		Warn(s.ctx, "there was no majority, so the commit log has restarted from the longest surviving copy: "+
			"the last commits may be lost")
	}
	return r, nil
}
