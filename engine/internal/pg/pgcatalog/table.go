package pgcatalog

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Table is one use of a virtual table in a statement. It is a plan.Table.
type Table struct {
	*layout
	c        *Catalog
	schema   sqltype.Schema
	defaults []column.Value
	Reader   access.Reader
	// BesideLists makes information_schema name schemas as the short lists do, so that they join.
	BesideLists bool

	only     []*relation // nil, or the only tables whose rows are listed; see Narrow
	admitted []*layout   // see admit
	once     sync.Once
	all      []row
}

func layoutOf(schema, name string) *layout {
	name = strings.ToLower(name)
	if strings.EqualFold(schema+".", information) {
		name = information + name
	} else if schema != "" && !strings.EqualFold(schema, "pg_catalog") || !strings.HasPrefix(name, "pg_") {
		return nil
	}
	if i := slices.IndexFunc(layouts, func(l layout) bool { return l.name == name }); i >= 0 {
		return &layouts[i]
	}
	return nil
}

// Has reports whether there is a virtual table with a name. The schema "" is pg_catalog.
func Has(schema, name string) bool { return layoutOf(schema, name) != nil }

// SystemColumns is the number of the last columns of a Table that * leaves out: xmin and tableoid.
const SystemColumns = 2

// Table returns a virtual table that Has reports.
func (c *Catalog) Table(schema, name string) *Table {
	t := &Table{layout: layoutOf(schema, name), c: c}
	for word := range strings.FieldsSeq(t.columns + " xmin#1 tableoid#" + strconv.FormatInt(t.oid, 10)) {
		at, kind, v := strings.IndexAny(word+" ", "=#~?%@+$[{ "), sqltype.Kind{}, column.Null(column.String)
		switch sign, text := (word + " ")[at], word[min(at+1, len(word)):]; sign {
		case '=':
			v = column.StringValue(text)
		case '#':
			n, _ := strconv.ParseInt(text, 10, 64) // "" is 0
			v = column.IntValue(n)
		case '~':
			v = column.Null(column.Int)
		case '?':
			v = column.BoolValue(text == "t")
		case '%':
			v = column.FloatValue(0)
		case '@':
			kind = sqltype.Timestamp
		case '+':
			kind, v = sqltype.Interval, column.StringValue("00:00:00")
		case '$':
			kind = sqltype.Blob.Type().Kind
		case '[', '{':
			kind = sqltype.ListOf(sqltype.Type{Storage: choose(sign == '[', column.String, column.Int)}).Kind
		}
		t.schema.Add(word[:at], sqltype.Type{Storage: v.Type, Kind: kind})
		t.defaults = append(t.defaults, v)
	}
	return t
}

func (t *Table) Name() string            { return t.name }
func (t *Table) Fields() []column.Field  { return t.schema.Columns }
func (t *Table) Kinds() sqltype.Kinds    { return t.schema.Kinds }
func (t *Table) Traits() contract.Traits { return contract.Traits{} }
func (t *Table) Chunks() int             { return int(t.Rows()+column.ChunkRows-1) / column.ChunkRows }

func (t *Table) Rows() int64 {
	t.once.Do(func() {
		t.all = t.visibleRows()
		for _, l := range t.admitted {
			t.all = append(t.all, record{"oid": l.oid, "relname": l.name, "relnamespace": catalogOID, "relkind": "r"})
		}
	})
	return int64(len(t.all))
}

func (t *Table) ChunkRows(chunk int) int {
	return min(int(t.Rows())-chunk*column.ChunkRows, column.ChunkRows)
}

// ChunkStats knows nothing.
func (t *Table) ChunkStats(int, int) column.Stats { return column.Stats{} }

// Column computes a column.
func (t *Table) Column(_ context.Context, chunk, col int) (*column.Array, error) {
	if err := t.checkReadable(); err != nil {
		return nil, err
	}
	f, n := t.Fields()[col], t.ChunkRows(chunk)
	b, all := column.NewBuilder(f.Type, nil), t.c.common(f.Name)
	isSchema := strings.HasSuffix(f.Name, "_schema") || f.Name == "schema_name"
	renames := t.BesideLists && isSchema && strings.HasPrefix(t.name, information)
	for _, r := range t.all[chunk*column.ChunkRows:][:n] {
		x := r.get(f.Name)
		if x == nil {
			x = all
		}
		v := valueOf(x, t.defaults[col])
		if renames && v.Valid {
			v.Str = listedName(v.Str)
		}
		b.Append(v)
	}
	return b.Finish(), t.c.ctx.Err()
}

// valueOf returns the value of a row or function, or otherwise if x is nil.
func valueOf(x any, otherwise column.Value) column.Value {
	switch list := x.(type) {
	case nil:
		return otherwise
	case []int, []string:
		text, _ := json.Marshal(list) // such lists cannot fail
		x = string(text)
	}
	v, _ := column.ValueOf(x)                                    // x is a bool, a number or a string
	if otherwise.Type == column.String && v.Type == column.Int { // information_schema has numbers as text
		return column.StringValue(v.String())
	}
	return v
}

// Declaration returns the type that a column has in PostgreSQL, where clients depend on it.
func (t *Table) Declaration(col int) sqltype.Declaration {
	field := t.schema.Columns[col]
	endsIn := func(suffixes ...string) bool {
		return slices.ContainsFunc(suffixes, func(s string) bool { return strings.HasSuffix(field.Name, s) })
	}
	switch {
	case field.Type == column.String && endsIn("name", "enumlabel") && !endsIn("application_name", "hostname"):
		return sqltype.Declaration{Name: "name"}
	case field.Type != column.Int, field.Name == "n_live_tup":
	case endsIn("id", "namespace", "owner", "type", "typarray", "typelem", "collation", "class", "node") && field.Name != "pid" && !endsIn("_pid", "subid"):
		return sqltype.Declaration{Name: "oid"}
	case t.rows != sequenceRows || strings.HasPrefix(field.Name, "numeric_"): // the limits of sequences are bigints
		return sqltype.Declaration{Name: "integer"}
	}
	return sqltype.Declaration{}
}
