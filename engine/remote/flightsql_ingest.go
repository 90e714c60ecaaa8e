package remote

import (
	"context"
	"errors"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/flight"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// DoPutCommandStatementIngest makes a table of the rows of a client, or appends them to the columns
// with their names.
func (f *flightSQL) DoPutCommandStatementIngest(ctx context.Context, in flightsql.StatementIngest, r flight.MessageReader) (n int64, err error) {
	if in.GetTemporary() || !slices.Contains([]string{"", "main", "public"}, in.GetSchema()) {
		return 0, errors.New("there are no temporary tables, and no schemas")
	}
	err = f.receive(withHeader(ctx, resumeHeader, in.GetTransactionId()), loadBytes, "the rows of a client", func(ctx context.Context, c *server.Conn) error {
		rows, err := format.NewArrowStream(r)
		if err != nil {
			return err
		}
		o := in.GetTableDefinitionOptions()
		st := &statement.Ingest{
			Create:  o.GetIfNotExist() == flightsql.TableDefinitionOptionsTableNotExistOptionCreate,
			Append:  o.GetIfExists() == flightsql.TableDefinitionOptionsTableExistsOptionAppend,
			Replace: o.GetIfExists() == flightsql.TableDefinitionOptionsTableExistsOptionReplace,
			Open: func(ctx context.Context, _ sqltype.Schema) (func() (*vector.Batch, error), error) {
				rows.Losses = loss.From(ctx)
				return func() (*vector.Batch, error) {
					defer activity.Of(ctx).AwaitClient()()
					return rows.Next()
				}, nil
			},
		}
		types := map[int]sqltype.Type{}
		for i, col := range rows.Columns {
			types[i] = rows.Type(i)
			if types[i].IsUnknown() {
				st.New.Add(col.Name, sqltype.Type{Storage: col.Type})
			} else {
				st.New.Add(col.Name, types[i])
			}
		}
		text := statement.CopyFromText(in.GetTable(), rows.Columns)
		if st.CopyStream, err = c.Settings().Dialect.ParseCopy(text, nil); err == nil {
			st.Types = types
			n, err = change(ctx, c, st, text, nil)
		}
		return err
	})
	return n, err
}

// change runs an admitted statement without rows, and returns the number that it has changed.
func change(ctx context.Context, c *server.Conn, st syntax.Statement, text string, args []syntax.Arg) (int64, error) {
	r, err := c.Run(ctx, st, text, args)
	if err != nil {
		return 0, err
	}
	sendWarnings(ctx, r.Warnings)
	return r.Affected, r.Close()
}

// DoPutPreparedStatementUpdate runs a prepared statement without rows, once for each row of values.
func (f *flightSQL) DoPutPreparedStatementUpdate(ctx context.Context, u flightsql.PreparedStatementUpdate, r flight.MessageReader) (n int64, err error) {
	p, err := f.statement(ctx, u.GetPreparedStatementHandle())
	if err != nil {
		return 0, err
	}
	ctx, several := withHeader(ctx, resumeHeader, p.Transaction), false
	if len(p.Names) > 0 {
		err = f.readParams(ctx, &p, r, func(ctx context.Context, c *server.Conn, rest *paramRows) error {
			several = true
			first, release, err := c.Parse(ctx, p.Text, p.Args)
			defer release()
			if err == nil {
				n, err = change(ctx, c, &statement.Repeated{First: first, Next: rest.next}, p.Text, p.Args)
			}
			return err
		})
	}
	if err != nil || several {
		return n, err
	}
	return f.update(ctx, p.Text, p.Args)
}
