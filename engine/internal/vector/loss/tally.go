package loss

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Loss describes the values of one column that were not converted. It is sent between nodes.
type Loss struct {
	Column  string // the column, or the expression that has the values
	Effect  string // the words before the count, such as "YEAR gave NULL for"
	Example string // one value, as an SQL literal
	Advice  string
	Rows    int64
	AtLeast bool // Rows is a lower bound
	// Repeated means that other workers or nodes see the same values: a constant, or the rows of a
	// table that is broadcast.
	Repeated bool
}

// String returns the warning.
func (l Loss) String() string {
	count, intro := fmt.Sprint(l.Rows, " values"), ", such as "
	if l.Rows == 1 {
		count, intro = "1 value", ", "
	}
	if l.AtLeast {
		count = "at least " + count
	}
	return l.Column + ": " + l.Effect + " " + count + intro + l.Example + "; " + l.Advice
}

// merge returns the loss of l and o together. disjoint says that they are about different rows.
func (l Loss) merge(o Loss, disjoint bool) Loss {
	rows, exact := max(l.Rows, o.Rows), false
	switch {
	case l.Repeated || o.Repeated:
		exact = disjoint && l.Rows == o.Rows && l.Example == o.Example
	case disjoint:
		rows, exact = l.Rows+o.Rows, true
	}
	atLeast, repeated := l.AtLeast || o.AtLeast || !exact, l.Repeated || o.Repeated
	// The choice must not depend on the order in which workers finish.
	if cmp.Or(strings.Compare(o.Example, l.Example), strings.Compare(o.Effect, l.Effect)) < 0 {
		l = o
	}
	l.Rows, l.AtLeast, l.Repeated = rows, atLeast, repeated
	return l
}

// Tally collects losses. The zero value is empty, and a nil Tally ignores what it gets. Any number
// of goroutines may use it.
type Tally struct {
	mu      sync.Mutex
	counts  map[counter]Loss
	ranges  map[pass][]rowRange // the rows that AddRange has counted
	partial bool
	some    atomic.Bool // counts is not empty; clean data takes no lock

	timeTexts atomic.Int64
}

type counter struct {
	site   any
	column string
}

// Add adds losses of rows that site has not counted yet. A site is any comparable value but nil.
// Different sites may count the same rows. Negative Rows take back an earlier Add.
func (t *Tally) Add(site any, losses ...Loss) {
	if t == nil || len(losses) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.add(site, losses...)
}

func (t *Tally) add(site any, losses ...Loss) {
	if t.counts == nil {
		t.counts = map[counter]Loss{}
	}
	for _, l := range losses {
		at := counter{site, l.Column}
		if old, ok := t.counts[at]; ok {
			l = old.merge(l, site != nil)
		}
		t.counts[at] = l
		if l.Rows <= 0 {
			delete(t.counts, at)
		}
	}
	t.some.Store(len(t.counts) > 0)
}

// Sum adds losses of rows that no other call of Sum has counted.
func (t *Tally) Sum(losses ...Loss) { t.Add(t, losses...) }

// Merge adds losses of rows that may have been counted already.
func (t *Tally) Merge(losses ...Loss) { t.Add(nil, losses...) }

// CountTimeTexts counts times that were parsed or formatted. They lose nothing but speed, and
// EXPLAIN ANALYZE shows their number.
func (t *Tally) CountTimeTexts(n int64) {
	if t != nil {
		t.timeTexts.Add(n)
	}
}

// TakeTimeTexts returns that count, and resets it.
func (t *Tally) TakeTimeTexts() int64 {
	if t == nil {
		return 0
	}
	return t.timeTexts.Swap(0)
}

// SetPartial notes that some rows were not looked at.
func (t *Tally) SetPartial() {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.partial = true
	}
}

// Empty reports whether nothing is lost.
func (t *Tally) Empty() bool { return t == nil || !t.some.Load() }

// Failure is no warning. By it, a part of a plan tells its query that an error was put off.
var Failure = Loss{Column: "\x00failure", Rows: 1}

// TakeWarnings is Take without Failure.
func (t *Tally) TakeWarnings() []Loss {
	return slices.DeleteFunc(t.Take(), func(l Loss) bool { return l.Column == Failure.Column })
}

// HasFailure reports whether t has Failure.
func (t *Tally) HasFailure() bool {
	if t.Empty() {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for at := range t.counts {
		if at.column == Failure.Column {
			return true
		}
	}
	return false
}

// Take returns one Loss for each column, ordered by its name, and empties t.
func (t *Tally) Take() (losses []Loss) {
	if t.Empty() {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.counts {
		l.AtLeast = l.AtLeast || t.partial
		at, found := slices.BinarySearchFunc(losses, l, func(a, b Loss) int { return strings.Compare(a.Column, b.Column) })
		if found {
			losses[at] = losses[at].merge(l, false)
		} else {
			losses = slices.Insert(losses, at, l)
		}
	}
	clear(t.counts)
	clear(t.ranges)
	t.some.Store(false)
	return losses
}

// maxWarnings is the number of columns that get a warning of their own.
const maxWarnings = 10

// Warnings returns a warning for each column, and empties t.
func (t *Tally) Warnings() (warnings []string) {
	losses := t.Take()
	for i, l := range losses {
		if i == maxWarnings && len(losses) > i+1 {
			return append(warnings, fmt.Sprintf("%d more columns have values that were not converted", len(losses)-i))
		}
		warnings = append(warnings, l.String())
	}
	return warnings
}

type tallyKey struct{}

// With returns a context whose queries count their losses in t, which may be nil.
func With(ctx context.Context, t *Tally) context.Context {
	return context.WithValue(ctx, tallyKey{}, t)
}

// From returns the Tally of a context, or nil.
func From(ctx context.Context) *Tally {
	t, _ := ctx.Value(tallyKey{}).(*Tally)
	return t
}
