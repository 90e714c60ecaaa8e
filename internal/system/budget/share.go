package budget

import (
	"errors"
	"sync/atomic"
)

// Budget has the methods of column.Budget.
type Budget interface {
	Grow(n int64, what string) error
	Shrink(n int64)
}

// Share is a limited part of a budget. Any number of goroutines may call Grow.
type Share struct {
	of    Budget
	limit int64
	what  string
	held  atomic.Int64
}

var errUsedUp = errors.New("the share of the memory is used up")

// NewShare returns a share of up to limit bytes. what names its purpose for the budget.
func NewShare(of Budget, limit int64, what string) *Share {
	return &Share{of: of, limit: limit, what: what}
}

// Grow reserves more bytes, unless the share or its budget has no room for them.
func (s *Share) Grow(bytes int64) error {
	err := errUsedUp
	if s.held.Add(bytes) <= s.limit {
		err = s.of.Grow(bytes, s.what)
	}
	if err != nil {
		s.held.Add(-bytes)
	}
	return err
}

// Release returns all bytes to the budget. No Grow may be running, but more may follow. s may be
// nil.
func (s *Share) Release() {
	if s != nil && s.held.Load() > 0 {
		s.of.Shrink(s.held.Swap(0))
	}
}
