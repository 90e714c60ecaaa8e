package statement

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// alter runs ALTER TABLE, one part after the other.
func (s *statement) alter(st *syntax.AlterTable) (*Result, error) {
	if err := s.checkAltered(st.Table, st.Materialized); err != nil {
		return nil, err
	}
	r, err := s.change(st.Table, st.ForgetFiles == "", func(tx *cluster.Tx, name string) (*Result, error) {
		if st.ForgetFiles != "" {
			return s.forgetFiles(tx, name, st)
		}
		d, r := &definition{s: s, table: name}, done("%s is unchanged", name)
		all, err := d.expandTypes(st.Parts)
		if err != nil {
			return nil, err
		}
		for i, parts := 0, all; len(parts) > 0; parts = parts[i:] {
			for i = 1; i < len(parts) && goTogether(parts[0], parts[i]); {
				i++
			}
			changed, err := d.step(tx, parts[:i], all)
			if err != nil {
				return nil, s.at(st.Table, err)
			}
			if changed {
				r = done("%s altered", name)
			}
		}
		if err := s.core.need(s.ctx, d.needs...); err != nil {
			return nil, s.at(st.Table, err)
		}
		d.warn("ALTER TABLE " + syntax.Name(name) + " SET (constraints = true)")
		return r, nil
	})
	if st.IfExists && errors.Is(err, cluster.ErrNoTable) && !s.exists(st.Table.Name) {
		return done("there was no %s", st.Table.Name), nil
	}
	return r, err
}

// goTogether reports whether two parts of an ALTER TABLE are applied in one step. Options need each
// other. Columns are added or dropped together because each step copies the whole schema.
func goTogether(a, b syntax.Alteration) bool {
	combines := a.Action == syntax.SetOption || a.Action == syntax.AddColumn || a.Action == syntax.DropColumn
	return combines && a.Action == b.Action && a.Cascade == b.Cascade
}

// step applies some of all parts to the stored table, and reports whether it has changed.
func (d *definition) step(tx *cluster.Tx, parts, all []syntax.Alteration) (changed bool, err error) {
	s, first := d.s, d.old == nil
	if d.old, err = s.core.Node.Table(s.ctx, d.table); err != nil {
		return false, err
	}
	defer d.old.Release()
	if d.old.View() != "" {
		return false, sqlstate.Errorf(sqlstate.WrongObjectType, "%s is a view, not a table", d.table)
	}
	before, a := d.old.Schema(), parts[0]
	d.Schema = d.old.Schema()
	if err := d.checkMaterialized(a); err != nil {
		return false, err
	}
	if first { // the setting counts for the first constraint of a table
		d.enforce = d.Enforced || !constrained(before) && s.session.Settings().Constraints
		d.strict = d.Strict || s.planner.strict
		d.decide(all)
	}
	if a.Action == syntax.SetType {
		if a, err = d.withUserType(a); err != nil {
			return false, err
		}
	}
	if col := d.find(a.Name.Name); a.Action == syntax.SetType && a.Text == "" && col >= 0 && d.typeOf(col).Is(a.Type.Stored()) {
		if d.Columns[col].Declared.Name == a.Type.DeclaredName() {
			return false, nil
		}
		d.Columns[col].Declared.Name = a.Type.DeclaredName()
		return true, d.store(tx, before)
	}
	if err := d.apply(parts...); err != nil {
		return false, err
	}
	if a.Action == syntax.SetOption || a.Action == syntax.SetType {
		if err := d.finishRetention(parts); err != nil {
			return false, err
		}
	}
	if reflect.DeepEqual(d.Schema, before) {
		return false, nil
	}
	if err := d.keepChildren(a); err != nil {
		return false, err
	}
	if a.Action == syntax.SetType {
		if err := d.rewrite(tx, a); err != nil {
			return false, err
		}
		return true, s.keepReferences(func(childKey) (string, bool) { return "", true }, d.old)
	}
	if err := d.storeWithDependents(tx, parts, before); err != nil || !d.Enforced || a.Action == syntax.RenameColumn {
		return true, err
	}
	return true, d.checkRows(before)
}

// storeWithDependents is store for parts of one action, which views and sequences follow.
func (d *definition) storeWithDependents(tx *cluster.Tx, parts []syntax.Alteration, before cluster.Schema) error {
	losesKey := len(d.Keys) < len(before.Keys) // GROUP BY may count on it
	if len(d.Columns) == len(before.Columns) && parts[0].Action != syntax.RenameColumn && !losesKey {
		return d.store(tx, before)
	}
	views, err := d.s.viewsOn(d.table)
	if err != nil {
		return err
	} else if err := d.store(tx, before); err != nil {
		return err
	}
	return d.keepDependents(parts, before, views)
}

// store gives the table its new schema, and checks what only a strict table enforces.
func (d *definition) store(tx *cluster.Tx, before cluster.Schema) error {
	if err := tx.Alter(d.s.ctx, d.table, d.Schema); err != nil || !d.addsChecks(before) {
		return err
	}
	if !before.Strict { // its CHECKs were not enforced
		before.Checks = nil
	}
	return d.checkStrict(d.s.ctx, before.Checks)
}

