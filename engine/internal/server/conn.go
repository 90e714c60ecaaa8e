package server

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/tables/access"
)

// Conn is the session of a client's connection. It may be copied, as a Session may.
type Conn struct {
	statement.Session
	server *Server
	all    *transactions // the transactions of the connection
	tx     *transaction  // has Session.Tx; may be nil

	// These are set by LogIn.
	account    *account
	userName   string
	userMemory *exec.Memory // Session.Memory is a part of this budget
}

// NewConn returns the session of a new connection from addr. It may not write until the protocol
// has checked a token and set Principal, or has called LogIn. Call Close when it has ended.
// hangUp closes the connection, and may be nil.
func (s *Server) NewConn(addr string, hangUp func()) *Conn {
	c := &Conn{Session: *statement.NewSession(s.Core), server: s, all: &transactions{open: map[[sha256.Size]byte]*transaction{}}}
	c.Defaults.Strict = s.Core.Session().Defaults.Strict
	c.Defaults.History = s.Core.Session().Defaults.History
	c.Client = &statement.Client{Addr: addr, HangUp: hangUp, Folders: s.Folders, NoTokens: s.NoTokens}
	c.Memory, c.Prepared = s.Core.Memory.Part(s.ClientMemory), &s.prepared
	return c
}

// Run runs an admitted statement, if the client has the right to.
func (c *Conn) Run(ctx context.Context, st syntax.Statement, text string, args []syntax.Arg) (*statement.Result, error) {
	if c.server.QueryLog == nil {
		return c.run(ctx, st, text, args)
	}
	ctx, job := c.server.Core.BeginJob(ctx, c.Client)
	defer job.End()
	ended := c.beginLine(st.Properties().Kind, c.loggedText(st, text), job)
	r, err := c.run(ctx, st, text, args)
	logResult(ended, r, err)
	return r, err
}

func (c *Conn) run(
	ctx context.Context, st syntax.Statement, text string, args []syntax.Arg,
) (*statement.Result, error) {
	if err := checkOverLimit(ctx, st); err != nil {
		c.Tx.Fail()
		return nil, err
	}
	if p := st.Properties(); p.Access == syntax.Writes && c.Principal.ReadOnly {
		return nil, fmt.Errorf("%w: %s needs a token that may write", access.ErrDenied, p.Kind)
	}
	if c.tx != nil && st.Properties().Kind == syntax.Begin {
		if err := c.register(); err != nil {
			return nil, err
		}
	}
	r, err := c.Session.Run(ctx, st, text, args)
	if c.tx != nil && !c.tx.Open() {
		c.forget(c.tx)
	}
	return r, err
}

// Reserve reserves memory for buffers that do not ask for it themselves: n bytes, or an eighth of
// the budget if that is less. release gives it back.
func (c *Conn) Reserve(n int64, what string) (release func(), err error) {
	n = min(n, c.Memory.Limit()/8)
	if err := c.Memory.Grow(n, what); err != nil {
		return nil, err
	}
	return func() { c.Memory.Shrink(n) }, nil
}
