package statement

import (
	"context"

	"github.com/eau2db/eau2/cluster"
)

// Statements such as INSERT … WHERE NOT EXISTS, which read their own table, take turns if that has
// constraints or a history. Only the binder finds out what a query reads, and it may drain a pipe
// on the way. So each INSERT of a query into such a table begins a transaction that defers its
// lock. That only peeks at other tables, as an append does, until the binder asks for the target.

// serializesInserts reports whether s, which may be nil, is the schema of such a table.
func serializesInserts(s *cluster.Schema) bool {
	if s == nil {
		return false
	}
	return s.Enforced || s.Strict || hasHistory(s)
}

// observeIfTarget makes the transaction depend on all that the statement reads, if name is the
// target.
func (s *Tables) observeIfTarget(ctx context.Context, name string) error {
	if !s.peeks || s.target == "" || name != s.target {
		return nil
	}
	now := s.snapshot()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.peeks = false
	for peeked := range s.named {
		t, err := now.Table(ctx, peeked)
		if err != nil {
			return err
		}
		s.held = append(s.held, t)
	}
	return nil
}

// locksBeforeRead reports whether the transaction must lock a table before it is opened. A target
// that is not strict relies on conflicts instead, so that it needs no majority.
func (s *Tables) locksBeforeRead(name string) bool {
	if s.locks || name != s.target {
		return s.locks
	}
	schema := s.snapshot().LoggedSchema(name)
	return schema != nil && schema.Strict
}
