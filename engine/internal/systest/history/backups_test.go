//go:build unix

package history

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
)

// execInShell is exec for a statement that needs the files of eau2's own client.
func (s *session) execInShell(st *step) bool {
	return s.timed(st, func() *failure {
		ctx, cancel := context.WithTimeout(context.Background(), *within)
		defer cancel()
		shell := exec.CommandContext(ctx, s.program, "--no-init", "--connect", s.node.listen, "-e", st.sql)
		out, err := shell.CombinedOutput()
		if err != nil { // the shell has no SQLSTATE, and only a node that fails is a reason
			return failureOf(ctx, fmt.Errorf("%w: %s", err, bytes.TrimSpace(out)))
		}
		return nil
	})
}

// maxBackups is the number of full backups of a round. Each is restored by a node of its own.
const maxBackups = 4

// backup makes a full backup. Its rows are read at the end of the round.
func backup(s *session) {
	s.pause(s.duration / maxBackups)
	if s.backupsBegun.Add(1) > maxBackups {
		return
	}
	dir := filepath.Join(s.dir, fmt.Sprint("backup", s.unique()))
	st := &step{sql: "BACKUP TO '" + dir + "'"}
	if s.operation("BACKUP", autocommit, func() bool { return s.execInShell(st) }).outcome == committed {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.backups[dir] = st
	}
}

// restoredPrefix begins the names of the tables that backupAndRestore makes.
const restoredPrefix = "restored_"

// backupAndRestore adds a backup to the session's place, and restores one of its tables into the
// running cluster, over an earlier copy. The rows of the copy count as read by the BACKUP.
func backupAndRestore(s *session) {
	s.pause(s.duration / maxBackups)
	t, place := pick(s, s.defined), filepath.Join(s.dir, fmt.Sprint("place", s.id))
	copied := fmt.Sprint(restoredPrefix, s.id, "_", t.name)
	saved := &step{sql: "BACKUP INTO '" + place + "'"}
	restore := &step{sql: fmt.Sprintf("RESTORE TABLE %s AS %s FROM '%s' REPLACE", t.name, copied, place)}
	s.operation("BACKUP and RESTORE", autocommit, func() bool {
		if !s.execInShell(saved) || !s.execInShell(restore) || s.readAs(t, "SELECT * FROM "+copied, "") == nil {
			return false
		}
		saved.reads, s.op.last().reads = s.op.last().reads, nil
		return true
	})
}

// restoreBackups starts a node with each backup. What that node has becomes what the BACKUP has
// read, so it is checked as one snapshot of all tables.
func (r *round) restoreBackups() error {
	for dir, st := range r.backups {
		n := newNode(r.program, dir, r.restoring)
		n.start(r.t, nil)
		err := n.awaitStart()
		if err == nil {
			err = r.readBackup(n, st)
		}
		n.stop(false)
		if err != nil {
			return fmt.Errorf("restore %s: %w", dir, err)
		}
	}
	return nil
}

func (r *round) readBackup(n *node, into *step) error {
	s := r.newSession(0, n)
	defer s.close()
	s.op = &op{}
	if !s.connect() {
		return errors.New("the node accepts no connection")
	}
	if !s.readEverything() {
		return fmt.Errorf("%s: %s", s.op.last().sql, s.op.failure.message)
	}
	into.listing = s.op.steps[0].listing
	for _, st := range s.op.steps {
		into.reads = append(into.reads, st.reads...)
	}
	return nil
}
