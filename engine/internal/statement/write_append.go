package statement

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Destination takes the rows of an engine.Appender: a Session, or a client of one. Its methods use
// the Transaction that is attached to their context.
type Destination interface {
	// AppendTarget describes a table. A transaction does not come to depend on its rows.
	AppendTarget(ctx context.Context, table string) (AppendTarget, error)
	// Append adds rows to some columns of a table, in one statement.
	Append(ctx context.Context, into AppendColumns, next NextRows) (*Result, error)
	// TempSpace returns the space for rows that wait.
	TempSpace() *tempfile.Space
}

// AppendColumns are the columns that an appender fills.
type AppendColumns struct {
	Table     string // the name as the user has written it
	Absolute  string // see AppendTarget
	Columns   []column.Field
	Cast      []int                   // the indexes of the columns that the statement converts
	Yields    bool                    // see Ingest
	Conformed map[string]sqltype.Type // see Ingest; a node does not take a client's word for it
	// Losses has those of the appender. A statement of this process takes them after the last row.
	Losses *loss.Tally `json:"-"`
}

// NextRows returns rows in the storage types of their columns, or io.EOF. They are valid until the
// next call. ctx is that of the statement.
type NextRows func(ctx context.Context) (*vector.Batch, error)

// AppendTarget is a table as an appender needs to know it.
type AppendTarget struct {
	sqltype.Schema        // the columns as they are stored
	Absolute       string // the table's name in any search path
	Generated      int    // the column that is GENERATED ALWAYS, or -1
	Locks          bool   // the table enforces constraints, or other writers wait for an append
	Zone           string // the time zone of the session
	// Casts says that AppendColumns.Cast may have any column, and not only texts for a TIMESTAMPTZ.
	Casts bool
}

// TempSpace implements Destination.
func (s *Session) TempSpace() *tempfile.Space { return s.core.temp }

// AppendTarget implements Destination.
func (s *Session) AppendTarget(ctx context.Context, table string) (target AppendTarget, err error) {
	ctx, s = s.Detach(ctx)
	ctx, end, err := s.core.Begin(ctx)
	if err != nil {
		return target, err
	}
	defer end()
	s.core.Node.CheckStale(ctx)
	err = s.Tx.Do(ctx, func(ctx context.Context) error {
		if err := s.checkWrite(ctx, "an append"); err != nil {
			return err
		}
		st := &statement{core: s.core, ctx: ctx, session: s, planner: s.newPlanner(ctx)}
		defer st.planner.tables.release()
		if target, err = st.appendTarget(table); err != nil {
			return st.noTable(syntax.Ref{Name: table, Pos: -1}, err)
		}
		return nil
	})
	return target, err
}

func (s *statement) appendTarget(table string) (AppendTarget, error) {
	name, err := s.nameOf(table)
	if err == nil {
		err = s.allow(access.Insert, name)
	}
	if err != nil {
		return AppendTarget{}, err
	}
	t, err := s.peek(name)
	if err != nil {
		return AppendTarget{}, err
	}
	defer t.Release()
	if t.View() != "" {
		return AppendTarget{}, errViewChanged(name)
	}
	schema := t.Schema()
	if err := catalog.CheckWritable(name, &schema); err != nil {
		return AppendTarget{}, err
	}
	isGenerated := func(c cluster.Column) bool { return c.Identity == cluster.IdentityAlways }
	settings := s.session.Settings()
	return AppendTarget{
		Schema:    sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()},
		Absolute:  names.Absolute(name),
		Generated: slices.IndexFunc(schema.Columns, isGenerated),
		Locks:     schema.Enforced || t.AppendsNeedTx(),
		Zone:      settings.Zone(),
		Casts:     settings.Dialect.Rules().StrictCasts,
	}, nil
}

// Append implements Destination.
func (s *Session) Append(ctx context.Context, into AppendColumns, next NextRows) (*Result, error) {
	ctx, s = s.Detach(ctx)
	st, text, err := s.ParseAppend(into, next)
	if err != nil {
		return nil, err
	}
	return s.Run(ctx, st, text, nil)
}

// ParseAppend returns the statement that Append runs, and its text.
func (s *Session) ParseAppend(into AppendColumns, next NextRows) (*Ingest, string, error) {
	text := CopyFromText(into.Table, into.Columns)
	parsed, err := s.Settings().Dialect.ParseCopy(text, nil)
	if err != nil {
		return nil, "", err
	}
	parsed.Into.Verb, parsed.Types = "appended", map[int]sqltype.Type{}
	for i, f := range into.Columns {
		if slices.Contains(into.Cast, i) {
			parsed.Types[i] = sqltype.Type{Storage: f.Type}
		}
	}
	parsed.Into.Table.Pos = -1 // the user has not written the text
	open := func(ctx context.Context, now sqltype.Schema) (func() (*vector.Batch, error), error) {
		for i, f := range now.Columns {
			if _, isCast := parsed.Types[i]; !isCast && f != into.Columns[i] {
				return nil, fmt.Errorf("the columns of %s have changed since the appender was made", into.Table)
			}
		}
		return func() (*vector.Batch, error) {
			b, err := next(ctx)
			if err == io.EOF {
				Warn(ctx, into.Losses.Warnings()...)
			}
			return b, err
		}, nil
	}
	return &Ingest{
		CopyStream: parsed, Append: true, Open: open,
		Absolute: into.Absolute, Yields: into.Yields, Conformed: into.Conformed,
	}, text, nil
}

// CopyFromText returns the text of an Ingest into some columns of a table.
func CopyFromText(table string, columns []column.Field) string {
	quoted := make([]string, len(columns))
	for i, c := range columns {
		quoted[i] = sqltext.QuoteName(c.Name)
	}
	return "COPY " + sqltext.QuoteName(table) + " (" + strings.Join(quoted, ", ") + ") FROM STDIN"
}
