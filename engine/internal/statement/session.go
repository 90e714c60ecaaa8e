package statement

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// Settings are what SET can change.
type Settings struct {
	Dialect sql.Dialect
	Typing  format.Typing
}

// Session is the state in which statements run. An engine has one for its own process, a server
// one for each connection, and a remote client one for its settings.
//
// Any number of goroutines may use a Session, but none may change its fields then. A protocol that
// sends rights or settings with each request changes a copy. Copies share what SET has changed.
type Session struct {
	Defaults Settings            // apply until SET overrides them
	Client   *Client             // nil if the statements come from this process
	MayWrite bool                // the client may run statements that write; package server checks it
	Memory   *exec.Memory        // budget of all its statements together
	Prepared *PreparedStatements // nil if the client cannot prepare statements

	core *Core
	set  *overrides
}

// overrides are the settings that SET has changed. The others are nil.
type overrides struct {
	dialect atomic.Pointer[sql.Dialect]
	typing  atomic.Pointer[format.Typing]
}

// NewSession returns a session with default settings. If c is nil, it cannot run statements.
func NewSession(c *Core) *Session { return &Session{core: c, set: new(overrides)} }

// Session returns the session of the statements that come from this process. c may be nil.
func (c *Core) Session() *Session {
	if c == nil {
		return NewSession(nil)
	}
	return c.local
}

// Settings returns the current settings.
func (s *Session) Settings() Settings {
	now := s.Defaults
	if d := s.set.dialect.Load(); d != nil {
		now.Dialect = *d
	}
	if y := s.set.typing.Load(); y != nil {
		now.Typing = *y
	}
	return now
}

// Set runs st if it is a SET. For other statements it returns nil and no error.
func (s *Session) Set(st sql.Statement) (*Result, error) {
	switch st := st.(type) {
	case *sql.SetDialect:
		if s.Client != nil {
			return nil, errors.New("this client cannot change the dialect: the node's holds")
		}
		s.set.dialect.Store(&st.Dialect)
		return done("%s", st.Message()), nil
	case *sql.SetTyping:
		s.set.typing.Store(&st.Typing)
		return done("%s", st.Message()), nil
	}
	return nil, nil
}

// newTables returns the Tables of a statement of s, which refuse files if it may not read any.
func (s *Session) newTables(ctx context.Context) *Tables {
	t := s.core.newTables()
	if IsReadOnly(ctx) {
		t.noFiles = errOnlyTables
	} else if s.Client != nil {
		t.noFiles = ErrClientFile
	}
	return t
}
