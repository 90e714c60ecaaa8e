//go:build unix

package history

import "time"

// runKind runs a statement of a kind that changes no existing row.
func (s *session) runKind(kind writeKind, t *table) bool {
	var formats []string
	switch kind {
	case noKind:
		return s.read(t)
	case appendKind:
		return pick(s, t.appendStatements())(s, t)
	case changeKind:
		formats = []string{"SELECT k FROM %s FOR UPDATE", "UPDATE %s SET a = a + 0", "DELETE FROM %s WHERE k < 0"}
	case definitionKind:
		formats = []string{"LOCK TABLE %s", "ALTER TABLE %s ALTER b SET DEFAULT 1"}
	}
	if s.op.level == autocommit { // the first only takes a lock
		formats = formats[1:]
	}
	return s.exec(writing(kind, t.name, pick(s, formats)))
}

// holdOpen keeps a transaction open while another operation arrives at any node. If that one need
// not wait, the transaction commits only after it.
func (s *session) holdOpen(t *table) {
	other := s.elsewhere()
	defer other.close()
	if !other.connect() {
		return
	}
	kinds := []writeKind{noKind, appendKind, changeKind, definitionKind}
	open, arriving := pick(s, kinds[1:]), pick(s, kinds)
	level := pick(s, []isolation{autocommit, s.anyLevel()})
	var arrived *op
	var ended chan struct{}
	holder := s.operation("open", s.anyLevel(), func() bool {
		if !s.runKind(open, t) {
			return false
		}
		ended = make(chan struct{})
		go func() {
			defer close(ended)
			arrived = other.operation("arriving", level, func() bool { return other.runKind(arriving, t) })
		}()
		if arriving.waitsFor(open) {
			s.pause(100 * time.Millisecond)
			return true
		}
		return s.stayOpenUntil(ended)
	})
	if ended != nil {
		<-ended
	}
	if !arriving.waitsFor(open) {
		holder.awaited = arrived
	}
}

// stayOpenUntil keeps the node from ending an idle transaction. It gives up after half of -within,
// so that a statement which waits for the transaction can still end.
func (s *session) stayOpenUntil(ended <-chan struct{}) bool {
	for range *within / 2 / time.Second {
		select {
		case <-ended:
			return true
		case <-time.After(time.Second):
		}
		if !s.exec(&step{sql: "SELECT 1"}) {
			return false
		}
	}
	return true
}
