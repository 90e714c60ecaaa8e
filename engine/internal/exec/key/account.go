package key

import (
	"math"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// An account reserves at least as much at a time as it has already, within these limits. So the
// budget is asked seldom, and the many small accounts of a query that spills take little of it.
const firstGrant, MaxGrant = 1 << 13, 1 << 18

// Account counts what one goroutine has reserved from the budget of its operator. Small amounts
// come from a larger grant.
type Account struct {
	budget   column.Budget
	operator string
	total    *atomic.Int64 // the bytes of all goroutines
	grant    int64         // taken from the budget, but not used yet
	taken    int64         // all bytes taken from the budget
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
	want := max(n, min(max(a.taken, firstGrant), MaxGrant))
	if a.budget != nil {
		if err := a.budget.Grow(want, a.operator); err != nil {
			return err
		}
	}
	a.total.Add(want)
	a.grant, a.taken = a.grant+want-n, a.taken+want
	return nil
}

// spare returns how much of the budget the operator may take on speculation.
func (a *Account) spare() int64 {
	if limited, ok := a.budget.(vector.BatchBudget); ok {
		return limited.BatchBytes(1)
	}
	return math.MaxInt64
}

// Free releases n bytes.
func (a *Account) Free(n int64) { a.grant += n }
