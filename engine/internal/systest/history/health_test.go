//go:build unix

package history

import (
	"fmt"
	"slices"
)

// whileHealthy is whileIdle in a cluster that has recovered from earlier faults. Only then does the
// manual promise that no disk has the only copy of anything.
func (r *round) whileHealthy(f func() error) error {
	return r.whileIdle(func() error {
		if err := r.awaitHealth(); err != nil {
			return err
		}
		return f()
	})
}

// whileIdle calls f between the actions of all sessions. After an error they do not resume.
func (r *round) whileIdle(f func() error) error {
	r.acting.Lock()
	defer r.acting.Unlock()
	since := r.now()
	r.event("the sessions wait")
	if err := f(); err != nil {
		r.over.Store(true)
		return err
	}
	r.event("the sessions resume")
	r.mu.Lock()
	defer r.mu.Unlock()
	r.idle += r.now() - since
	return nil
}

// awaitHealth waits until all members have all that was acknowledged, their roles and their
// replicas.
func (r *round) awaitHealth() error {
	if err := r.readInTheEnd(); err != nil {
		return err
	}
	// The round goes on, so these reads were not the last.
	r.truncateHistory(slices.IndexFunc(r.history.ops, func(o *op) bool { return o.final }))
	err := awaitAnswers(r.members(), "SHOW REPLICAS", "chunks lack replicas", func(a *answer) bool {
		// NULL is for what cannot be read, which is none of the tables that were just read.
		return count(a.column("few"), "0", "") == len(a.Rows)
	})
	if err != nil {
		return err
	}
	return r.awaitVoters()
}

// awaitVoters waits until the cluster has all its voters, and no member lags.
func (r *round) awaitVoters() error {
	size := len(r.members())
	want := min(size, 5)
	if want == 4 {
		want = 3
	}
	return awaitAnswers(r.members(), "SHOW NODES", "the roles do not settle", func(a *answer) bool {
		roles := a.column("role")
		voters, learners := count(roles, "leader", "voter"), count(roles, "learner")
		return voters == want && voters+learners == size && count(a.column("lag"), "0") == size
	})
}

// awaitAnswers repeats a query at each of the nodes until the answer is good.
func awaitAnswers(nodes []*node, sql, problem string, good func(*answer) bool) error {
	for _, n := range nodes {
		err := eventually(func() (retry bool, err error) {
			a, err := n.ask(sql, *within)
			if err == nil && !good(a) {
				err = fmt.Errorf("%s: %s at %s returns %s", problem, sql, n, a.Rows)
			}
			return !n.HasEnded(), err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// count returns how many of the values are among the wanted ones.
func count(values []string, wanted ...string) (n int) {
	for _, value := range values {
		if slices.Contains(wanted, value) {
			n++
		}
	}
	return n
}
