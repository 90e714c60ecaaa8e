//go:build unix

package history

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// probePrefix begins the names of the tables with which faults check their effects. No session
// locks, replaces or rewrites these, so the checks are the same in every mix.
const probePrefix = "probe"

// createProbe creates a table, waits until all members have it, and returns its name.
func (r *round) createProbe(definition string) (string, error) {
	name := fmt.Sprint(probePrefix, r.unique())
	if _, err := r.insist(r.members()[0], "CREATE TABLE "+name+" "+definition); err != nil {
		return "", err
	}
	return name, awaitAnswers(r.members(), tableNames, name+" is missing", func(a *answer) bool {
		return slices.Contains(a.column("table_name"), name)
	})
}

// ledger is a table that gets only plain INSERTs.
type ledger struct {
	name         string
	sent         int      // the last id
	acknowledged []string // ids
}

// newLedger creates a ledger, which is checked whenever the nodes must agree.
func (r *round) newLedger() (*ledger, error) {
	name, err := r.createProbe("(id bigint)")
	if err != nil {
		return nil, err
	}
	l := &ledger{name: name}
	r.ledgers = append(r.ledgers, l)
	return l, nil
}

// insert appends a row with a new id.
func (l *ledger) insert(n *node, timeout time.Duration) error {
	l.sent++
	_, err := n.ask(fmt.Sprintf("INSERT INTO %s VALUES (%d)", l.name, l.sent), timeout)
	if err == nil {
		l.acknowledged = append(l.acknowledged, strconv.Itoa(l.sent))
	}
	return err
}

// insertMany appends rows one by one at a node. It stops when the node refuses one because of a
// fault.
func (r *round) insertMany(l *ledger, n *node, rows int) (err error) {
	first := l.sent + 1
	for i := 0; i < rows && err == nil; i++ {
		err = l.insert(n, *within)
	}
	r.event("%s gets the ids %d to %d of %s; the error is %v", n, first, l.sent, l.name, err)
	if slices.Contains([]string{diskFull, unavailable, unknownOutcome}, codeOf(err)) {
		return nil
	}
	return err
}

// checkLedgers waits until each member has all acknowledged rows of the ledgers, and none twice.
func (r *round) checkLedgers() error {
	for _, l := range r.ledgers {
		for _, n := range r.members() {
			var kind anomaly
			err := eventually(func() (retry bool, err error) {
				kind, err = l.checkAt(n)
				return true, err
			})
			if err != nil {
				r.report(kind, "%v", err)
				return errUnsettled
			}
		}
	}
	return nil
}

func (l *ledger) checkAt(n *node) (anomaly, error) {
	a, err := n.ask("SELECT id FROM "+l.name+" ORDER BY id", *within)
	if err != nil {
		return forbiddenError, err
	}
	ids := a.column("id")
	lost := slices.DeleteFunc(slices.Clone(l.acknowledged), func(id string) bool { return slices.Contains(ids, id) })
	if len(lost) > 0 {
		return lostWrite, fmt.Errorf("the ids %s of %s were acknowledged, and are missing at %s", lost, l.name, n)
	}
	if len(slices.Compact(ids)) < len(a.Rows) {
		return duplicateKey, fmt.Errorf("%s at %s has the ids %s", l.name, n, a.Rows)
	}
	return "", nil
}