// checkRows returns an error if the rows violate a constraint that was not enforced before.
func (d *definition) checkRows(before cluster.Schema) error {
	t, err := d.s.core.Node.Table(d.s.ctx, d.table)
	if err != nil {
		return err
	}
	defer t.Release()
	for col, c := range d.Columns {
		if !c.NotNull || before.Enforced && slices.ContainsFunc(before.Columns, func(b cluster.Column) bool { return b.NotNull && b.ID == c.ID }) {
			continue
		}
		for chunk := range t.Chunks() {
			if t.ChunkStats(chunk, col).Nulls > 0 {
				return sqlstate.Errorf(sqlstate.NotNullViolation,
					"%w: column %s of %s cannot be NOT NULL, because some rows have NULL there", cluster.ErrConstraint, c.Name, d.table)
			}
		}
	}
	keys := slices.DeleteFunc(slices.Clone(d.Keys), func(k cluster.UniqueKey) bool {
		return k.Unchecked || before.Enforced && slices.ContainsFunc(before.Keys, func(b cluster.UniqueKey) bool { return reflect.DeepEqual(b, k) })
	})
	return d.s.core.checkKeys(d.s.ctx, t, 0, keys)
}

// rewrite writes all rows again, with another type in one column. Their Writer checks the
// constraints.
func (d *definition) rewrite(tx *cluster.Tx, a syntax.Alteration) error {
	s, losses := d.s, new(loss.Tally)
	col := d.find(a.Name.Name)
	s.renewPlanner(s.planner.tables.locks)
	n, err := s.boundPlan(a.Query)
	if err != nil {
		return err
	}
	kinds, source := d.columns().Kinds, plan.SchemaOf(n).Type(len(d.Columns)+1).Stored().Kind
	if old := d.old.Kinds().At(col); a.Text == "" && old.Type().Seen().IsHuge() {
		source = old
	}
	kinds.Set(len(d.Columns), kinds.At(col))
	kinds.Set(len(d.Columns)+1, source)
	kinds.Set(col, d.old.Kinds().At(col)) // the old values are not written, so none is rounded
	if n, err = s.optimized(lower.ForColumns(n, kinds)); err != nil {
		return err
	}
	shown := func(v column.Value) string {
		return (&plan.Const{Value: source.SeenValue(v)}).String()
	}
	if _, err := tx.Truncate(s.ctx, d.table); err != nil {
		return err
	}
	if err := tx.Alter(s.ctx, d.table, d.Schema); err != nil {
		return err
	}
	w, err := s.core.loader.Open(s.ctx, load.Target{Name: d.table, Mode: load.Append})
	if err != nil {
		return err
	}
	defer w.Abort()
	for i := range d.Columns {
		if i != col {
			w.Unchanged(i)
		} else if a.Type.IsNested() {
			w.From(i, a.Type.Kind)
		}
	}
	lost := func(example string) error {
		to := a.Type.NameIn(sqltype.AllDialects)
		return d.errorf(a.Name, "correct such values first, or add USING TRY_CAST(… AS "+to+")",
			"column %s cannot become %s: %.100s would be NULL", a.Name.Name, to, example)
	}
	rounded := loss.Loss{Column: d.Columns[col].Name, Effect: "the type " + a.Type.Brief() + " has rounded",
		Advice: "USING CAST(… AS " + a.Type.NameIn(sqltype.AllDialects) + ") does so without a warning"}
	err = exec.InOrder(loss.With(s.ctx, losses), n, s.core.Runner.Options(s.ctx), func(b *vector.Batch) error {
		vecs := make([]*vector.Vec, len(d.Columns))
		for i := range vecs {
			vecs[i] = b.Col(i)
		}
		vecs[col] = b.Col(len(vecs))
		for row, source := 0, b.Col(len(vecs)+1); row < b.Len(); row++ {
			if from, to := source.Value(row), vecs[col].Value(row); from.Valid && !to.Valid {
				return lost(shown(from))
			} else if from.Valid && isRounded(from, to, a.Type) {
				if rounded.Rows++; rounded.Rows == 1 {
					rounded.Example = strings.Clone(shown(from))
				}
			}
		}
		return w.Batch(s.ctx, vector.NewBatch(b.Len(), vecs))
	})
	if err != nil {
		return err
	}
	for _, l := range losses.Take() { // USING has lost these values
		if strings.Contains(l.Effect, "NULL") {
			return lost(l.Example)
		}
		Warn(s.ctx, l.String())
	}
	if rounded.Rows > 0 {
		Warn(s.ctx, rounded.String())
	}
	err = w.Commit(s.ctx)
	Warn(s.ctx, w.Warnings()...)
	return err
}

