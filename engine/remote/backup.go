package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// storedHeader is the first message of a table that is sent to a client. Then come the dictionary
// of each column, which is empty if there is none, and the arrays of each chunk.
type storedHeader struct {
	Declared []sqltype.Declaration `json:"declared,omitempty"`
	View     []byte                `json:"view,omitempty"`
	Columns  []newColumn           `json:"columns"`
	Chunks   int                   `json:"chunks"`
	Schema   cluster.Schema        `json:"schema"`
	Logged   bool                  `json:"logged,omitempty"`
	Loaded   []byte                `json:"loaded,omitempty"` // see loaded.AppendChanges
}

// lacksLoadedFiles is a warning for the clients that ignore storedHeader.Loaded. Others drop it.
const lacksLoadedFiles = "upgrade this client: its backup lacks the record of the files that tables have loaded"

// takesWarnings is the request for a snapshot by a client that shows its warnings.
const takesWarnings = "warnings"

// errSecrets is for a client of an earlier release, which cannot warn of what its backup lacks.
var errSecrets = fmt.Errorf("%w: the address of a file in a view or macro may have a secret: "+
	"use a token that may write, or a newer client, which leaves these out", access.ErrDenied)

// sendToOlderClient is sendTable for a client of an earlier release. That would ignore the parts
// of a definition that it does not know, so a table with such parts is an error.
func (s *service) sendToOlderClient(ctx context.Context, t *cluster.Table, out *wire.Sender) error {
	if t.LoadedFiles().Len() > 0 {
		t.Release()
		return errors.New(lacksLoadedFiles)
	}
	if schema := t.Schema(); schema.Rights.IsZero() && schema.History == "" && schema.Materialized.Query == "" {
		return s.sendTable(ctx, t, out)
	}
	t.Release()
	return errors.New("upgrade this client: its backup would lack owners, grants, the option history " +
		"and the queries of materialized views")
}

// stored sends a table as it is stored, for clients of earlier releases. The request is its name.
func (s *service) stored(ctx context.Context, request []byte, out *wire.Sender) error {
	return s.serveBackup(ctx, request, func(ctx context.Context, c *server.Conn) error {
		var t *cluster.Table
		err := c.Tx.Do(ctx, func(ctx context.Context) (err error) {
			t, err = s.Core.Node.Table(ctx, string(request))
			return err
		})
		if err != nil {
			return err
		}
		text := statement.StoredText(t)
		if c.Principal.ReadOnly && statement.WithoutSecrets(s.Core.Node.Snapshot(), t.Name(), text) != text {
			t.Release()
			return errSecrets
		}
		return s.sendToOlderClient(ctx, t, out)
	})
}

// snapshot sends a list of all tables as they are at one moment, with the warnings as its metadata,
// and then each of them.
func (s *service) snapshot(ctx context.Context, request []byte, out *wire.Sender) error {
	return s.serveBackup(ctx, request, func(ctx context.Context, c *server.Conn) error {
		var held *statement.HeldTables
		err := c.Tx.Do(ctx, func(ctx context.Context) (err error) {
			held, err = s.Core.HoldAll(ctx)
			return err
		})
		if err != nil {
			return err
		}
		defer held.Release()
		if c.Principal.ReadOnly {
			if omitted := held.OmitSecrets(); omitted && string(request) != takesWarnings {
				return errSecrets
			}
		}
		list, send := held.List(), s.sendTable
		if string(request) != takesWarnings {
			send = s.sendToOlderClient
		}
		warnings := held.Warnings()
		if held.HasLoadedFiles() {
			warnings = append(warnings, lacksLoadedFiles)
		}
		if err := out.Block(cluster.Encode(list), cluster.Encode(warnings)); err != nil {
			return err
		}
		for _, info := range list {
			if err := send(ctx, held.Take(info.Name), out); err != nil {
				return err
			}
		}
		return nil
	})
}

// serveBackup admits a request of a backup, and calls send with the session of its client.
func (s *service) serveBackup(ctx context.Context, request []byte, send func(context.Context, *server.Conn) error) (err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return c.LogFailure("", err)
	}
	logged := c.Log(server.KindBackup, "")
	defer func() {
		logged(0, err)
		end(err)
	}()
	if err := c.NeedSuperuser(ctx, "BACKUP"); err != nil {
		return err
	}
	ctx, done, err := c.BeginListed(ctx, "BACKUP")
	if err != nil {
		return err
	}
	defer done()
	return statement.Refine(ctx, send(cluster.Once(ctx), c))
}

