package activity

import (
	"cmp"
	"slices"
	"time"
)

// Entry is the state of a Work at one moment. Nodes send these to each other as JSON.
type Entry struct {
	// Number is a part of the id. Work gets it when it is first listed, so that ids stay short.
	Number  int
	Client  string
	Seconds float64 // since it began
	Text    string  // of a transaction: its latest statement
	User    int64   `json:",omitzero"`
	Order   int64   `json:",omitzero"` // that of its schedule.Ticket

	Kind        Kind   `json:",omitzero"`
	ProcessID   uint32 `json:",omitzero"`
	Transaction int    `json:",omitzero"` // the Number of the transaction of a statement

	Holds  []Lock `json:",omitzero"`
	Awaits Lock   `json:",omitzero"`
	// AwaitsClient says that a statement waits for its client, or that all those of a transaction do.
	AwaitsClient bool    `json:",omitzero"`
	Waited       float64 `json:",omitzero"` // the seconds of the wait for the lock, or else for the client

	Stalled bool `json:"-"` // it has waited for its client for its StallLimit
}

// AwaitsLock reports whether e waits for a lock.
func (e *Entry) AwaitsLock() bool { return e.Awaits != Lock{} }

// List returns the work of the node, the oldest first. The texts may have secrets.
func (r *Registry) List() []Entry {
	all := r.states()
	for _, s := range all { // most lists show only statements
		if s.Kind == Statement {
			r.numberOf(s.work)
		}
	}
	list := make([]Entry, len(all))
	for i, s := range all {
		s.Number = r.numberOf(s.work)
		if s.transaction != nil {
			s.Transaction = r.numberOf(s.transaction)
		}
		list[i] = s.Entry
	}
	return list
}

// ListUnnumbered is List for a reader that shows no ids. Number and Transaction are 0.
func (r *Registry) ListUnnumbered() (list []Entry) {
	for _, s := range r.states() {
		list = append(list, s.Entry)
	}
	return list
}

// states returns those of the work that List shows.
func (r *Registry) states() (shown []*state) {
	all, now := r.All(), time.Now()
	slices.SortFunc(all, func(a, b *Work) int { return a.begun.Compare(b.begun) })
	states := make(map[*Work]*state, len(all))
	for _, w := range all {
		states[w] = w.state(now)
	}
	for _, s := range states {
		if t := states[s.transaction]; t != nil {
			t.add(s)
		} else {
			s.transaction = nil // a cursor may outlast it
		}
	}
	for _, w := range all {
		s := states[w]
		if w.isHidden() && s.Holds == nil && !s.AwaitsLock() {
			continue
		}
		s.Order = w.job.Ticket().Order
		if s.AwaitsClient && !s.AwaitsLock() {
			s.Waited = now.Sub(s.heard).Seconds()
			s.Stalled = hasStalled(now.Sub(s.heard), s.stallLimit)
		}
		shown = append(shown, s)
	}
	return shown
}

// HasStalledWithLocks reports whether w holds a lock, and may be Entry.Stalled. It is cheaper than
// List.
func (w *Work) HasStalledWithLocks() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.held) > 0 && w.awaitsClient() && hasStalled(time.Since(w.heard), w.currentStallLimit())
}

// hasStalled reports whether a wait for a client is too long. A limit of 0 allows any.
func hasStalled(waited, limit time.Duration) bool { return limit > 0 && waited >= limit }

// currentStallLimit returns 0 if w cannot stall now. w.mu must be held.
func (w *Work) currentStallLimit() time.Duration {
	if w.isIdle {
		return 0
	}
	return w.stallLimit
}

// awaitsClient leaves out the statements of a transaction. w.mu must be held.
func (w *Work) awaitsClient() bool { return w.Kind == Transaction || w.clientCalls > 0 || w.hasResult }

// state is an Entry, and what List needs to complete it.
type state struct {
	Entry
	work, transaction *Work
	heard             time.Time
	stallLimit        time.Duration
}

func (w *Work) state(now time.Time) *state {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := &state{work: w, transaction: w.transaction, heard: w.heard, stallLimit: w.currentStallLimit()}
	s.Entry = Entry{
		Client: w.Client.Addr, User: w.Client.User, ProcessID: w.Client.ProcessID,
		Kind: w.Kind, Text: cmp.Or(w.lastText, w.Text), Seconds: now.Sub(w.begun).Seconds(),
		AwaitsClient: w.awaitsClient(),
	}
	for l := range w.held {
		s.Holds = append(s.Holds, l)
	}
	if one := w.longestWait(now); one != nil {
		s.Awaits, s.Waited = one.lock, now.Sub(one.since).Seconds()
	}
	return s
}

// add gives a transaction the waits of one of its statements.
func (s *state) add(statement *state) {
	s.AwaitsClient = s.AwaitsClient && statement.AwaitsClient
	if statement.heard.After(s.heard) {
		s.heard = statement.heard
	}
	if statement.AwaitsLock() {
		s.Awaits, s.Waited, s.AwaitsClient = statement.Awaits, statement.Waited, false
	}
}

// Place is that of an Entry in the lists of all nodes.
type Place struct{ Node, Index int }

// Blockers returns, for each entry that waits for a lock, those that hold it. If none does, they
// are those that have waited longer for it, and so come first. Statements of transactions are no
// blockers: their transactions are.
func Blockers(lists [][]Entry) map[Place][]Place {
	type claim struct {
		Place
		isShared bool
		waited   float64 // 0 for a holder
	}
	holders, waiters := map[Lock][]claim{}, map[Lock][]claim{}
	for node, list := range lists {
		for i, e := range list {
			for _, l := range e.Holds {
				holders[l.exclusive()] = append(holders[l.exclusive()], claim{Place{node, i}, l.Shared, 0})
			}
			if e.AwaitsLock() && e.Transaction == 0 {
				l := e.Awaits
				waiters[l.exclusive()] = append(waiters[l.exclusive()], claim{Place{node, i}, l.Shared, e.Waited})
			}
		}
	}
	blockers := map[Place][]Place{}
	for node, list := range lists {
		for i, e := range list {
			at, own := Place{node, i}, cmp.Or(e.Transaction, e.Number)
			add := func(c claim) {
				isOwn := c.Node == node && list[c.Index].Number == own
				if !isOwn && !(c.isShared && e.Awaits.Shared) {
					blockers[at] = append(blockers[at], c.Place)
				}
			}
			for _, c := range holders[e.Awaits.exclusive()] {
				add(c)
			}
			if blockers[at] != nil {
				continue
			}
			for _, c := range waiters[e.Awaits.exclusive()] {
				if c.waited > e.Waited {
					add(c)
				}
			}
		}
	}
	return blockers
}
