package server

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// Reserved is the number of connections, and of statements, that only superusers get.
const Reserved = 3

// account is what the connections of one user have taken of a node.
type account struct {
	connections, statements slots
}

func (s *Server) accountOf(user catalog.RoleID) *account {
	a, _ := s.accounts.LoadOrStore(user, new(account))
	return a.(*account)
}

// budgetOf returns the part of the node's memory that the connections of a user share.
func (s *Server) budgetOf(user catalog.RoleID, limits statement.Limits) *exec.Memory {
	return s.Core.Memory.Of(exec.Quota{User: int64(user), Bytes: limits.Memory})
}

// partOf returns the budget of a connection within that of its user.
func (c *Conn) partOf(user *exec.Memory) *exec.Memory {
	return user.Part(min(c.server.ClientMemory, user.Limit()))
}

// overLimitKey has the error, in the context of a statement that may only end its transaction.
type overLimitKey struct{}

// admitUser is Admit for a user with a role, whose limits are those of now.
func (c *Conn) admitUser(ctx context.Context, requestBytes int) (context.Context, func(error), error) {
	user, err := c.server.ActiveUser(c.Principal.Role)
	if err != nil {
		return nil, nil, err
	}
	limits, release := statement.LimitsOf(user), c.account.statements.release
	if !c.account.statements.take(ctx, cmp.Or(limits.Statements, math.MaxInt)) {
		err := fmt.Errorf("%w: role %q may run %d at a time; try again later", ErrTooMany, user.Name, limits.Statements)
		if !c.Tx.Open() {
			return nil, nil, err
		}
		// The user's other statements may be waiting for its locks.
		ctx, release = context.WithValue(ctx, overLimitKey{}, err), func() {}
	}
	ctx, end, err := c.admitAtNode(ctx, requestBytes)
	if err != nil {
		release()
		return nil, nil, err
	}
	if budget := c.server.budgetOf(user.ID, limits); budget != c.userMemory {
		ctx = exec.WithMemory(ctx, c.partOf(budget))
	}
	return ctx, func(err error) {
		end(err)
		release()
	}, nil
}

// checkOverLimit returns an error if admitUser has let st in only in case it ends a transaction.
func checkOverLimit(ctx context.Context, st syntax.Statement) error {
	if _, controls := st.(*syntax.Transaction); controls {
		return nil
	}
	err, _ := ctx.Value(overLimitKey{}).(error)
	return err
}

// HasReserve reports whether the client has logged in as a superuser.
func (c *Conn) HasReserve() bool { return c.server.roles().IsSuper(c.Principal.Role) }

// slots is a semaphore whose limit may change.
type slots struct {
	mu    sync.Mutex
	taken int
	freed chan struct{} // release closes it; nil if nobody waits
}

// slotWait is how long take waits. A client may be back before the node has noticed the end of its
// last statement or connection.
const slotWait = 250 * time.Millisecond

func (s *slots) take(ctx context.Context, limit int) bool {
	var timeout <-chan time.Time
	for freed := s.try(limit); freed != nil; freed = s.try(limit) {
		if timeout == nil {
			timeout = time.After(slotWait)
		}
		select {
		case <-freed:
		case <-timeout:
			return false
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// try takes a slot and returns nil, or returns a channel that is closed when one is released.
func (s *slots) try(limit int) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken < limit {
		s.taken++
		return nil
	}
	if s.freed == nil {
		s.freed = make(chan struct{})
	}
	return s.freed
}

func (s *slots) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken--
	if s.freed != nil {
		close(s.freed)
		s.freed = nil
	}
}
