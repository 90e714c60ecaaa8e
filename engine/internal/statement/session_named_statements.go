package statement

import (
	"sync"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Limits of the statements that a session has from PREPARE.
const (
	maxNamed      = 10_000
	maxNamedBytes = 16 << 20
)

// namedStatements are the statements of PREPARE. Any number of goroutines may use them.
type namedStatements struct {
	mu    sync.Mutex
	all   map[string]*syntax.Prepare
	bytes int
}

func (n *namedStatements) add(st *syntax.Prepare, replace bool) error {
	if replace {
		n.remove(st.Name)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.all[st.Name] != nil:
		return sqlstate.Errorf(sqlstate.DuplicatePreparedStatement, "prepared statement %q exists already", st.Name)
	case len(n.all) == maxNamed || n.bytes+st.Size() > maxNamedBytes:
		return sqlstate.New(sqlstate.ProgramLimitExceeded, "a session can PREPARE 10,000 statements with 16 MiB in all: DEALLOCATE some")
	case n.all == nil:
		n.all = map[string]*syntax.Prepare{}
	}
	n.all[st.Name], n.bytes = st, n.bytes+st.Size()
	return nil
}

func (n *namedStatements) find(name string) (*syntax.Prepare, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if st := n.all[name]; st != nil {
		return st, nil
	}
	return nil, sqlstate.Errorf(sqlstate.InvalidStatementName, "prepared statement %q does not exist", name)
}

// remove removes the statement with a name, or all for "".
func (n *namedStatements) remove(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if name == "" {
		n.all, n.bytes = nil, 0
	} else if st := n.all[name]; st != nil {
		n.bytes -= st.Size()
		delete(n.all, name)
	}
}

// Deallocate removes the statement of PREPARE with a name, or all of them for "".
func (s *Session) Deallocate(name string) (err error) {
	if name != "" {
		_, err = s.set.named.find(name)
	}
	s.set.named.remove(name)
	return err
}

// Resolve returns the statement that s runs for st, which ParseIn has returned. For EXECUTE that is
// the prepared one, so that its own rights are checked.
func (s *Session) Resolve(st syntax.Statement) (syntax.Statement, error) {
	switch st := st.(type) {
	case *syntax.Execute:
		prepared, err := s.set.named.find(st.Name)
		if err != nil {
			return nil, asError(err)
		}
		return st.Of(prepared)
	case *syntax.ChangeRights:
		return s.orIgnored(st, st.Ignored), nil
	case *syntax.GrantRole:
		return s.orIgnored(st, st.Ignored), nil
	case *syntax.NoOp:
		if st.IfStrict != nil && s.Settings().Strict {
			return st.IfStrict, nil
		}
	}
	return st, nil
}
