//go:build unix

package history

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	stalledWrites  anomaly = "stalled writes"
	sickLeader     anomaly = "sick leader"
	hiddenSickness anomaly = "hidden sickness"
)

// playScenario plays a fault that checks its own effects. It begins in a healthy cluster, so that
// these are not the effects of an earlier one.
func (in *injector) playScenario(kind fault, hold time.Duration) error {
	if err := in.whileHealthy(func() error { return nil }); err != nil {
		return err
	}
	in.leader = in.askForLeader(in.healthy[0])
	switch {
	case kind == restart, kind == restartFull, kind == restartImage:
		return in.restartAll(kind, in.victims(kind, 1)[0], hold)
	case len(in.members()) < 3: // The healthy nodes would be no majority.
		if in.inject(kind, hold) {
			time.Sleep(hold)
		}
		return nil
	case kind == wrongClock:
		return in.shiftClock(in.victims(kind, 1)[0])
	}
	return in.breakDisk(kind, in.victims(kind, 1)[0], hold)
}

// breakDisk fills the disk of a node or lets it hang, and checks that the others go on without it.
func (in *injector) breakDisk(kind fault, sick *node, hold time.Duration) error {
	l, err := in.newLedger()
	if err != nil {
		return err
	}
	counter, err := in.createProbe("AS SELECT 0::bigint AS n")
	if err != nil {
		return err
	}
	switch kind {
	case hangingDisk:
		in.hang(sick)
	case fullDisk:
		in.fill(sick)
	case startFull:
		in.killAll(sick)
		in.fill(sick)
		sick.start(in.t, in.members())
		in.await = append(in.await, sick.awaitStart)
	}
	in.event("the disk of %s is broken", sick)
	w := &diskWatch{injector: in, kind: kind, sick: sick, ledger: l, counter: counter}
	end := in.now() + hold
	good := w.othersWrite() && w.othersNotice() && (kind != hangingDisk || w.sickNodeWarns()) && w.othersWrite()
	for good && in.now() < end {
		time.Sleep(200 * time.Millisecond)
		good = w.othersWrite()
	}
	if !good {
		return errUnsettled
	}
	return in.awaitChanges(in.healthy) // The sick node must not keep the locks of its sessions.
}

// diskWatch checks a cluster in which one node has a broken disk. Its methods report a finding and
// return false if a promise is not kept in the time of -resume.
type diskWatch struct {
	*injector
	kind     fault
	sick     *node
	ledger   *ledger
	counter  string    // a table for UPDATE
	deadline time.Time // of the present check
}

// atEach repeats a check at each of the nodes until it succeeds. All share one deadline.
func (w *diskWatch) atEach(nodes []*node, kind anomaly, check func(*node) error) bool {
	w.deadline = time.Now().Add(*resume)
	for _, n := range nodes {
		err := retryFor(time.Until(w.deadline), func() (retry bool, err error) {
			if w.kind != hangingDisk { // The node may have removed files.
				w.sick.disk.Fill(w.t)
			}
			return true, check(n)
		})
		if err != nil {
			w.report(kind, "for %s, with the fault %s at %s (the leader was %s): %v", *resume, w.kind, w.sick, w.leader, err)
			return false
		}
	}
	return true
}

// timeout is the time for a statement. The last attempt gets enough to return its real error.
func (w *diskWatch) timeout() time.Duration { return max(time.Until(w.deadline), time.Second) }

func (w *diskWatch) othersWrite() bool {
	return w.atEach(w.healthy, stalledWrites, func(n *node) error {
		if err := w.ledger.insert(n, w.timeout()); err != nil {
			return err
		}
		_, err := n.ask("UPDATE "+w.counter+" SET n = n + 1", w.timeout())
		return err
	})
}

func (w *diskWatch) othersNotice() bool {
	anotherLeads := func(n *node) error {
		if leader := w.askForLeader(n); leader == nil || leader == w.sick {
			return fmt.Errorf("%s says that the leader is %s", n, leader)
		}
		return nil
	}
	return w.atEach(w.healthy, sickLeader, anotherLeads) &&
		w.atEach(w.healthy, hiddenSickness, func(n *node) error { return n.expectSick(w.sick, w.timeout()) })
}

func (w *diskWatch) sickNodeWarns() bool {
	return w.atEach([]*node{w.sick}, hiddenSickness, func(n *node) error {
		a, err := n.ask("SELECT count(*) FROM "+w.counter, w.timeout())
		if err != nil {
			return err
		}
		if len(a.warnings) == 0 {
			return fmt.Errorf("a query at %s gives no warning", n)
		}
		if err := n.expectUnready(w.timeout()); err != nil {
			return err
		}
		return n.expectSick(n, w.timeout())
	})
}

// expectSick returns an error unless n lists a node as sick, with a reason.
func (n *node) expectSick(sick *node, timeout time.Duration) error {
	a, err := n.ask("SHOW NODES", timeout)
	if err != nil {
		return err
	}
	for row, reason := range a.column("repair") {
		namesCause := strings.Contains(reason, "disk") || strings.Contains(reason, "clock")
		if a.column("address")[row] == sick.listen && a.column("state")[row] == "sick" && namesCause {
			return nil
		}
	}
	return fmt.Errorf("%s does not list %s as sick: %s", n, sick, a.Rows)
}

func (n *node) expectUnready(timeout time.Duration) error {
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Get("http://" + n.http + "/readyz")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusServiceUnavailable {
		return fmt.Errorf("/readyz of %s answers %s", n, response.Status)
	}
	return nil
}

// awaitRecovery waits until no member lists a node as sick.
func (r *round) awaitRecovery() error {
	return awaitAnswers(r.members(), "SHOW NODES", "a node stays sick", func(a *answer) bool {
		return !slices.Contains(a.column("state"), "sick")
	})
}
