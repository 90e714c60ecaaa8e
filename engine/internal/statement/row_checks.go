package statement

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/sqltype"
)

// A strict table is checked by queries. Each looks for one row that violates something, among the
// rows that an append has added: the Node calls checkRows before it commits them.

// givenTable is the name by which these queries read Session.given.
var givenTable = names.Macro.Of("the rows")

// violation is a query for the values of a row that violates a rule, and the error for them.
type violation struct {
	dialect  syntax.Dialect
	query    string
	settings Settings
	stored   *syntax.Stored  // the CHECK or index in the query, or nil
	ofKey    bool            // the query reads the parent of a foreign key, which needs no privilege
	whole    bool            // the query must see the older rows, too
	types    []sqltype.Type  // nil, or only the values of the query that do not fit these count
	among    *cluster.RowSet // nil, or the rows that count; the query then ends with their ids
	err      func(row []column.Value) error
}

// checkRows returns an error if a row of t from the chunk firstChunk on violates its declared
// types, a CHECK, a unique index or a foreign key. It binds all of them, even without rows.
func (c *Core) checkRows(ctx context.Context, t *cluster.Table, firstChunk int) error {
	return c.checkRowsBy(ctx, t, t.Schema(), firstChunk)
}

// checkRowsBy is checkRows with the constraints of schema.
func (c *Core) checkRowsBy(ctx context.Context, t *cluster.Table, schema cluster.Schema, firstChunk int) error {
	all := c.valueViolations(ctx, t, schema, nil)
	for _, x := range schema.Indexes {
		if x.Unique {
			all = append(all, indexViolation(t.Name(), x))
		}
	}
	for _, k := range schema.ForeignKeys {
		if !postpone(ctx, t.Name(), k) {
			all = append(all, keyViolation(t.Name(), k))
		}
	}
	return c.findAny(ctx, all, t, plan.NewScan(t).ChunkList()[min(firstChunk, t.Chunks()):])
}

// checkPatch is checkRows for new values of some columns in some chunks. The columns are in no key.
// Only the changed rows must pass the CHECKs: the others did so at another time, in another zone.
func (c *Core) checkPatch(ctx context.Context, t *cluster.Table, chunks, cols []int, changed *cluster.RowSet) error {
	schema := t.Schema()
	if !schema.Strict {
		return nil
	}
	all := c.valueViolations(ctx, t, schema, cols)
	for i, v := range all {
		if v.stored != nil {
			all[i].among = changed
		}
	}
	return c.findAny(ctx, all, t, chunks)
}

// valueViolations returns those of the CHECKs, and of the types of cols, or of all if that is nil.
func (c *Core) valueViolations(ctx context.Context, t *cluster.Table, schema cluster.Schema, cols []int) []violation {
	if catalog.IsMaterialized(&schema) { // the view's types are those of its query
		return nil
	}
	all := typeViolations(c.catalog(c.Node.SnapshotOf(ctx)), t, schema, cols)
	writer := cmp.Or(writerOf(ctx).session, c.local).Settings()
	for _, check := range schema.Checks {
		all = append(all, checkViolation(t.Name(), check, writer))
	}
	return all
}

// findAny returns the first error of find.
func (c *Core) findAny(ctx context.Context, all []violation, t *cluster.Table, chunks []int) error {
	for _, v := range all {
		if err := c.find(ctx, v, t, chunks); err != nil {
			return err
		}
	}
	return nil
}

// find runs the query of v, for which some chunks of t are givenTable, and returns the error for
// its first row.
func (c *Core) find(ctx context.Context, v violation, t *cluster.Table, chunks []int) error {
	session := NewSession(c).asOwner(t.Traits().Owner)
	if v.among != nil {
		t = t.WithRowIDs()
	}
	session.Defaults, session.given, session.unchecked = v.settings, t, v.ofKey
	pl := session.newPlanner(ReadOnly(ctx))
	defer pl.tables.release()
	// The locks of foreign keys keep their tables consistent; see foreign_keys.go.
	pl.tables.peeks = true
	if s := writerOf(ctx).statement; s != nil { // NOW() must be that of the new rows
		pl.calls = maps.Clone(s.planner.calls)
	}
	st, err := sql.ParserOf(v.dialect).ParseStored(v.query)
	var b *sql.Bound
	if err == nil {
		q := st.(*syntax.Select).Query
		q.Stored = v.stored
		b, err = pl.bind(ctx, q, nil)
	}
	if err != nil {
		return inStoredSQL("a constraint of "+t.Name(), err)
	}
	if v.stored != nil {
		Warn(ctx, b.Warnings...)
	}
	n := b.Plan
	if len(chunks) == 0 {
		return nil
	} else if !v.whole && len(chunks) < t.Chunks() {
		n = plan.Transform(n, func(n plan.Node) plan.Node {
			if scan, ok := n.(*plan.Scan); ok && scan.Table == plan.Table(t) {
				return scan.Within(chunks)
			}
			return n
		})
	}
	if v.types != nil {
		n = misfitsOf(n, v.types)
	}
	row, err := c.firstRowAmong(ctx, n, v.among)
	if err != nil || row == nil {
		return err
	}
	err = v.err(shownRow(ctx, t.Name(), row))
	if b.Ambiguities != nil { // A statement that fails has no warnings.
		return fmt.Errorf("%w; %s", err, b.Ambiguities[0])
	}
	return err
}

