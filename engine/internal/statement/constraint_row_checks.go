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
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A strict table is checked by queries. Each looks for one row that violates something, among the
// rows that an append has added: the Node calls checkRows before it commits them. A few rows
// need none for their types and CHECKs: see constraint_row_screens.go.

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
	var chunks []int
	for chunk := firstChunk; chunk < t.Chunks(); chunk++ {
		chunks = append(chunks, chunk)
	}
	if err := c.checkValues(ctx, t, &schema, chunks, nil, nil); err != nil {
		return err
	}
	var all []violation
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
	for _, v := range all {
		if err := c.find(ctx, v, t, chunks); err != nil {
			return err
		}
	}
	return nil
}

// checkPatch is checkRows for new values of some columns in some chunks. The columns are in no key.
// Only the changed rows must pass the CHECKs: the others did so at another time, in another zone.
func (c *Core) checkPatch(ctx context.Context, t *cluster.Table, chunks, cols []int, changed *cluster.RowSet) error {
	schema := t.Schema()
	if !schema.Strict {
		return nil
	}
	return c.checkValues(ctx, t, &schema, chunks, cols, changed)
}

// checkValues checks some chunks of t by the types of cols, and the rows among them by the CHECKs.
// nil stands for all columns, and for all rows.
func (c *Core) checkValues(
	ctx context.Context, t *cluster.Table, schema *cluster.Schema, chunks, cols []int, among *cluster.RowSet,
) error {
	if catalog.IsMaterialized(schema) { // the view's types are those of its query
		return nil
	}
	if err := c.checkTypes(ctx, t, schema, chunks, cols); err != nil {
		return err
	}
	few := fewRows(ctx, t, schema, chunks)
	for _, check := range schema.Checks {
		if few != nil && c.screenCheck(ctx, few, check) {
			continue
		}
		v := checkViolation(t.Name(), "*", check, c.writerSettings(ctx))
		v.among = among
		if err := c.find(ctx, v, t, chunks); err != nil {
			return err
		}
	}
	return nil
}

// find runs the query of v, for which some chunks of t are givenTable, and returns the error for
// its first row.
func (c *Core) find(ctx context.Context, v violation, t *cluster.Table, chunks []int) error {
	owner := t.Traits().Owner
	if v.among != nil {
		t = t.WithRowIDs()
	}
	pl := c.checkPlanner(ctx, v, t, owner)
	defer pl.tables.release()
	b, err := v.bind(ctx, pl)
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
	row, err := c.firstRowAmong(ctx, n, v.among)
	if err != nil {
		return v.shownError(ctx, err, t.Name(), pl.asked)
	} else if row == nil {
		return nil
	}
	err = v.err(shownRow(ctx, t.Name(), row))
	if b.Ambiguities != nil { // A statement that fails has no warnings.
		return fmt.Errorf("%w; %s", err, b.Ambiguities[0])
	}
	return err
}

// checkPlanner returns the planner for the query of v. The caller must release its tables.
func (c *Core) checkPlanner(ctx context.Context, v violation, given plan.Table, owner access.RoleID) *planner {
	session := NewSession(c).asOwner(owner)
	session.Defaults, session.given, session.unchecked = v.settings, given, v.ofKey
	pl := session.newPlanner(ReadOnly(ctx))
	// The locks of foreign keys keep their tables consistent; see constraint_foreign_keys.go.
	pl.tables.peeks = true
	if tx := pl.tables.tx; tx != nil && v.ofKey { // its snapshot may be older than the lock
		pl.tables.taken = new(tx.Preview(true))
	}
	if s := writerOf(ctx).statement; s != nil { // NOW() must be that of the new rows
		pl.calls = maps.Clone(s.planner.calls)
	}
	return pl
}

func (v violation) bind(ctx context.Context, pl *planner) (*sql.Bound, error) {
	st, err := sql.ParserOf(v.dialect).ParseStored(v.query)
	if err != nil {
		return nil, err
	}
	q := st.(*syntax.Select).Query
	q.Stored = v.stored
	return pl.bind(ctx, q, nil)
}

// fromGiven returns the FROM clause for the rows of a table.
func fromGiven(table string) string {
	return " FROM " + sqltext.QuoteName(givenTable) + " AS " + sqltext.QuoteName(names.Own(table))
}

