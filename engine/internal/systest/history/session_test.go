//go:build unix

package history

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// session is a client with one connection. It records what it does in the history of its round.
type session struct {
	*round
	id       int
	rand     *rand.Rand
	node     *node
	conn     *pgconn.PgConn // nil if there is none
	op       *op            // the operation that runs
	inserted []*write       // its acknowledged rows that it has not tried to delete
	script   *largeScript   // nil before its first large write

	serializable bool // also outside BEGIN; the default is READ COMMITTED
}

// connect reports whether the session has a connection to its node.
func (s *session) connect() bool {
	if s.conn != nil && !s.conn.IsClosed() {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), *within)
	defer cancel()
	conn, err := s.node.connect(ctx, func(_ *pgconn.PgConn, n *pgconn.Notice) { s.noteWarning(n.Message) })
	s.conn = conn
	if err == nil && s.serializable {
		if _, failed := s.send("SET default_transaction_isolation = 'serializable'"); failed != nil {
			s.close()
		}
	}
	return s.conn != nil
}

func (s *session) noteWarning(text string) {
	if s.op != nil && strings.Contains(text, "may miss these rows") {
		s.op.warned = true
	}
}

// elsewhere returns a second session of the same client at any node. The caller closes it.
func (s *session) elsewhere() *session {
	other := s.newSession(s.id, pick(s, s.members()))
	other.rand = rand.New(rand.NewPCG(s.rand.Uint64(), 0))
	other.serializable = s.oneIn(2)
	return other
}

func (s *session) oneIn(n int) bool { return s.rand.IntN(n) == 0 }

// anyLevel returns the level of a transaction.
func (s *session) anyLevel() isolation { return pick(s, []isolation{readCommitted, serializable}) }

func (s *session) close() {
	if s.conn != nil {
		_ = s.conn.Close(context.Background()) // its node may have been killed
		s.conn = nil
	}
}

// pause waits for a random time, so that other sessions get in between.
func (s *session) pause(most time.Duration) { time.Sleep(time.Duration(s.rand.Int64N(int64(most)))) }

// operation runs and records the statements of body, in a transaction unless level is autocommit.
// The transaction is rolled back if body returns false.
func (s *session) operation(action string, level isolation, body func() bool) *op {
	o := &op{action: action, session: s.id, node: s.node.index, level: level, outcome: aborted, logged: s.mix.undo}
	s.op = o
	commits := (level == autocommit || s.exec(&step{sql: "BEGIN ISOLATION LEVEL " + string(level)})) && body()
	if len(o.steps) == 0 {
		return o
	}
	if commits && level != autocommit {
		s.exec(&step{sql: "COMMIT"})
	}
	switch {
	case o.failure == nil && commits:
		o.outcome = committed
	case o.failure != nil && (commits || level == autocommit):
		if slices.Contains([]string{connectionLost, noAnswer, unknownOutcome}, o.failure.code) {
			o.outcome = unknown
		}
	}
	if s.conn != nil && s.conn.TxStatus() != 'I' {
		if _, failed := s.send("ROLLBACK"); failed != nil {
			s.close()
		}
	}
	o.plain = s.isPlain(o)
	s.record(o)
	return o
}

// isPlain reports whether the changes of an operation may do without the commit log. That
// includes a transaction that only inserts: as a load at READ COMMITTED, and in a cluster if it has
// one table.
func (s *session) isPlain(o *op) bool {
	inserts := false
	for _, st := range o.steps {
		if st.locks != "" && !st.plain {
			return false
		}
		inserts = inserts || st.plain
	}
	return inserts && (o.level != serializable || s.cluster && o.gossiped())
}

// exec runs a statement of the operation, and reports whether it has succeeded.
func (s *session) exec(st *step) bool {
	_, ok := s.query(st)
	return ok
}

// query is exec with the result.
func (s *session) query(st *step) (result *pgconn.Result, ok bool) {
	ok = s.timed(st, func() (failed *failure) {
		result, failed = s.send(st.sql)
		return failed
	})
	return result, ok
}

// copyFrom is exec for COPY FROM STDIN.
func (s *session) copyFrom(st *step, data io.Reader) bool {
	return s.timed(st, func() *failure {
		ctx, cancel := context.WithTimeout(context.Background(), *within)
		defer cancel()
		_, err := s.conn.CopyFrom(ctx, data, st.sql)
		return failureOf(ctx, err)
	})
}

// timed adds a step to the operation, with the times and the error of run.
func (s *session) timed(st *step, run func() *failure) bool {
	if st.locks != "" {
		st.tables = append(st.tables, st.locks)
	}
	if st.source != "" {
		st.tables = append(st.tables, st.source)
	}
	s.op.steps = append(s.op.steps, st)
	st.start = s.now()
	s.op.failure = run()
	st.end = s.now()
	return s.op.failure == nil
}

// send runs a statement without recording it. It uses the simple or the extended protocol.
func (s *session) send(sql string) (*pgconn.Result, *failure) {
	ctx, cancel := context.WithTimeout(context.Background(), *within)
	defer cancel()
	if s.rand.IntN(3) == 0 {
		reader := s.conn.ExecParams(ctx, sql, nil, nil, nil, nil)
		fields := slices.Clone(reader.FieldDescriptions())
		result := reader.Read()
		result.FieldDescriptions = fields
		return result, failureOf(ctx, result.Err)
	}
	results, err := s.conn.Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, failureOf(ctx, err)
	}
	return results[0], nil
}

func failureOf(ctx context.Context, err error) *failure {
	var refusal *pgconn.PgError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &refusal):
		return &failure{refusal.Code, refusal.Message}
	case ctx.Err() != nil:
		return &failure{noAnswer, "the statement has run for " + within.String()}
	}
	return &failure{connectionLost, err.Error()}
}

// parseRows returns the rows of a table. What is no number becomes -1, which nobody writes.
func parseRows(table string, fields []pgconn.FieldDescription, rows [][][]byte) *read {
	r := &read{table: table}
	for _, f := range fields {
		if !slices.Contains([]string{"source", "k", "list", "at", "saw"}, f.Name) {
			r.columns = append(r.columns, f.Name)
		}
	}
	for _, values := range rows {
		var parsed row
		for i, f := range fields {
			switch f.Name {
			case "source", "at":
			case "k":
				parsed.key = parseNumber(string(values[i]))
			case "saw":
				parsed.saw = parseNumber(string(values[i]))
			case "list":
				for element := range strings.FieldsSeq(string(values[i])) {
					parsed.list = append(parsed.list, parseNumber(element))
				}
			default:
				parsed.values = append(parsed.values, parseNumber(string(values[i])))
			}
		}
		r.rows = append(r.rows, parsed)
	}
	return r
}

func parseNumber(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil && text != "" {
		return -1
	}
	return n
}
