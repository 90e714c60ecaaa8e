package locks

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
)

// checksOrder looks at the environment only at the first lock, so that a TestMain can set it.
var checksOrder = sync.OnceValue(func() bool { return os.Getenv("EAU2_CHECK_LOCK_ORDER") == "1" })

// Exceptions is a set of exceptions to the order. The documentation of package cluster says why
// each is safe.
type Exceptions uint8

// The exceptions. They are for transactions.
const (
	// TablesInAnyOrder allows a lock of a table after any lock of another table.
	TablesInAnyOrder Exceptions = 1 << iota
	// CompactingLast allows Compacting after any lock of a table.
	CompactingLast
	// AppendingLast allows Appending after Committing.
	AppendingLast
)

// isOfTable reports whether a transaction may keep a lock of the kind k until it ends.
func (k Kind) isOfTable() bool { return Superseding <= k && k <= Committing }

// scope is a list of the holders for which a goroutine works, the innermost first.
type scope struct {
	holder     *Holder
	exceptions Exceptions // those of all holders
	outer      *scope
}

type scopeKey struct{}

// Context returns a context with which locks must come after those that h holds at that time. It
// is ctx unless the order is checked.
func (h *Holder) Context(ctx context.Context) context.Context { return h.ContextExcept(ctx, 0) }

// ContextExcept is Context with some exceptions.
func (h *Holder) ContextExcept(ctx context.Context, e Exceptions) context.Context {
	if !checksOrder() {
		return ctx
	}
	outer, _ := ctx.Value(scopeKey{}).(*scope)
	if outer != nil {
		e |= outer.exceptions
	}
	return context.WithValue(ctx, scopeKey{}, &scope{h, e, outer})
}

// Holding is Holder.Context for a single lock. Use the context only while l is held.
func Holding(ctx context.Context, l Lock) context.Context {
	if !checksOrder() {
		return ctx
	}
	h := new(Holder)
	h.Add(l, func() {})
	return h.Context(ctx)
}

// MustBeInOrder ends the process if the order is checked, and ctx must not wait for l.
func MustBeInOrder(ctx context.Context, l Lock) {
	if !checksOrder() {
		return
	}
	if err := checkOrder(ctx, l); err != nil {
		// Statements and background work recover from their own panics, and may just try again.
		go func(stack []byte) { panic(fmt.Sprintf("%v\n%s", err, stack)) }(debug.Stack())
	}
}

func checkOrder(ctx context.Context, l Lock) error {
	innermost, _ := ctx.Value(scopeKey{}).(*scope)
	for s := innermost; s != nil; s = s.outer {
		for k := l.Kind + 1; int(k) < len(kinds); k++ {
			if s.holder.forbids(l, k, innermost.exceptions) {
				return fmt.Errorf("lock out of order: %s of %q after %s", kinds[l.Kind].Name, l.Subject, kinds[k].Name)
			}
		}
	}
	return nil
}

// forbids reports whether h holds a lock of a later kind, which l must not follow.
func (h *Holder) forbids(l Lock, later Kind, e Exceptions) bool {
	h.mu.Lock()
	mayHave := h.kinds&(1<<later) != 0
	h.mu.Unlock()
	switch {
	case !mayHave,
		e&CompactingLast != 0 && l.Kind == Compacting && later.isOfTable(),
		e&AppendingLast != 0 && l.Kind == Appending && later == Committing:
		return false
	case e&TablesInAnyOrder != 0 && l.Kind.isOfTable() && later.isOfTable():
		return h.Has(later.Of(l.Subject)) || h.Has(later.Shared(l.Subject))
	}
	return h.HasAny(func(held Lock) bool { return held.Kind == later })
}