// checkedTypes returns the types of the columns of schema, with their domains and present labels.
func (c *Core) checkedTypes(ctx context.Context, columns sqltype.Schema, schema *cluster.Schema) []sqltype.Type {
	types := make([]sqltype.Type, len(schema.Columns))
	for col := range types {
		types[col] = columns.Type(col).AsDeclared(schema.Columns[col].Declared.Name)
		types[col].Kind = types[col].MapEnums(func(name string) sqltype.Type {
			e, _ := c.catalog(c.Node.SnapshotOf(ctx)).Enum(name)
			return sqltype.EnumOf(name, e.Labels)
		})
	}
	return types
}

// checkTypes is the part of checkValues for the types.
func (c *Core) checkTypes(ctx context.Context, t *cluster.Table, schema *cluster.Schema, chunks, cols []int) error {
	kinds, few := t.Kinds(), fewRows(ctx, t, schema, chunks)
	types := c.checkedTypes(ctx, sqltype.Schema{Columns: t.Fields(), Kinds: kinds}, schema)
	var open []int
	for col, typ := range types {
		kinds.Set(col, typ.Kind)
		isOpen := func(chunk int) bool { return !fitsByStats(t.ChunkStats(chunk, col), typ) }
		isExempt := cols != nil && !slices.Contains(cols, col) || writerOf(ctx).hasChecked(t.Name(), col)
		if isExempt || !slices.ContainsFunc(chunks, isOpen) {
			continue
		}
		if few == nil || !c.screenType(ctx, few, col, typ) {
			open = append(open, col)
		}
	}
	if open == nil {
		return nil
	}
	scan := plan.RowsOf(t, kinds).(*plan.Scan).Within(chunks)
	values, misfits := plan.ColumnsOf(scan), &plan.Project{} // the values that fit become NULL
	var conditions []plan.Expr
	var errs []func(column.Value) error
	for _, col := range open {
		condition, code := plan.Misfit(values[col], types[col])
		if condition == nil {
			continue
		}
		conditions = append(conditions, condition)
		misfits.Exprs = append(misfits.Exprs, plan.OnlyWhere(condition, values[col]))
		misfits.Names = append(misfits.Names, schema.Columns[col].Name)
		errs = append(errs, func(v column.Value) error {
			return misfitError(code, t.Name(), schema.Columns[col], types[col], v)
		})
	}
	if conditions == nil {
		return nil
	}
	misfits.Input = &plan.Filter{Input: scan, Cond: plan.Or(conditions...)}
	row, err := c.firstRow(ctx, misfits)
	if err != nil || row == nil {
		return err
	}
	i := max(slices.IndexFunc(row, func(v column.Value) bool { return v.Valid }), 0)
	return errs[i](shownRow(ctx, t.Name(), row)[i])
}

func misfitError(code, table string, c cluster.Column, typ sqltype.Type, v column.Value) error {
	name := cmp.Or(c.Declared.Name, typ.NameIn(sqltype.AllDialects))
	if typ.Of == column.LongDigits {
		name = fmt.Sprintf("DECIMAL(%d, %d)", typ.Precision, typ.Scale)
	} else if typ.Depth() > 0 {
		name = typ.DeclaredText(syntax.Name)
	}
	if typ.Of.IsTime() && times.OrdersOf(v.Str).Unclear() {
		name += ", because nothing shows the order of day and month; " + plan.OrderHint
	}
	value := (&plan.Const{Value: v}).String()
	return sqlstate.Errorf(code, "column %s of %s: %.100s does not fit the type %s", c.Name, table, value, name)
}

func dialectOf(name string) syntax.Dialect {
	d, _ := syntax.ParseDialect(name)
	return d
}

// checkViolation computes a CHECK with the time zone and the types of the writer. items is the
// select list of the query.
func checkViolation(table, items string, c cluster.Check, writer Settings) violation {
	condition, marker := sqltext.CutMarker(c.Condition)
	if marker.Version == sqltext.NoVersion { // its rows were checked in UTC, with lenient casts
		writer = Settings{}
	}
	dialect := dialectOf(c.Dialect)
	strict := writer.Strict && dialect.Rules().StrictCasts // other CHECKs may count on NULL from a cast
	return violation{
		dialect:  dialect,
		query:    "SELECT " + items + fromGiven(table) + " WHERE NOT (" + condition + ")",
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