// isRounded reports whether to, of type t, is another number or time than from.
func isRounded(from, to column.Value, t sqltype.Type) bool {
	if from.Type == column.String && t.Of == column.Date {
		was, ok := t.Time(from.Str)
		is, _ := t.Time(to.Str)
		return ok && was.Sec != is.Sec
	}
	toDigits := to.Type == column.String && (t.Of == column.Decimal || t.RoundsDigits())
	if toDigits || from.Type == column.String && to.Type == column.Float {
		was, _, ok := decimal.Parse(strings.TrimSpace(from.String()))
		is, _, _ := decimal.Parse(to.String())
		return ok && was.Cmp(is) != 0
	}
	if from.Type == column.String {
		if n, err := strconv.ParseInt(from.Str, 10, 64); err == nil {
			from = column.IntValue(n)
		} else if x, err := strconv.ParseFloat(from.Str, 64); err == nil {
			from = column.FloatValue(x)
		}
	}
	switch {
	case from.Type == column.String || to.Type == column.String:
		return false
	case from.Type != column.Float && to.Type == column.Float:
		return math.Abs(to.Float) >= 1<<63 || int64(to.Float) != from.Int
	case from.Type == column.Float && to.Type != column.Float:
		return from.Float != float64(to.Int)
	}
	return from.Compare(to) != 0
}

// dropIndex drops the key or index with a name, in whichever table has it. A name with a schema
// means only the tables of that. Otherwise those in the search path come first.
func (s *statement) dropIndex(st *syntax.DropIndex) (*Result, error) {
	tables, err := s.tablesWithIndex(st.Name, st.Table)
	if err != nil {
		return nil, err
	}
	if len(tables) == 0 {
		return done("nothing to do: no key is called %s, and other indexes are not stored", st.Name.Name), s.ctx.Err()
	} else if len(tables) > 1 {
		return nil, s.at(st.Name, fmt.Errorf("%s have a key %s: add ON and the table", strings.Join(tables, " and "), st.Name.Name))
	}
	return s.alterIndex(tables[0], st.Name, syntax.Alteration{Action: syntax.DropKey})
}

func (s *statement) renameIndex(st *syntax.RenameIndex) (*Result, error) {
	switch tables, err := s.tablesWithIndex(st.Name, syntax.Ref{}); {
	case err != nil:
		return nil, err
	case len(tables) == 0 && st.IfExists:
		return done("nothing to do: no index is called %s", st.Name.Name), s.ctx.Err()
	case len(tables) == 0:
		return nil, s.at(st.Name, sqlstate.Errorf(sqlstate.UndefinedObject, "no index is called %s", st.Name.Name))
	case len(tables) > 1:
		return nil, s.at(st.Name, fmt.Errorf("%s have an index %s: use RENAME CONSTRAINT of ALTER TABLE", strings.Join(tables, " and "), st.Name.Name))
	default:
		return s.alterIndex(tables[0], st.Name, syntax.Alteration{Action: syntax.RenameKey, Text: st.To.Name})
	}
}

// alterIndex applies a to an index of the table with a stored name.
func (s *statement) alterIndex(table string, index syntax.Ref, a syntax.Alteration) (*Result, error) {
	_, own := names.Split(index.Name)
	a.Name = syntax.Ref{Name: own, Pos: index.Pos}
	ref := syntax.Ref{Name: names.Absolute(table), Pos: index.Pos}
	if err := s.require(access.Own, names.Table, ref); err != nil {
		return nil, err
	}
	return s.alter(&syntax.AlterTable{Table: ref, Parts: []syntax.Alteration{a}})
}

// tablesWithIndex returns the tables that have an index or a key with a name. If on has a name, it
// is the only one that is searched.
func (s *statement) tablesWithIndex(ref, on syntax.Ref) (tables []string, _ error) {
	schema, index := names.Split(ref.Name)
	if _, err := s.nameOf(ref.Name); err != nil && schema != "" {
		return nil, s.at(ref, err)
	}
	only, err := s.nameOf(on.Name)
	if err != nil && on.Name != "" {
		return nil, s.at(on, err)
	}
	for _, name := range s.catalog().MayHaveIndex(s.ctx, index) {
		isOther := on.Name != "" && name != only
		isElsewhere := schema != "" && !names.SameSchema(schema, names.SchemaOf(name))
		if isOther || isElsewhere || !s.session.lists(name) {
			continue
		}
		t, err := s.core.Node.Table(s.ctx, name)
		if err != nil {
			Warn(s.ctx, err.Error())
			continue
		}
		defined := t.Schema()
		defined.Checks, defined.ForeignKeys = nil, nil
		if hasName(defined, name, index) {
			tables = append(tables, name)
		}
		t.Release()
	}
	for _, first := range s.session.lookupPath() {
		elsewhere := func(table string) bool { return !names.SameSchema(first, names.SchemaOf(table)) }
		if there := slices.DeleteFunc(slices.Clone(tables), elsewhere); len(there) > 0 {
			tables = there
		}
	}
	return tables, nil
}
