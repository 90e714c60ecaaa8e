package pgwire

import (
	"cmp"
	"context"
	"strconv"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Limits of a connection.
const (
	maxStatements = 10_000
	maxPortals    = 1000
	entryBytes    = 256 // the charge for a statement, a portal, a parameter or a column
)

// prepared is a statement that Parse has described. Those of simple queries have only their place.
type prepared struct {
	place
	*statement.Description
	oids    []uint32 // the types of the parameters
	appends bool     // the statement is an INSERT of VALUES with parameters, and returns no rows
	cursor  string   // the one from which it fetches
	bytes   int64    // reserved for it
}

// errChanged has the words of PostgreSQL, because drivers look for them.
var errChanged = errorf(sqlstate.FeatureNotSupported,
	"cached plan must not change result type: a table has changed since the statement was prepared")

func (c *conn) parse(m *pgproto3.Parse) error {
	if err := c.settleBefore(m.Query); err != nil {
		return err
	} else if m.Name == "" {
		c.deallocate("")
	} else if c.statements[m.Name] != nil {
		return errorf(sqlstate.DuplicatePreparedStatement, "prepared statement %q exists already", m.Name)
	} else if len(c.statements) >= maxStatements {
		return errorf(sqlstate.ProgramLimitExceeded,
			"a connection can have 10,000 prepared statements: close or DEALLOCATE some")
	} else if err := c.settle(false); err != nil { // the client then takes this message as skipped
		return err
	}
	replaceTypeInfo(m)
	p := &prepared{place: place{script: m.Query}, Description: new(statement.Description), oids: m.ParameterOIDs}
	parts, release, err := c.split(m.Query)
	if err != nil {
		return err
	}
	release()
	if len(parts) > 1 {
		return errorf(sqlstate.SyntaxError, "a prepared statement cannot have several statements: run them one by one")
	} else if len(parts) == 1 {
		p.Part = parts[0]
		c.at = p.place
		if err := c.admit(len(p.Text), func(ctx context.Context) error { return c.prepare(ctx, p, p.Text) }); err != nil {
			return err
		}
	}
	p.bytes = int64(len(m.Name) + len(m.Query) + entryBytes*(1+len(p.oids)+len(p.Columns)))
	if err := c.Memory.Grow(p.bytes, "a prepared statement"); err != nil {
		return err
	}
	c.statements[m.Name] = p
	c.send(&pgproto3.ParseComplete{})
	return nil
}

// prepare finds the types of the parameters and columns of p, which are those of text.
func (c *conn) prepare(ctx context.Context, p *prepared, text string) error {
	if is, err := c.copy(ctx, text, nil, nil); is || err != nil {
		return err
	}
	st, release, err := c.Prepare(ctx, text)
	defer release()
	if err != nil {
		return c.LogFailure(text, err)
	}
	if cursor, ok := st.(*syntax.Cursor); ok && cursor.Op == syntax.Declare {
		if err = c.prepare(ctx, p, cursor.Query); err == nil {
			p.Description = &statement.Description{Params: p.Params}
		}
		return err
	} else if ok && cursor.Op == syntax.Fetch {
		p.cursor = cursor.Name
	}
	declared := make([]sqltype.Type, len(p.oids))
	for i, oid := range p.oids {
		declared[i], _ = pgtype.Engine(pgtype.OID(oid))
		if oid == 0 || pgtype.OID(oid) == pgtype.Unknown {
			p.oids[i], declared[i] = 0, sqltype.Unknown
		}
	}
	if p.Description, err = c.Describe(ctx, st, text, declared); err != nil {
		return c.LogFailure(text, err)
	}
	change, _ := st.(*syntax.Change)
	p.appends = change != nil && change.OnlyValues() && len(p.Params) > 0
	p.oids = append(p.oids, make([]uint32, len(p.Params)-len(p.oids))...)
	for i, t := range p.Params {
		oid, _ := pgtype.Of(t)
		p.oids[i] = cmp.Or(p.oids[i], uint32(oid))
	}
	return nil
}

func (c *conn) prepared(name string) (*prepared, error) {
	if p := c.statements[name]; p != nil {
		return p, nil
	}
	return nil, errorf(sqlstate.InvalidStatementName, "prepared statement %q does not exist", name)
}

func (c *conn) deallocate(name string) {
	if p := c.statements[name]; p != nil {
		c.Memory.Shrink(p.bytes)
		delete(c.statements, name)
	}
}

func (c *conn) deallocateAll() {
	for name := range c.statements {
		c.deallocate(name)
	}
}

func (c *conn) bind(m *pgproto3.Bind) error {
	st, err := c.prepared(m.PreparedStatement)
	if err == nil {
		err = c.settleBefore(st.script)
	}
	if err != nil {
		return err
	} else if len(m.Parameters) != len(st.oids) {
		return errorf(sqlstate.ProtocolViolation,
			"the statement has %d parameters, but Bind has %d values", len(st.oids), len(m.Parameters))
	}
	binary, err := formats(m.ParameterFormatCodes, len(st.oids))
	if err != nil {
		return err
	}
	p, losses := &portal{prepared: st, formats: m.ResultFormatCodes}, new(loss.Tally)
	zone := c.Settings().Zone()
	for i := range st.Params {
		v, err := decodeParameter(pgtype.OID(st.oids[i]), binary[i], m.Parameters[i], "$"+strconv.Itoa(i+1), zone, losses)
		if err != nil {
			return errorf("", "parameter $%d: %w", i+1, err)
		}
		if pgtype.OID(st.oids[i]) == pgtype.Numeric {
			v = pgtype.WithDisplayScale(v, binary[i], m.Parameters[i])
		}
		p.args = append(p.args, st.Arg(i, v))
	}
	if err := c.addPortal(m.DestinationPortal, p); err != nil {
		return err
	}
	c.warn(losses.Warnings())
	c.send(&pgproto3.BindComplete{})
	return nil
}

// formats returns which of n values are binary. There may be no code, or one for all.
func formats(codes []int16, n int) ([]bool, error) {
	if len(codes) > 1 && len(codes) != n && n > 0 {
		return nil, errorf(sqlstate.ProtocolViolation, "Bind has %d formats for %d values", len(codes), n)
	}
	binary := make([]bool, n)
	for i := 0; i < n && len(codes) > 0; i++ {
		code := codes[i%len(codes)]
		binary[i] = code == 1
		if code != 0 && code != 1 {
			return nil, errorf(sqlstate.InvalidParameterValue, "there is no format %d", code)
		}
	}
	return binary, nil
}

func (c *conn) describe(m *pgproto3.Describe) (err error) {
	p := new(portal)
	if m.ObjectType != 'S' {
		p, err = c.portal(m.Name)
	} else if p.prepared, err = c.prepared(m.Name); err == nil {
		c.send(&pgproto3.ParameterDescription{ParameterOIDs: p.oids})
	}
	if err != nil {
		return err
	}
	d := p.Description
	if cursor := c.portals[p.cursor]; cursor != nil && p.cursor != "" {
		d = cursor.Description
	}
	if d == nil || len(d.Columns) == 0 {
		c.send(&pgproto3.NoData{})
		return nil
	}
	return c.sendColumns(d, p.formats)
}

// sendColumns sends a RowDescription.
func (c *conn) sendColumns(d *statement.Description, codes []int16) error {
	binary, err := formats(codes, len(d.Columns))
	if err != nil {
		return err
	}
	fields := make([]pgproto3.FieldDescription, len(d.Columns))
	for i, column := range d.Columns {
		oid, modifier, _ := pgtype.Declared(d.Type(i))
		t, _ := pgtype.ByOID(oid)
		f := &fields[i]
		f.Name, f.DataTypeOID, f.DataTypeSize, f.TypeModifier = []byte(clean(column.Name)), uint32(oid), t.Len, modifier
		if i < len(d.Origins) {
			f.TableOID, f.TableAttributeNumber = d.Origins[i].Table, uint16(d.Origins[i].Column)
		}
		if binary[i] {
			f.Format = 1
		}
	}
	c.send(&pgproto3.RowDescription{Fields: fields})
	return nil
}

// sameColumns reports whether a client sees the same names and types in two schemas.
func sameColumns(a, b sqltype.Schema) bool {
	same := len(a.Columns) == len(b.Columns)
	for i := 0; same && i < len(a.Columns); i++ {
		x, _ := pgtype.Of(a.Type(i))
		y, _ := pgtype.Of(b.Type(i))
		same = x == y && a.Columns[i].Name == b.Columns[i].Name
	}
	return same
}
