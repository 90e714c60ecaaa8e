package activity

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// Kind is a kind of work, in the words that users see.
type Kind string

// The kinds of work.
const (
	Statement   Kind = "statement"
	Transaction Kind = "transaction"
	Session     Kind = "session" // holds an advisory lock
	Retention   Kind = "retention"
	Compaction  Kind = "compaction"
	Sort        Kind = "sort"
	Repair      Kind = "repair"
)

// ErrKilled is the error of work that KILL has ended.
var ErrKilled = errors.New("the statement was killed by a KILL")

// Client is who has asked for some work. It is the zero value for background work.
type Client struct {
	Addr      string // "local" for this process
	User      int64  // the id of a role, or 0
	ProcessID uint32 // of a connection by PostgreSQL's protocol, or 0
	HangUp    func() // closes the connection; may be nil
}

// Info is what is known of work when it begins.
type Info struct {
	Kind Kind
	// Text is a statement, or what background work is about, such as "table sales". A Statement
	// without one is listed only while it holds or waits for a lock.
	Text        string
	Client      Client
	LockTimeout time.Duration // 0 is no limit
	StallLimit  time.Duration // how long its client may keep others waiting; 0 is no limit

	// Abort ends work that has no goroutine, and may wait. It is nil for other work.
	Abort func(cause error)
}

// Work is an entry of a Registry. Any number of goroutines may use it. Its methods do nothing if it
// is nil.
type Work struct {
	Info
	registry *Registry
	ctx      context.Context
	cancel   context.CancelCauseFunc
	job      *schedule.Job // may be nil
	begun    time.Time
	number   int // see Entry; Registry.mu guards it

	mu          sync.Mutex
	transaction *Work        // see Join
	held        map[Lock]int // how often each lock is held
	waits       []*wait
	clientCalls int           // see AwaitClient
	hasResult   bool          // see AwaitFetch
	isIdle      bool          // see SetIdle
	heard       time.Time     // when the client last did something
	lastText    string        // of a transaction: its latest statement
	stallLimit  time.Duration // of a transaction: that of its latest statement
}

type workKey struct{}

// Of returns the work of ctx, or nil.
func Of(ctx context.Context) *Work {
	w, _ := ctx.Value(workKey{}).(*Work)
	return w
}

// maxLastText is the length of the longest statement that a transaction remembers.
const maxLastText = 4 << 10

// Join makes w a statement of a transaction, which then holds its locks. Killing the transaction
// kills w, too. kind stands for a text that is too long to keep.
func (w *Work) Join(transaction *Work, kind string) {
	if w == nil || transaction == nil {
		return
	}
	w.mu.Lock()
	w.transaction = transaction
	w.mu.Unlock()
	if len(w.Text) <= maxLastText {
		kind = strings.Clone(w.Text) // it may be a part of a long script
	}
	transaction.mu.Lock()
	transaction.lastText, transaction.stallLimit = kind, w.StallLimit
	transaction.mu.Unlock()
	if cause := transaction.Cause(); cause != nil {
		w.cancel(cause)
	}
}

// owner returns the transaction of w, or else w.
func (w *Work) owner() *Work {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.transaction != nil {
		return w.transaction
	}
	return w
}

// AwaitClient records that w is blocked until its client sends or takes bytes, up to the call of
// stop.
func (w *Work) AwaitClient() (stop func()) {
	w.noteClient(func() { w.clientCalls++ })
	return func() { w.noteClient(func() { w.clientCalls-- }) }
}

// AwaitFetch records whether w has a result, and waits for its client to ask for more rows.
func (w *Work) AwaitFetch(waits bool) { w.noteClient(func() { w.hasResult = waits }) }

// SetIdle records whether a transaction waits for the next request of its client. It does not count
// as stalled then, since its server has another limit for that.
func (w *Work) SetIdle(isIdle bool) { w.noteClient(func() { w.isIdle = isIdle }) }

// Touch records that the client of w has not stalled.
func (w *Work) Touch() { w.noteClient(func() {}) }

func (w *Work) noteClient(change func()) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.heard = time.Now()
	change()
}

// Cause returns why w was killed, or nil. After End it is never nil.
func (w *Work) Cause() error {
	if w == nil {
		return nil
	}
	return context.Cause(w.ctx)
}

// hangUpTime is how long killed work may stay blocked by its client.
const hangUpTime = 2 * time.Second

// Cancel ends the context of w with a cause.
func (w *Work) Cancel(cause error) { w.cancel(cause) }

// Kill ends w and its statements with a cause, also if their client blocks them. It does not wait
// for them.
func (w *Work) Kill(cause error) {
	w.cancel(cause)
	if w.Kind == Transaction {
		for _, other := range w.registry.All() {
			if other != w && other.owner() == w {
				other.Kill(cause)
			}
		}
	}
	if w.Abort != nil {
		go w.Abort(cause)
	} else if w.Client.HangUp != nil {
		time.AfterFunc(hangUpTime, w.hangUpIfBlocked)
	}
}

// hangUpIfBlocked ends a read or write in the middle of a message, which no context can do.
func (w *Work) hangUpIfBlocked() {
	w.mu.Lock()
	isBlocked := w.clientCalls > 0
	w.mu.Unlock()
	if isBlocked {
		w.Client.HangUp()
	}
}

// End takes w off its registry, and ends its context.
func (w *Work) End() {
	if w == nil {
		return
	}
	if owner := w.owner(); owner != w {
		owner.Touch()
	}
	w.registry.mu.Lock()
	delete(w.registry.all, w)
	w.registry.mu.Unlock()
	w.cancel(nil)
}
