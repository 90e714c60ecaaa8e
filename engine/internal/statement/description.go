package statement

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/collate"
)

// Description is what is known of a statement before it has the values of its parameters. It may be
// shared, so nobody may change it.
type Description struct {
	Params         []collate.Type
	collate.Schema          // no columns if the statement returns no rows
	Origins        []Origin // by column
}

// Origin is the column of a table that a column of a result shows, or zero.
type Origin struct {
	Table  uint32 // its OID
	Column int16  // from 1
}

// Arg returns v, which is NULL or a value of its type, as the value of parameter i. A run with such
// values has the described columns.
func (d *Description) Arg(i int, v column.Value) sql.Arg {
	if !v.Valid {
		v = column.Null(d.Params[i].Storage)
	}
	return sql.Arg{Value: v, Kind: d.Params[i].Kind, Typed: true}
}

// Prepare parses a statement for Describe, without values. To run it, call Parse with them.
func (s *Session) Prepare(ctx context.Context, text string) (st sql.Statement, release func(), err error) {
	st, err = s.Settings().Dialect.Parse(text)
	return st, func() {}, err
}

// Describe returns the types of the parameters and columns of a statement from Prepare. declared
// has the types that the client has given, and collate.Unknown for the others; it may be short.
func (s *Session) Describe(ctx context.Context, st sql.Statement, text string, declared []collate.Type) (*Description, error) {
	names, _ := sql.Params(text)
	d, args := &Description{}, []sql.Arg(nil)
	for i := range max(len(names), len(declared)) {
		t := collate.Type{Storage: column.String}
		if i < len(declared) && declared[i] != collate.Unknown {
			t = declared[i]
		}
		d.Params = append(d.Params, t)
		args = append(args, d.Arg(i, column.Value{}))
	}
	r, err := s.Fields(ctx, text, args)
	if err != nil {
		return nil, err
	}
	d.Schema, d.Origins = r.Schema, make([]Origin, len(r.Columns))
	return d, nil
}
