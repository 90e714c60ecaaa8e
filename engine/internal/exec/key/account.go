package key

import (
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// MinGrant is the smallest amount that is reserved from a budget.
const MinGrant = 1 << 18

// Account counts what one goroutine has reserved from the budget of its operator. Small amounts
// come from a larger grant.
type Account struct {
	budget   column.Budget
	operator string
	total    *atomic.Int64 // of all goroutines
	grant    int64         // taken from the budget, but not used yet
}

// NewAccount returns an account for one goroutine of an operator. The errors of budget, which may
// be nil, name the operator. total counts the bytes that the operator must release to budget.
func NewAccount(budget column.Budget, operator string, total *atomic.Int64) Account {
	return Account{budget: budget, operator: operator, total: total}
}

// Use reserves n bytes.
func (a *Account) Use(n int64) error {
	if n <= a.grant {
		a.grant -= n
		return nil
	}
	want := n
	if n < MinGrant {
		want = MinGrant
	}
	if a.budget != nil {
		if err := a.budget.Grow(want, a.operator); err != nil {
			return err
		}
	}
	a.total.Add(want)
	a.grant += want - n
	return nil
}

// Free releases n bytes.
func (a *Account) Free(n int64) { a.grant += n }
