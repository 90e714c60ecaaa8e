//go:build unix

package history

import (
	"fmt"
	"time"
)

// reader is the role that gets and loses the right to read the tables.
const reader = "reader"

const (
	denied                 = "42501"
	wrongPrivilege anomaly = "wrong privilege"
)

// grantOrRevoke changes whether the reader may read a table. After other writers have had their
// turns, the reader tries to, at any node. Only one session of a round may do this.
func grantOrRevoke(s *session) {
	t, grants := pick(s, s.defined), s.rand.IntN(2) == 0
	st := &step{sql: fmt.Sprintf("REVOKE SELECT ON %s FROM %s", t.name, reader), locks: t.name}
	if grants {
		st.sql = fmt.Sprintf("GRANT SELECT ON %s TO %s", t.name, reader)
	}
	level := pick(s, []isolation{autocommit, autocommit, readCommitted, serializable})
	o := s.operation("GRANT or REVOKE", level, func() bool {
		return s.exec(st) && (level == autocommit || s.update(t) && s.rand.IntN(4) > 0)
	})
	switch o.outcome {
	case committed:
		t.granted, t.grantUnknown = grants, false
	case unknown:
		t.grantUnknown = true
	}
	s.pause(30 * time.Millisecond)
	if err := s.checkGrant(t, pick(s, s.members())); err != nil {
		s.observe(wrongPrivilege, err.Error())
	}
}

// checkGrant returns an error if a node does not apply the last GRANT or REVOKE of a table.
func (r *round) checkGrant(t *table, n *node) error {
	s := r.newSession(0, n)
	defer s.close()
	if t.grantUnknown || !s.connect() {
		return nil
	}
	_, failed := s.send("SET ROLE " + reader)
	if failed == nil {
		_, failed = s.send("SELECT k FROM " + t.name)
	}
	switch {
	case failed == nil && !t.granted:
		return fmt.Errorf("%s lets the reader read %s without a GRANT", n, t.name)
	case failed != nil && failed.code == denied && t.granted:
		return fmt.Errorf("%s has lost the GRANT on %s: %s", n, t.name, failed.message)
	}
	return nil
}

// checkGrants lets the reader try all tables at all nodes.
func (r *round) checkGrants() {
	for _, t := range r.defined {
		for _, n := range r.members() {
			if err := r.checkGrant(t, n); err != nil {
				r.report(wrongPrivilege, "in the end: %v", err)
			}
		}
	}
}