// sendTable sends a table as it is stored, and releases it.
func (s *service) sendTable(ctx context.Context, t *cluster.Table, out *wire.Sender) error {
	defer t.Release()
	head := storedHeader{View: []byte(t.View()), Chunks: t.Chunks(), Declared: t.Declared(), Schema: t.Schema(), Logged: t.Logged()}
	head.Loaded = loaded.AppendChanges(nil, loaded.Files{}, t.LoadedFiles())
	for _, f := range t.Fields() {
		head.Columns = append(head.Columns, newColumn{[]byte(f.Name), f.Type})
	}
	if err := out.Metadata(cluster.Encode(head)); err != nil {
		return err
	}
	memory, held := exec.MemoryOf(ctx, s.Core.Memory), int64(0)
	defer func() { memory.Shrink(held) }()
	send := func(b []byte) error {
		if need := inFlightCopies * int64(len(b)); need > held {
			if err := memory.Grow(need-held, "a table on its way to a client"); err != nil {
				return err
			}
			held = need
		}
		defer activity.Of(ctx).AwaitClient()()
		return cmp.Or(out.Block(b, nil), ctx.Err())
	}
	if t.View() != "" {
		return nil
	}
	for col := range head.Columns {
		d, err := t.Dict(ctx, col)
		var b []byte
		if err == nil && d != nil {
			b, err = d.AppendBytes(nil)
		}
		if err == nil {
			err = send(b)
		}
		if err != nil {
			return err
		}
	}
	for chunk := range head.Chunks {
		for col := range head.Columns {
			a, err := t.Column(ctx, chunk, col)
			if err != nil {
				return err
			}
			notes := a.Stats.Times
			if a.HasNumbers() && a.Stats.Time == 0 { // older clients cannot read these
				a = a.Texts()
				a.Stats.Times = notes
			}
			b, err := a.AppendBytes(nil)
			if err == nil {
				err = send(b)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// backup runs a statement that writes or reads a backup of the client, except RESTORE.
func (c *Client) backup(ctx context.Context, st syntax.BackupStatement, q query) (*statement.Result, error) {
	r, err := q.session.RunBackup(ctx, st, c.snapshot)
	if errors.Is(err, wire.ErrNoHandler) {
		r, err = q.session.RunBackup(ctx, st, c.separateTables)
	}
	switch st.(type) {
	case *syntax.Backup, *syntax.BackupInto:
		c.reportBackup(ctx, err == nil)
	}
	return r, atPlace(ctx, string(q.Text), st.Location(), err)
}

// reportTimeout is how long a client waits for the node to count its backup.
const reportTimeout = time.Second

// reportBackup tells the node how a BACKUP has ended, since only the client sees the files.
func (c *Client) reportBackup(ctx context.Context, succeeded bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reportTimeout)
	defer cancel()
	_, _ = c.conn.Call(ctx, nameBackupEnd, cluster.Encode(succeeded)) // an older node has no such call
}

// countBackup answers reportBackup.
func (s *service) countBackup(ctx context.Context, request []byte) ([]byte, error) {
	if err := s.conn(ctx).NeedSuperuser(ctx, "BACKUP"); err != nil {
		return nil, err
	}
	var succeeded bool
	if err := cluster.Decode(request, &succeeded); err != nil {
		return nil, err
	}
	if !succeeded {
		s.Stats.FailedBackups.Add(1)
		return nil, nil
	}
	s.Stats.Backups.Add(1)
	s.Stats.LastBackup.Store(time.Now().Unix())
	return nil, nil
}

// atPlace gives an error, which may be nil, the position of a backup's location in a statement.
func atPlace(ctx context.Context, text string, place syntax.Ref, err error) error {
	if err != nil && ctx.Err() == nil && !errors.As(err, new(*syntax.Error)) {
		return syntax.NewError(text, place.Pos, err.Error(), "", err)
	}
	return err
}

// snapshot is a statement.StoredTables that a node sends in one stream.
type snapshot struct {
	client   *Client
	in       *wire.Receiver
	list     []statement.TableInfo
	warnings []string
}

// snapshot is a statement.Source.
func (c *Client) snapshot(ctx context.Context) (statement.StoredTables, error) {
	in, err := c.conn.Stream(ctx, nameSnapshot, []byte(takesWarnings))
	if err != nil {
		return nil, c.refine(ctx, err, "")
	}
	s := &snapshot{client: c, in: in}
	m, err := in.Next()
	if err == nil {
		err = cluster.Decode(m.Block, &s.list)
	}
	if err == nil && len(m.Metadata) > 0 {
		err = cluster.Decode(m.Metadata, &s.warnings)
		s.warnings = slices.DeleteFunc(s.warnings, func(w string) bool { return w == lacksLoadedFiles })
	}
	if err != nil {
		in.Close()
		return nil, c.refine(ctx, unexpectedEnd(err), "")
	}
	return s, nil
}

func (s *snapshot) List() []statement.TableInfo { return s.list }
func (s *snapshot) Warnings() []string          { return s.warnings }
func (s *snapshot) Release()                    { s.in.Close() }

func (s *snapshot) Table(ctx context.Context, _ string) (backup.Table, error) {
	return s.client.receiveTable(ctx, s.in, func() {})
}

// separateTables is the statement.StoredTables of a node of an earlier release, which has a request
// for each table.
type separateTables struct {
	client *Client
	list   []statement.TableInfo
}

// separateTables is a statement.Source.
func (c *Client) separateTables(ctx context.Context) (statement.StoredTables, error) {
	s := &separateTables{client: c}
	return s, c.call(ctx, nameTables, &s.list, 1) // 1 asks for the macros, too
}

func (s *separateTables) List() []statement.TableInfo { return s.list }
func (s *separateTables) Release()                    {}

func (s *separateTables) Warnings() []string {
	return []string{"the node runs an older release, which copies each table from its own snapshot: " +
		"a transaction that ran meanwhile may be in the backup in part"}
}

func (s *separateTables) Table(ctx context.Context, name string) (backup.Table, error) {
	in, err := s.client.conn.Stream(ctx, nameStored, []byte(name))
	if err != nil {
		return nil, s.client.refine(ctx, err, "")
	}
	return s.client.receiveTable(ctx, in, func() { in.Close() })
}

// receiveTable begins to receive the next table of a stream. It calls release when the table is
// released, or after an error.
func (c *Client) receiveTable(ctx context.Context, in *wire.Receiver, release func()) (backup.Table, error) {
	t := &storedTable{in: in, release: release, refine: func(err error) error { return c.refine(ctx, unexpectedEnd(err), "") }}
	if err := t.begin(); err != nil {
		release()
		return nil, t.refine(err)
	}
	return t, nil
}

// storedTable is a backup.Table that a node sends.
type storedTable struct {
	in      *wire.Receiver
	release func()
	refine  func(error) error
	head    storedHeader
	fields  []column.Field
	dicts   []*column.Dict
	loaded  loaded.Files
}

// begin receives the header.
func (t *storedTable) begin() error {
	m, err := t.in.Next()
	if err != nil {
		return err
	}
	if err := cluster.Decode(m.Metadata, &t.head); err != nil {
		return err
	}
	r := &codec.Reader{B: t.head.Loaded}
	t.loaded = loaded.ReadChanges(r, loaded.Files{})
	if err := r.End(); err != nil {
		return fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	t.dicts = make([]*column.Dict, len(t.head.Columns))
	t.fields, err = columnsOf(t.head.Columns)
	return err
}

func (t *storedTable) Declared() []sqltype.Declaration { return t.head.Declared }
func (t *storedTable) Schema() cluster.Schema          { return t.head.Schema }
func (t *storedTable) Logged() bool                    { return t.head.Logged }
func (t *storedTable) LoadedFiles() loaded.Files       { return t.loaded }
func (t *storedTable) View() string                    { return string(t.head.View) }
func (t *storedTable) Fields() []column.Field          { return t.fields }
func (t *storedTable) Chunks() int                     { return t.head.Chunks }

// Dict returns the next dictionary, which is that of col.
func (t *storedTable) Dict(_ context.Context, col int) (*column.Dict, error) {
	m, err := t.in.Next()
	if err != nil {
		return nil, t.refine(err)
	}
	if len(m.Block) > 0 {
		t.dicts[col], err = column.ReadDict(m.Block)
	}
	return t.dicts[col], err
}

// Column returns the next array, which is that of chunk and col.
func (t *storedTable) Column(_ context.Context, _, col int) (*column.Array, error) {
	m, err := t.in.Next()
	if err != nil {
		return nil, t.refine(err)
	}
	a, err := column.ReadArray(m.Block, t.dicts[col])
	if err != nil || a.HasNumbers() || a.Stats.Times == nil || a.Stats.Times.Unit == 0 {
		return a, err
	}
	b := column.NewBuilder(column.String, nil).FindTimes(column.Timestamp) // the node has numbers
	b.AppendArray(a, 0, a.N)
	return b.Finish(), nil
}

func (t *storedTable) Release() error {
	t.release()
	return nil
}
