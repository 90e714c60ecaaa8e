//go:build unix

package history

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
)

// appendStatements returns the statements that append to t and read no table.
func (t *table) appendStatements() []statement {
	statements := []statement{(*session).insert, (*session).insert, (*session).copyIn}
	if t.loadsOnce {
		statements = append(statements, (*session).loadOnce)
	}
	return statements
}

// appendAnyhow appends to the table of a job in one of all ways.
func (s *session) appendAnyhow(t *table) {
	run := func() bool { return pick(s, t.appendStatements())(s, t) }
	switch {
	case t.goWriters && s.oneIn(4):
		s.operation("Go writer", autocommit, func() bool { return s.writeFromGo(t) })
	case s.oneIn(6):
		s.operation("INSERT … SELECT", autocommit, func() bool { return s.insertFrom(t, s.defined[0]) })
	case s.oneIn(3):
		s.operation("append", s.anyLevel(), func() bool {
			ok := run()
			s.pause(20 * time.Millisecond)
			return ok && (s.oneIn(2) || run()) && !s.oneIn(10)
		})
	default:
		s.operation("append", autocommit, run)
	}
}

// inbox returns the folder whose files the nodes may load.
func (r *round) inbox() string { return filepath.Join(r.dir, "inbox") }

// loadOnce loads a new file, which the table records in the log.
func (s *session) loadOnce(t *table) bool {
	st, columns, rows := s.newRows(t)
	text := strings.ReplaceAll(columns, " ", "") + "\n"
	for _, values := range rows {
		text += strings.Join(values, ",") + "\n"
	}
	path := filepath.Join(s.inbox(), fmt.Sprint(st.writes[0].key, ".csv"))
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Error(err)
	}
	st.sql = fmt.Sprintf("LOAD '%s' INTO %s WITH (append, once, by_name, from_node)", path, t.name)
	st.plain = false
	return s.exec(st)
}

// writeFromGo appends with a TableWriter. t must have no added columns.
func (s *session) writeFromGo(t *table) bool {
	st, _, rows := s.newRows(t)
	st.sql, st.fromGo = fmt.Sprint("TableWriter of ", t.name, " ", rows), true
	return s.timed(st, func() *failure {
		ctx, cancel := context.WithTimeout(context.Background(), *within)
		defer cancel()
		err := s.sendRows(ctx, t, st.writes)
		if errors.Is(err, engine.ErrConflict) {
			return &failure{conflict, err.Error()}
		}
		return failureOf(ctx, err)
	})
}

func (s *session) sendRows(ctx context.Context, t *table, rows []*write) error {
	client, err := remote.Connect(ctx, s.node.listen, remote.ConnectOptions{})
	if err != nil {
		return err
	}
	defer client.Close()
	w, err := client.Append(ctx, t.name)
	if err != nil {
		return err
	}
	defer w.Abort()
	for _, r := range rows {
		r.expired = false // it has no time
		if err := w.Row(r.key, strconv.Itoa(r.element), nil, nil, valueOf("a", r.key), valueOf("b", r.key)); err != nil {
			return err
		}
		s.pause(20 * time.Millisecond)
	}
	err = w.Commit(ctx)
	for _, warning := range w.Warnings() {
		s.noteWarning(warning)
	}
	return err
}
