package remote

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

// parse returns the contents of a request, and its parsed statement, whose memory release gives
// back. It sets the settings of the session, which each request names.
func parse(ctx context.Context, session *statement.Session, request []byte) (q query, st syntax.Statement, params []syntax.Arg, release func(), err error) {
	release = func() {}
	if err = cluster.Decode(request, &q); err != nil {
		return q, nil, nil, release, err
	}
	if params, err = decodeParams(q.Params); err != nil {
		return q, nil, nil, release, err
	}
	for _, rows := range q.Rows {
		if err = rows.bind(params, session); err != nil {
			return q, nil, nil, release, err
		}
	}
	if err = q.configure(session); err != nil {
		return q, nil, nil, release, err
	}
	st, release, err = session.Parse(ctx, string(q.Text), params)
	if set, ok := st.(*syntax.Set); ok && set.Uses.Name != "" { // the client keeps its search path
		set.Assignments = nil
	} else if ok {
		set.OnlyChecks = dependsOnRoles(set)
	}
	return q, st, params, release, err
}

// configure gives a session the settings of q, and moves the statement to q.Text.
func (q *query) configure(session *statement.Session) (err error) {
	if session.Defaults.Variables, err = decodeParams(q.Variables); err != nil {
		return err
	}
	session.Defaults.Constraints, session.Defaults.SearchPath = q.Constraints, q.SearchPath
	session.Private, session.Defaults.Caps, session.Defaults.LockTimeout = q.Private, q.Caps, q.LockTimeout
	q.Dialect, session.Defaults.TimeZone, _ = strings.Cut(q.Dialect, zoneMark)
	session.Defaults.Strict = *cmp.Or(q.Strict, &session.Defaults.Strict)
	session.Principal.ReadOnly = session.Principal.ReadOnly || q.ReadOnly
	session.Defaults.History = cmp.Or(q.History, session.Defaults.History)
	session.Defaults.Lenient = q.Strict != nil && !*q.Strict
	if q.MySQL {
		session.Defaults.Dialect = syntax.MySQL
	} else if q.Postgres != nil {
		session.Defaults.Dialect, q.Text = syntax.Postgres, q.Postgres
	} else if d, ok := syntax.ParseDialect(q.Dialect); ok {
		session.Defaults.Dialect, q.Text = d, q.InDialect
	}
	return nil
}

// refusedText returns the statement of a request that was not admitted, for the query log. No
// memory is reserved for it, so a large one gives "".
func refusedText(request []byte) string {
	var q query
	if len(request) > 1<<20 || cluster.Decode(request, &q) != nil {
		return ""
	}
	return cmp.Or(string(q.Postgres), string(q.InDialect), string(q.Text))
}

// query runs a statement and sends its rows.
func (s *service) query(ctx context.Context, request []byte, out *wire.Sender) (err error) {
	c := s.conn(ctx)
	ctx, end, err := c.AdmitQuery(ctx, len(request), func() string { return refusedText(request) })
	if err != nil {
		return c.LogFailure(refusedText(request), err)
	}
	defer func() { end(err) }()
	q, st, params, release, err := parse(ctx, &c.Session, request)
	defer release()
	if err != nil {
		return c.LogFailure(string(q.Text), err)
	}
	if q.Files != "" {
		client, err := s.takeFiles(*c.Client, q.Files)
		if err != nil {
			return c.LogFailure(string(q.Text), err)
		}
		defer client.Files.Close()
		c.Client = client
	}
	if q.Copy != nil {
		client := *c.Client
		client.Copy, client.CopyTyping = fileSender{out, s.Stats}, *q.Copy
		c.Client = &client
	}
	if q.Progress {
		var stop func()
		ctx, stop = sendProgress(ctx, out.Metadata)
		defer stop()
	}
	rows, err := c.Run(ctx, st, string(q.Text), params)
	if err != nil {
		return err
	}
	defer rows.Close()
	if q.Copy != nil {
		s.Stats.Rows.Add(rows.Affected)
	}
	if len(rows.Columns) > 0 {
		release, err := s.sendRows(ctx, rows, q.Digits, out)
		defer release() // a message waits until those before it have been sent
		if err != nil {
			out.Metadata(cluster.Encode(note{}))
			return err
		}
	}
	return out.Metadata(cluster.Encode(note{Done: true, Outcome: outcomeOf(rows)}))
}

// sendRows sends the columns and all rows, with all digits if the client takes them. Call release
// when the client has received them.
func (s *service) sendRows(ctx context.Context, rows *statement.Result, takesDigits bool, out *wire.Sender) (release func(), err error) {
	if err := out.Start(format.ArrowSchema(rows.Columns), cluster.Encode(note{Outcome: outcomeOf(rows)})); err != nil {
		return func() {}, err
	}
	return s.sendRecords(ctx, rows, new(rows.Converter(format.Untyped)), takesDigits, func(r arrow.RecordBatch, digits [][]string) error {
		if digits == nil || !takesDigits {
			return out.Record(r, nil)
		}
		return out.Record(r, cluster.Encode(note{Digits: digits}))
	})
}

