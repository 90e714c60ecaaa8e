//go:build unix

package history

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// makeMistake plays the first fault of an episode, if the size of the cluster allows it. None of
// the mistakes excuses the loss of a write, so the checker need not know of them.
func (in *injector) makeMistake(kind fault, hold time.Duration) error {
	in.disturb(in.now())
	in.leader = in.askForLeader(in.healthy[0])
	size := len(in.members())
	switch {
	case kind == oldImage:
		return in.restoreImage(in.victims(kind, 1)[0], hold)
	case kind == emptyDisk:
		return in.replaceDisk(in.victims(kind, 1)[0], "", hold)
	case kind == forget:
		return in.forget(in.victims(kind, 1), hold, in.divergeAndForget)
	case kind == forgetMajority && size > in.majority():
		return in.forget(in.victims(kind, in.majority()), hold, in.divergeAndForget)
	case kind == loseNode && size >= 3:
		return in.loseBeforeRepair(in.victims(kind, 1), hold)
	case kind == leaveDegraded && in.mayShrink():
		nodes := in.victims(kind, 2)
		first := in.rand.IntN(2)
		return in.leaveDegraded(nodes[first], nodes[1-first], hold)
	case kind == splitDDL && size >= 3:
		return in.splitDDL(in.victims(kind, 1)[0], hold)
	}
	return nil
}

func (n *node) hasImage() bool { return n.image != "" }

// takeImages kills nodes, copies their directories, and starts them again.
func (r *round) takeImages(nodes ...*node) error {
	r.killAll(nodes...)
	for _, n := range nodes {
		n.image = filepath.Join(r.dir, fmt.Sprint(n, ".image", r.unique()))
		r.event("%s is copied to %s", n, n.image)
		if err := os.CopyFS(n.image, os.DirFS(n.dir)); err != nil {
			return err
		}
	}
	return r.startAll(nodes...)
}

// resetDirectory gives a stopped node the files of an image, or none if that is "".
func (n *node) resetDirectory(image string) error {
	n.image = ""
	n.emptied = n.emptied || image == ""
	if err := os.RemoveAll(n.dir); err != nil || image == "" {
		return err
	}
	return os.CopyFS(n.dir, os.DirFS(image))
}

// restoreImage sets a node back to its image. Without one, it takes one and lets it age. An image
// from the time of two nodes often outlives the disk of the other one.
func (in *injector) restoreImage(n *node, hold time.Duration) error {
	if !n.hasImage() {
		if err := in.takeImages(n); err != nil {
			return err
		}
		time.Sleep(hold)
	}
	if i := slices.IndexFunc(in.healthy, (*node).hasImage); i >= 0 && in.rand.IntN(4) > 0 {
		other := in.healthy[i]
		in.recordFault(emptyDisk, other)
		if err := in.loseDisk(other, ""); err != nil {
			return err
		}
		if err := in.startAll(other); err != nil {
			return err
		}
		time.Sleep(hold)
	}
	return in.replaceDisk(n, n.image, hold)
}

// loseDisk kills a node of a healthy cluster, and resets its directory.
func (r *round) loseDisk(n *node, image string) error {
	return r.whileHealthy(func() error {
		r.killAll(n)
		return n.resetDirectory(image)
	})
}

// replaceDisk kills a node, which returns with an image or empty. A busy leader would correct
// it before it acts on what it has, so it often finds the others idle, or without a leader.
func (in *injector) replaceDisk(n *node, image string, hold time.Duration) error {
	if err := in.loseDisk(n, image); err != nil {
		return err
	}
	time.Sleep(hold)
	switch in.rand.IntN(3) {
	case 0:
		return in.whileIdle(func() error { return in.startWhenDead(n) })
	case 1:
		in.leader = in.askForLeader(in.healthy[0])
		in.kill(in.victims(killMajority, len(in.healthy)))
	}
	in.kill([]*node{n}) // so that it starts at the end of the episode
	return nil
}

// startWhenDead starts a node after the others have given up on it.
func (r *round) startWhenDead(n *node) error {
	others := r.membersExcept(n)
	err := awaitAnswers(others, "SHOW NODES", n.name+" is not declared dead", func(a *answer) bool {
		return count(a.column("state"), "up", "silent", "sick") == len(others)
	})
	if err != nil {
		return err
	}
	return r.startAll(n)
}

// forget calls lose to let the cluster forget nodes. These then return with their directories and
// must be refused. At the end of the episode they join with empty ones.
func (in *injector) forget(lost []*node, hold time.Duration, lose func([]*node) error) error {
	if err := in.whileHealthy(func() error { return lose(lost) }); err != nil {
		return err
	}
	time.Sleep(hold)
	in.event("the forgotten nodes %v start", lost)
	for _, n := range lost {
		n.start(in.t, in.members())
	}
	for _, n := range lost {
		if err := n.awaitEnd("ALTER CLUSTER FORGET"); err != nil {
			return err
		}
		if err := n.resetDirectory(""); err != nil {
			return err
		}
	}
	in.resized = true
	survivors := in.members() // empty nodes that join each other might found a cluster
	for _, n := range lost {
		n.left.Store(false)
		in.undo = append(in.undo, func() { n.start(in.t, survivors) })
		in.await = append(in.await, n.awaitStart)
	}
	return nil
}