// fromGiven returns the FROM clause for the rows of a table.
func fromGiven(table string) string {
	return " FROM " + sqltext.QuoteName(givenTable) + " AS " + sqltext.QuoteName(names.Own(table))
}

// typeViolations returns one query for cols, or none if their types hold by themselves.
func typeViolations(now catalog.Catalog, t *cluster.Table, schema cluster.Schema, cols []int) []violation {
	var items []string
	var types []sqltype.Type
	var errs []func(value string) error
	columns := sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}
	for col, c := range schema.Columns {
		name, typ := sqltext.QuoteName(c.Name), columns.Type(col).AsDeclared(c.Declared.Name)
		typ.Kind = typ.MapEnums(func(name string) sqltype.Type {
			e, _ := now.Enum(name)
			return sqltype.EnumOf(name, e.Labels)
		})
		condition, code := plan.Misfit(plan.NewColumn(col, c.Name, typ.Seen()), typ)
		if condition == nil || cols != nil && !slices.Contains(cols, col) {
			continue
		}
		items, types = append(items, name), append(types, typ)
		if typ.Of == column.LongDigits {
			c.Declared.Name = fmt.Sprintf("DECIMAL(%d, %d)", typ.Precision, typ.Scale)
		} else if typ.Depth() > 0 {
			c.Declared.Name = typ.DeclaredText(syntax.Name)
		}
		errs = append(errs, func(value string) error {
			return sqlstate.Errorf(code, "column %s of %s: %.100s does not fit the type %s", c.Name, t.Name(), value, cmp.Or(c.Declared.Name, typ.NameIn(sqltype.AllDialects)))
		})
	}
	if items == nil {
		return nil
	}
	query := "SELECT " + strings.Join(items, ", ") + fromGiven(t.Name())
	return []violation{{query: query, types: types, err: func(row []column.Value) error {
		i := max(slices.IndexFunc(row, func(v column.Value) bool { return v.Valid }), 0)
		return errs[i]((&plan.Const{Value: row[i]}).String())
	}}}
}

// misfitsOf returns the rows of n in which a value does not fit its type. The others are NULL.
func misfitsOf(n plan.Node, types []sqltype.Type) plan.Node {
	values, conditions := plan.ColumnsOf(n), make([]plan.Expr, len(types))
	for i, x := range values {
		conditions[i], _ = plan.Misfit(x, types[i])
		values[i] = plan.OnlyWhere(conditions[i], x)
	}
	rows := &plan.Filter{Input: n, Cond: plan.Or(conditions...)}
	return &plan.Project{Input: rows, Exprs: values, Names: plan.NamesOf(n)}
}

func dialectOf(name string) syntax.Dialect {
	d, _ := syntax.ParseDialect(name)
	return d
}

// checkViolation computes a CHECK with the time zone and the types of the writer.
func checkViolation(table string, c cluster.Check, writer Settings) violation {
	condition, marker := sqltext.CutMarker(c.Condition)
	if marker.Version == sqltext.NoVersion { // its rows were checked in UTC, with lenient casts
		writer = Settings{}
	}
	dialect := dialectOf(c.Dialect)
	strict := writer.Strict && dialect.Rules().StrictCasts // other CHECKs may count on NULL from a cast
	return violation{
		dialect:  dialect,
		query:    "SELECT *" + fromGiven(table) + " WHERE NOT (" + condition + ")",
		settings: Settings{Dialect: writer.Dialect, TimeZone: writer.TimeZone, Strict: strict, Lenient: !strict},
		stored:   &syntax.Stored{Version: marker.Version, Name: "the constraint " + c.Name + " of " + table},
		err: func(row []column.Value) error {
			return sqlstate.Errorf(sqlstate.CheckViolation, "%w: %s CHECK (%s) of %s does not hold for the row %s",
				cluster.ErrConstraint, c.Name, condition, table, keyText(row[:min(len(row), 20)]))
		},
	}
}

// indexViolation computes a unique index in the time zone in which it was made. In that of each
// writer, the stored rows could have duplicates.
func indexViolation(table string, x cluster.Index) violation {
	conditions, positions := []string{"(" + cmp.Or(x.Where, "TRUE") + ")"}, []string(nil)
	for i, key := range x.Keys {
		conditions, positions = append(conditions, "("+key+") IS NOT NULL"), append(positions, strconv.Itoa(i+1))
	}
	_, marker := sqltext.CutMarker(x.Keys[0])
	return violation{
		dialect: dialectOf(x.Dialect),
		query: "SELECT " + strings.Join(x.Keys, ", ") + fromGiven(table) +
			" WHERE " + strings.Join(conditions, " AND ") +
			" GROUP BY " + strings.Join(positions, ", ") + " HAVING COUNT(*) > 1",
		// The dialect duckdb names zones as the marker does.
		settings: Settings{Dialect: syntax.DuckDB, TimeZone: marker.Zone, Lenient: true},
		stored:   &syntax.Stored{Version: marker.Version, Name: "the index " + x.Name + " of " + table},
		whole:    true,
		err: func(row []column.Value) error {
			return fmt.Errorf("%w: the unique index %s of %s would have %s twice",
				cluster.ErrConstraint, x.Name, table, keyText(row))
		},
	}
}