// sendRecords passes all rows to out, in records that are small enough for any client. The last
// ones may wait for a client that does not read. Call release when the client has received them: it
// gives their memory back. Unless out passes on digits, the statement warns of those that are lost.
func (s *service) sendRecords(ctx context.Context, rows *statement.Result, c *format.Converter, passesDigits bool, out recordFunc) (release func(), err error) {
	stats := s.Stats
	sender := newRowSender(out, rows.Columns, c, exec.MemoryOf(ctx, s.Core.Memory), func(rows, bytes int64) {
		stats.Rows.Add(rows)
		stats.RowBytes.Add(bytes)
	})
	if !passesDigits {
		sender.narrowed = rows.Columns
	}
	for b := rows.Next(); b != nil; b = rows.Next() {
		if err := sender.add(b); err != nil {
			sender.flush()
			return sender.release, err
		}
	}
	return sender.release, errors.Join(rows.Err(), sender.flush())
}

// sendProgress returns a context for a statement. Until stop is called, the latest progress of that
// statement is sent.
func sendProgress(ctx context.Context, send func([]byte) error) (_ context.Context, stop func()) {
	var mu sync.Mutex
	var latest exec.Progress
	wake, done := make(chan struct{}, 1), make(chan struct{})
	var sending sync.WaitGroup
	sending.Go(func() {
		for {
			select {
			case <-wake:
				mu.Lock()
				p := latest
				mu.Unlock()
				if send(cluster.Encode(note{Progress: &p})) != nil {
					return // the statement will fail, too
				}
			case <-done:
				return
			}
		}
	})
	ctx = exec.WithProgress(ctx, exec.ProgressPause, func(p exec.Progress) {
		mu.Lock()
		latest = p
		mu.Unlock()
		select {
		case wake <- struct{}{}:
		default:
		}
	})
	return ctx, func() {
		close(done)
		sending.Wait()
	}
}

// loadBytes is the memory reserved for a LOAD of a client's file. It is for long rows, and for text
// that is buffered for a second pass.
const loadBytes = 32 << 20

// load runs a LOAD of a file that the client sends.
func (s *service) load(ctx context.Context, request []byte, in *wire.Receiver, back func([]byte) error) (_ []byte, err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure(refusedText(request), err)
	}
	defer func() {
		if errors.Is(err, sor.ErrNotKept) {
			end(nil) // the LOAD goes on with the second upload
		} else {
			end(err)
		}
	}()
	release, err := c.Reserve(loadBytes, "the LOAD of a client")
	if err != nil {
		return nil, err
	}
	defer release()
	q, st, params, free, err := parse(ctx, &c.Session, request)
	defer free()
	if err != nil {
		return nil, c.LogFailure(string(q.Text), err)
	}
	load, ok := st.(*syntax.Load)
	if !ok {
		return nil, errors.New("only LOAD can have a file, not " + st.Properties().Kind)
	}
	open := sor.FromReader
	switch {
	case q.Sending == firstUpload:
		open = sor.FromFirstReading
	case q.Sending == secondUpload: // the first rows were not enough
		all := *load
		all.Options.Sample, st = -1, &all
	}
	if q.Progress {
		var stop func()
		ctx, stop = sendProgress(ctx, back)
		defer stop()
	}
	client := *c.Client
	client.Upload = &statement.Upload{Name: string(q.File), Size: q.Size, Open: func(ctx context.Context) (*sor.Input, error) {
		return open(string(q.File), s.file(ctx, in)), nil
	}}
	c.Client = &client
	rows, err := c.Run(ctx, st, string(q.Text), params)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	return cluster.Encode(outcomeOf(rows)), nil
}

// file returns a reader of the file that a client sends. It fails when ctx ends, even if the client
// sends nothing.
func (s *service) file(ctx context.Context, in *wire.Receiver) io.Reader {
	r, w := io.Pipe()
	context.AfterFunc(ctx, func() { r.CloseWithError(context.Cause(ctx)) })
	task.Go(&s.feeding, func() error { // the task ends when the client has been answered, at the latest
		_, err := io.Copy(w, in.Reader())
		return err
	}, func(err error) { w.CloseWithError(err) })
	return &counted{r: r, stats: s.Stats, work: activity.Of(ctx)}
}

// counted counts the bytes of a file that a client sends, and records the waits for them.
type counted struct {
	r     io.Reader
	stats *server.Stats
	work  *activity.Work
}

func (c *counted) Read(p []byte) (int, error) {
	defer c.work.AwaitClient()()
	n, err := c.r.Read(p)
	c.stats.LoadBytes.Add(int64(n))
	return n, err
}

// tables returns all tables, and for a request that is not empty the macros, too.
func (s *service) tables(ctx context.Context, request []byte) (reply []byte, err error) {
	if err := s.WaitReady(ctx); err != nil {
		return nil, err
	}
	c := s.conn(ctx)
	err = c.Tx.Do(ctx, func(ctx context.Context) (err error) {
		var list []statement.TableInfo
		if len(request) > 0 {
			if err := c.NeedSuperuser(ctx, "BACKUP"); err != nil {
				return err
			}
			list = s.Core.Stored(ctx, nil)
		} else {
			list = c.Tables(ctx)
		}
		if c.Principal.ReadOnly || !c.IsSuperuser(ctx) {
			now := s.Core.Node.SnapshotOf(ctx)
			for i, t := range list {
				list[i].View = statement.WithoutSecrets(now, t.Name, t.View)
			}
		}
		reply, err = json.Marshal(list)
		return err
	})
	return reply, err
}

func (s *service) dialect(context.Context, []byte) ([]byte, error) {
	return json.Marshal(s.Core.Session().Settings().Dialect.String())
}

// functions returns all functions.
func (s *service) functions(context.Context, []byte) ([]byte, error) {
	return json.Marshal(sql.Functions())
}