// damages are statements whose effect on a table is a finding.
var damages = []string{
	"DROP TABLE %s",
	"ALTER TABLE %s RENAME TO %[1]s_forgotten",
	"CREATE OR REPLACE TABLE %s AS FROM %[1]s LIMIT 0",
	"CREATE TABLE %s_forgotten AS SELECT 1 AS k",
	"INSERT INTO %s (k, list) VALUES (-1, '-1')",
	"DELETE FROM %s",
}

// divergeAndForget lets nodes damage the tables while the others are down. These then start without
// them, and forget them. So the damage is all that FORGET may lose, and it must never show.
func (in *injector) divergeAndForget(lost []*node) error {
	survivors := in.membersExcept(lost...)
	in.killAll(survivors...)
	for _, t := range in.defined {
		for _, i := range in.rand.Perm(len(damages))[:2] {
			_, _ = in.attempt(lost[0], fmt.Sprintf(damages[i], t.name)) // it may lack a majority
		}
	}
	in.killAll(lost...)
	return in.startWithout(lost)
}

// loseBeforeRepair loses a node with what may be the only copy of a row, of which the others have
// heard. The other rows of that table must stay readable.
func (in *injector) loseBeforeRepair(lost []*node, hold time.Duration) error {
	table, err := in.createProbe("AS SELECT i AS id FROM RANGE(100) AS r (i)")
	if err != nil {
		return err
	}
	return in.forget(lost, hold, func(lost []*node) error {
		survivors := in.membersExcept(lost...)
		in.killAll(survivors...)
		_, _ = in.attempt(lost[0], "INSERT INTO "+table+" VALUES (-1)") // the row may be lost anyway
		if err := in.startAll(survivors...); err != nil {
			return err
		}
		time.Sleep(hold / 2)
		in.killAll(in.members()...)
		if err := in.startWithout(lost); err != nil {
			return err
		}
		isWhole := func(a *answer) bool { return len(a.Rows) == 100 }
		if err := awaitAnswers(survivors, "SELECT id FROM "+table+" WHERE id >= 0", "rows are missing", isWhole); err != nil {
			return err
		}
		_, err := in.insist(survivors[0], "DROP TABLE "+table)
		return err
	})
}

// startWithout starts all members but the lost ones, and lets them forget these.
func (in *injector) startWithout(lost []*node) error {
	survivors := in.membersExcept(lost...)
	var names []string
	for _, n := range lost {
		n.left.Store(true)
		names = append(names, n.name)
	}
	if err := in.startAll(survivors...); err != nil {
		return err
	}
	sql := "ALTER CLUSTER FORGET " + strings.Join(names, ", ")
	if _, err := in.insist(survivors[in.rand.IntN(len(survivors))], sql); err != nil {
		return err
	}
	if err := in.awaitMembers(); err != nil {
		return err
	}
	return in.awaitChanges(survivors)
}

// leaveDegraded runs LEAVE CLUSTER while another node is down. It may be refused until that one is
// back. Either way the live nodes must keep their majority.
func (in *injector) leaveDegraded(leaving, down *node, hold time.Duration) error {
	err := in.whileHealthy(func() error {
		in.kill([]*node{down})
		return nil
	})
	if err != nil {
		return err
	}
	time.Sleep(hold)
	in.resized = true
	in.history.leaves[leaving.index] = in.now()
	_, err = in.attempt(leaving, "LEAVE CLUSTER")
	switch {
	case err == nil:
		leaving.left.Store(true)
		err = leaving.awaitEnd("LEAVE CLUSTER")
	case codeOf(err) != "":
		in.await = append(in.await, func() error { return in.decommission(leaving) })
		err = nil
	}
	if err != nil {
		return err
	}
	return in.awaitChanges(in.membersExcept(down))
}

// attempt runs a statement of the operator, and notes it among the events.
func (r *round) attempt(n *node, sql string) (*answer, error) {
	a, err := n.ask(sql, *within)
	if err != nil {
		r.event("%v", err)
	} else {
		r.event("%s at %s: ok %q", sql, n, a.warnings)
	}
	return a, err
}

// insist repeats a statement until it has taken effect. It reports whether that was acknowledged
// without a warning. After an unknown outcome, a lasting error means that it has taken effect.
func (r *round) insist(n *node, sql string) (clean bool, err error) {
	uncertain := false
	err = eventually(func() (retry bool, err error) {
		a, err := r.attempt(n, sql)
		clean = err == nil && len(a.warnings) == 0
		passing := slices.Contains([]string{"", conflict, unknownOutcome, unavailable}, codeOf(err))
		if uncertain && !passing {
			return false, nil
		}
		uncertain = uncertain || codeOf(err) == unknownOutcome
		return !n.HasEnded(), err
	})
	return clean, err
}

// codeOf returns the SQLSTATE of an error, or "" if it is not the answer of a node.
func codeOf(err error) string {
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok {
		return refusal.Code
	}
	return ""
}
