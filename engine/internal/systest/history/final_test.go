//go:build unix

package history

import (
	"errors"
	"fmt"
	"slices"
)

// readInTheEnd reads all tables at each node. A disturbed cluster gets time to agree, and to copy
// rows to table@recovered. If it does not, the check reports what the last reads lack.
func (r *round) readInTheEnd() error {
	if err := r.awaitMembers(); err != nil {
		return err
	}
	r.noteMissedNodes()
	if r.history.stale(r.now()) {
		if err := r.awaitRecovery(); err != nil {
			return err
		}
		if err := r.awaitChanges(r.members()); err != nil {
			return err
		}
	}
	if r.mix.undo {
		if err := r.undropAll(); err != nil {
			return err
		}
	}
	played := len(r.history.ops)
	err := eventually(func() (retry bool, err error) {
		r.truncateHistory(played)
		for _, n := range r.members() {
			s := r.newSession(0, n)
			if !s.connect() {
				return false, fmt.Errorf("n%d accepts no connection", n.index+1)
			}
			s.operation("final read", autocommit, s.readEverything).final = true
			s.close()
		}
		if r.history.stale(r.now()) && !r.settled(r.history.ops[played:]) {
			return true, errUnsettled
		}
		return false, nil
	})
	if err != nil {
		return err
	}
	if r.mix.grants {
		r.checkGrants()
	}
	if err := r.checkLedgers(); err != nil {
		return err
	}
	if err := r.checkLargeTables(); err != nil {
		return err
	}
	return r.checkDisputes()
}

func (r *round) truncateHistory(length int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.ops = r.history.ops[:length]
}

// awaitChanges waits until each of the nodes can commit a change again.
func (r *round) awaitChanges(nodes []*node) error {
	for _, n := range nodes {
		s := r.newSession(0, n)
		err := eventually(func() (retry bool, err error) {
			if !s.connect() {
				return false, fmt.Errorf("%s accepts no connection", n)
			}
			o := s.operation("final UPDATE", autocommit, func() bool { return s.update(pick(s, s.defined)) })
			if o.failure != nil && o.failure.code != noTable { // the checker knows whether the table was renamed
				return true, fmt.Errorf("changes do not resume: %s", o)
			}
			return false, nil
		})
		s.close()
		if err != nil {
			return err
		}
	}
	return nil
}

var errUnsettled = errors.New("the nodes do not agree in the end")

// settled reports whether the final reads have the same rows, and all that was acknowledged.
func (r *round) settled(finals []*op) bool {
	for _, o := range finals {
		if o.outcome != committed || contentOf(o) != contentOf(finals[0]) {
			return false
		}
	}
	return !slices.ContainsFunc(check(&r.history), func(f *finding) bool { return f.kind == lostWrite || f.kind == wrongTables })
}

// contentOf returns all that an operation has read, as text.
func contentOf(o *op) (text string) {
	for _, s := range o.steps {
		for _, r := range s.reads {
			text += s.sql + r.lists()
		}
	}
	return text
}

// readEverything lists the tables, and reads those of the round under the names that they have.
func (s *session) readEverything() bool {
	if !s.listTables(nil) {
		return false
	}
	for _, name := range s.op.last().listing {
		base, suffix := parseName(name)
		if !slices.Contains(s.history.tables, base) {
			continue
		}
		r := s.readAs(s.table(base), `SELECT * FROM "`+name+`"`, "")
		if r == nil {
			return false
		}
		r.recovered = suffix != ""
	}
	for _, j := range s.mix.jobs {
		if !s.readJobTables(s.jobTables[j]) {
			return false
		}
	}
	return true
}
