//go:build unix

package history

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

const (
	earlyExpiry  anomaly = "early expiry"
	wrongVersion anomaly = "wrong version"
)

// shifts are the errors of clocks. The probes keep rows and versions for an hour.
var shifts = []time.Duration{1000 * time.Hour, 3 * time.Hour, time.Minute, -time.Minute, -1000 * time.Hour}

// clockMargin is by how much the time of a commit may be wrong. A node can only estimate the clocks
// of the others.
const clockMargin = 500 * time.Millisecond

// shiftClock runs a node with a wrong clock until retention has run. If it was the leader, it
// becomes that again. The nodes commit versions before, meanwhile and afterwards.
func (in *injector) shiftClock(n *node) error {
	shift, shifted := shifts[in.rand.IntN(len(shifts))], filepath.Join(in.dir, "eau2sh-shifted")
	if err := proctest.ShiftClock(in.program, shifted, shift); err != nil {
		return err
	}
	defer os.Remove(shifted)
	line, err := in.newTimeline(fmt.Sprintf("the clock of %s was wrong by %s", n, shift))
	if err != nil {
		return err
	}
	in.event("the clock of %s is wrong by %s", n, shift)
	if err := line.restartAndCommit(n, shifted); err != nil {
		return err
	}
	if n == in.leader {
		if err := in.elect(n); err != nil {
			return err
		}
	}
	if err := line.checkWhileWrong(n); err != nil {
		return err
	}
	in.event("the clock of %s is right again", n)
	if err := line.restartAndCommit(n, in.program); err != nil {
		return err
	}
	return line.checkVersions()
}

// elect restarts other leaders until a node leads. That is a matter of chance, so it may give up.
func (in *injector) elect(n *node) error {
	for range 2 * len(in.members()) {
		leader := in.askForLeader(n)
		if leader == n {
			in.event("%s leads", n)
			return nil
		}
		if leader == nil {
			continue
		}
		in.killAll(leader)
		if err := in.awaitChanges([]*node{n}); err != nil {
			return err
		}
		if err := in.startAll(leader); err != nil {
			return err
		}
		if err := in.awaitChanges([]*node{leader}); err != nil {
			return err
		}
	}
	in.atLeader[wrongClock]--
	return nil
}

// timeline is a table with a history, whose highest id grows with each version.
type timeline struct {
	*round
	name  string
	fault string      // for findings
	marks []time.Time // by the right clock; at marks[i], the highest id was i
}

func (r *round) newTimeline(fault string) (*timeline, error) {
	name, err := r.createProbe("(id bigint) WITH (history = '1 hour')")
	if err != nil {
		return nil, err
	}
	line := &timeline{round: r, name: name, fault: fault}
	return line, line.commitAt(r.members()[0])
}

// commitAt makes a version at each of the nodes.
func (l *timeline) commitAt(nodes ...*node) error {
	for _, n := range nodes {
		if _, err := l.insist(n, fmt.Sprintf("INSERT INTO %s VALUES (%d)", l.name, len(l.marks))); err != nil {
			return err
		}
		time.Sleep(clockMargin)
		l.marks = append(l.marks, time.Now())
		time.Sleep(clockMargin)
	}
	return nil
}

// restartAndCommit restarts a node with another program. It commits as soon as it can, and then
// another node does.
func (l *timeline) restartAndCommit(n *node, program string) error {
	l.killAll(n)
	n.program = program
	if err := l.startAll(n); err != nil {
		return err
	}
	return l.commitAt(n, l.membersExcept(n)[0])
}

func (l *timeline) checkWhileWrong(sick *node) error {
	if err := l.commitAt(l.members()...); err != nil {
		return err
	}
	if err := l.checkRetention(sick); err != nil {
		return err
	}
	if err := l.checkVersions(); err != nil {
		return err
	}
	for _, n := range l.members() {
		if err := retryFor(*resume, func() (retry bool, err error) { return true, n.expectSick(sick, *within) }); err != nil {
			l.report(hiddenSickness, "%s: %v", l.fault, err)
			return errUnsettled
		}
	}
	return nil
}

func timeLiteral(t time.Time) string { return t.UTC().Format("'2006-01-02 15:04:05.000000+00'") }

// checkRetention waits until retention has deleted an old row, and checks that it has kept a fresh
// one.
func (l *timeline) checkRetention(n *node) error {
	name, err := l.createProbe("(id text, at timestamptz) WITH (retain = '1 hour', retain_by = at)")
	if err != nil {
		return err
	}
	old, fresh := timeLiteral(time.Now().Add(-2*time.Hour)), timeLiteral(time.Now())
	if _, err := l.insist(n, fmt.Sprintf("INSERT INTO %s VALUES ('old', %s), ('fresh', %s)", name, old, fresh)); err != nil {
		return err
	}
	var ids []string
	err = awaitAnswers([]*node{n}, "FROM "+name, l.fault+", and retention keeps an old row", func(a *answer) bool {
		ids = a.column("id")
		return !slices.Contains(ids, "old")
	})
	if err != nil {
		return err
	}
	if !slices.Contains(ids, "fresh") {
		l.report(earlyExpiry, "%s, and retention has deleted a fresh row of %s", l.fault, name)
	}
	_, err = l.insist(n, "DROP TABLE "+name)
	return err
}

// checkVersions checks that AT (TIMESTAMP) finds each version at each member.
func (l *timeline) checkVersions() error {
	highest := "SELECT max(id) AS id FROM " + l.name
	err := awaitAnswers(l.members(), highest, "a commit is missing", func(a *answer) bool {
		return slices.Contains(a.column("id"), strconv.Itoa(len(l.marks)-1))
	})
	if err != nil {
		return err
	}
	for _, n := range l.members() {
		for id, mark := range l.marks {
			err := eventually(func() (retry bool, err error) {
				err = n.expectIDs(highest+" AT (TIMESTAMP => "+timeLiteral(mark)+")", strconv.Itoa(id))
				return codeOf(err) == unavailable, err
			})
			if err != nil {
				l.report(wrongVersion, "%s: %v", l.fault, err)
				return errUnsettled
			}
		}
	}
	return nil
}
