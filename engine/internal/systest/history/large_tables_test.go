//go:build unix

package history

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	absent                = "no table" // in the place of its sums
	leftoverPiece anomaly = "leftover piece"
)

// largeTables has what the sessions of a round know about their large tables.
type largeTables struct {
	mu     sync.Mutex // also for the fields of the tables
	tables []*largeTable
	wrong  []wrongRead
}

type largeTable struct {
	name         string
	versions     []string // their sums; the last may be running, or of unknown outcome
	acknowledged int      // the index of a version
	coordinator  *node    // of the running write, or nil
}

// wrongRead is a finding, unless it is a stale read in a cluster that turns out to be disturbed.
type wrongRead struct {
	kind anomaly
	text string
	at   time.Duration
}

func (l *largeTables) add() (t *largeTable, number int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t = &largeTable{name: fmt.Sprint(largePrefix, len(l.tables)), versions: []string{absent}}
	l.tables = append(l.tables, t)
	return t, len(l.tables) - 1
}

func (l *largeTables) begin(t *largeTable, sums string, coordinator *node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t.versions, t.coordinator = append(t.versions, sums), coordinator
}

func (l *largeTables) end(t *largeTable, o outcome) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t.coordinator = nil
	switch last := len(t.versions) - 1; o {
	case committed:
		t.acknowledged = last
	case aborted:
		t.versions = slices.Clip(t.versions[:last]) // copies of t share the array
	}
}

func (l *largeTables) copyOf(t *largeTable) largeTable {
	l.mu.Lock()
	defer l.mu.Unlock()
	return *t
}

func (l *largeTables) note(w wrongRead) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wrong = append(l.wrong, w)
}

// running returns the tables that are being written.
func (l *largeTables) running() []*largeTable {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.tables), func(t *largeTable) bool { return t.coordinator == nil })
}

// coordinators returns the node of each running write.
func (l *largeTables) coordinators() (nodes []*node) {
	for _, t := range l.running() {
		if n := l.copyOf(t).coordinator; n != nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// judge returns what is wrong with the sums of a read that began after a version was acknowledged.
func (t largeTable) judge(sums string, acknowledged int, n *node) (anomaly, error) {
	if slices.Contains(t.versions[acknowledged:], sums) {
		return "", nil
	}
	err := fmt.Errorf("%s at %s has %s instead of one of %q", t.name, n, sums, t.versions[acknowledged:])
	if slices.Contains(t.versions, sums) {
		return staleRead, err
	}
	return fracturedRead, err
}

// readLarge reads a table while another session writes it.
func readLarge(s *session) {
	s.pause(200 * time.Millisecond)
	if running := s.large.running(); len(running) > 0 {
		s.readLargeAt(pick(s, running), pick(s, s.members()))
	}
}

func (s *session) readLargeAt(t *largeTable, n *node) {
	other := s.newSession(s.id, n)
	defer other.close()
	if !other.connect() {
		return
	}
	acknowledged, sums := s.large.copyOf(t).acknowledged, absent
	o := other.operation("large read", autocommit, func() bool {
		result, ok := other.query(&step{sql: largeSums + t.name, expected: []string{noTable}})
		if ok {
			sums = fmt.Sprintf("%s", result.Rows[0])
		}
		return ok
	})
	if o.failure != nil && o.failure.code != noTable {
		return
	}
	if kind, err := s.large.copyOf(t).judge(sums, acknowledged, n); err != nil {
		s.large.note(wrongRead{kind, err.Error(), s.now()})
	}
}

func (r *round) reportLargeReads() {
	for _, w := range r.large.wrong {
		if w.kind != staleRead || !r.history.stale(w.at) {
			r.report(w.kind, "at %.4f: %s", w.at.Seconds(), w.text)
		}
	}
}

// checkLargeTables waits until all members have the last version of each table. No session runs.
func (r *round) checkLargeTables() error {
	for _, t := range r.large.tables {
		var kind anomaly
		err := eventually(func() (retry bool, err error) {
			kind, err = t.checkAt(r.members())
			return kind != fracturedRead && r.history.stale(r.now()), err
		})
		if kind == staleRead {
			kind = lostWrite
		}
		if err != nil {
			r.report(kind, "in the end: %v", err)
			return errUnsettled
		}
	}
	return nil
}

func (t largeTable) checkAt(nodes []*node) (anomaly, error) {
	var all []string
	for _, n := range nodes {
		sums := absent
		if a, err := n.ask(largeSums+t.name, *within); err == nil {
			sums = fmt.Sprintf("%s", a.Rows[0])
		} else if codeOf(err) != noTable {
			return forbiddenError, err
		}
		if kind, err := t.judge(sums, t.acknowledged, n); err != nil {
			return kind, err
		}
		all = append(all, sums)
	}
	if count(all, all[0]) < len(all) {
		return staleRead, fmt.Errorf("%s at %v has %q", t.name, nodes, all)
	}
	return "", nil
}

// checkLeftovers drops the large tables, and waits until no disk has a piece of one. It leaves out
// rounds in which a node has lost its identity, since what that has prepared stays for a week.
func (r *round) checkLeftovers() error {
	if !r.mix.large || r.plans(emptyDisk) || len(r.findings) > 0 {
		return nil
	}
	if len(r.largeFiles()) == 0 {
		return errors.New("the test does not recognize the files of large tables")
	}
	dropAll := func() (retry bool, err error) {
		err = dropLargeTables(r.members()[0])
		if files := r.largeFiles(); len(files) > 0 {
			return true, errors.Join(fmt.Errorf("%s stay after their tables were dropped", files), err)
		}
		return false, nil
	}
	if r.brief && r.history.stale(r.now()) && retryFor(time.Second/2, dropAll) != nil {
		r.killAll(r.members()...) // after a start, VACUUM asks the coordinators at once
		if err := r.startAll(r.members()...); err != nil {
			return err
		}
	}
	if err := eventually(dropAll); err != nil {
		r.report(leftoverPiece, "%v", err)
	}
	return nil
}

// dropLargeTables also frees the pieces that are only retained for queries.
func dropLargeTables(n *node) error {
	a, err := n.ask(tableNames, *within)
	if err != nil {
		return err
	}
	for _, name := range a.column("table_name") {
		if strings.HasPrefix(name, largePrefix) {
			if _, err := n.ask(`DROP TABLE "`+name+`"`, *within); err != nil {
				return err
			}
		}
	}
	_, err = n.ask("VACUUM", *within)
	return err
}

// largeFiles returns the unfinished files of all members, and their packs that name a large table
// or are too large for any other.
func (r *round) largeFiles() (paths []string) {
	for _, n := range r.members() {
		unfinished, _ := filepath.Glob(filepath.Join(n.dir, "*.tmp"))
		paths = append(paths, unfinished...)
		packs, _ := filepath.Glob(filepath.Join(n.dir, "*.pack"))
		for _, path := range packs {
			content, _ := os.ReadFile(path) // it may be gone by now
			if len(content) > 64<<10 || bytes.Contains(content, []byte(largePrefix)) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
