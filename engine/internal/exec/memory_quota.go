package exec

import (
	"sync"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// Quota is the memory that the statements of a user may take on each node. The zero value is no
// limit.
type Quota struct {
	User, Bytes int64
	Caps        Caps `json:",omitzero"` // the further limits of one statement; older nodes ignore them

	Ticket schedule.Ticket `json:",omitzero"` // the statement's place in the order of all
}

// userBudgets has the part of a node's budget for each Quota.User.
type userBudgets struct {
	mu  sync.Mutex
	all map[int64]*Memory
}

// Of returns the part of m, a budget from NewMemory, that the statements with a quota share. After
// a change of the limit it is a new one, in which those that run already do not count.
func (m *Memory) Of(q Quota) *Memory {
	if q.Bytes <= 0 {
		return m
	}
	m.users.mu.Lock()
	defer m.users.mu.Unlock()
	part := m.users.all[q.User]
	if part == nil || part.limit != q.Bytes {
		part = m.Part(q.Bytes)
		part.user = q.User
		m.users.all[q.User] = part
	}
	return part
}

// Quota returns the one within which m lies, for the other nodes of a statement.
func (m *Memory) Quota() Quota {
	q := Quota{Caps: m.Caps()}
	q.User, q.Bytes = m.User()
	if m != nil {
		q.Ticket = m.job.Ticket()
	}
	return q
}

// User returns the User and the Bytes of the Quota within which m lies.
func (m *Memory) User() (user, bytes int64) {
	for ; m != nil; m = m.parent {
		if m.user != 0 {
			return m.user, m.limit
		}
	}
	return 0, 0
}
