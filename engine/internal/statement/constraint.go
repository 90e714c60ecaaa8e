package statement

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the parts of a definition that only a strict table stores: CHECK, foreign keys and
// indexes. Their names are those that PostgreSQL would give them.

// maxConstraints limits the keys, indexes and constraints of a strict table.
const maxConstraints = 250

// hasName reports whether a key, index or constraint of the table has a name.
func hasName(s cluster.Schema, table, name string) bool {
	return keyCalled(s, table, name) >= 0 ||
		slices.ContainsFunc(s.Checks, func(c cluster.Check) bool { return strings.EqualFold(c.Name, name) }) ||
		slices.ContainsFunc(s.ForeignKeys, func(k cluster.ForeignKey) bool { return strings.EqualFold(k.Name, name) }) ||
		slices.ContainsFunc(s.Indexes, func(x cluster.Index) bool { return strings.EqualFold(x.Name, name) })
}

// renameKey renames a key, another constraint or an index.
func (d *definition) renameKey(a syntax.Alteration) error {
	if !hasName(d.Schema, d.table, a.Name.Name) {
		return d.codedErrorf(sqlstate.UndefinedObject, a.Name, "SHOW CREATE TABLE lists them", "%s has no such constraint", d.table)
	} else if hasName(d.Schema, d.table, a.Text) {
		return d.codedErrorf(sqlstate.DuplicateObject, a.Name, "", "%s has a constraint or an index %s already", d.table, a.Text)
	}
	d.Keys, d.Checks, d.ForeignKeys, d.Indexes = slices.Clone(d.Keys), slices.Clone(d.Checks), slices.Clone(d.ForeignKeys), slices.Clone(d.Indexes)
	if i := keyCalled(d.Schema, d.table, a.Name.Name); i >= 0 {
		d.Keys[i].Name = a.Text
	}
	rename := func(name *string) {
		if strings.EqualFold(*name, a.Name.Name) {
			*name = a.Text
		}
	}
	for i := range d.Checks {
		rename(&d.Checks[i].Name)
	}
	for i := range d.ForeignKeys {
		rename(&d.ForeignKeys[i].Name)
	}
	for i := range d.Indexes {
		rename(&d.Indexes[i].Name)
	}
	return nil
}

// addKeyOfIndex turns a unique index into a constraint, which takes its name unless a has one.
func (d *definition) addKeyOfIndex(a syntax.Alteration) error {
	i := keyCalled(d.Schema, d.table, a.Text)
	if i < 0 {
		return d.codedErrorf(sqlstate.UndefinedObject, a.Name, "", "%s has no unique index %s on columns", d.table, a.Text)
	}
	index := d.Keys[i]
	if index.Primary || d.Strict && !index.IsIndex {
		return d.codedErrorf(sqlstate.ObjectNotInPrerequisiteState, a.Name, "", "%s is a constraint already", a.Text)
	}
	for _, name := range index.Columns {
		a.Columns = append(a.Columns, syntax.Ref{Name: name, Pos: a.Name.Pos})
	}
	a.Name.Name, d.Keys = cmp.Or(a.Name.Name, a.Text), slices.Delete(d.Keys, i, i+1)
	return d.addKey(a)
}

// addStrict adds a CHECK, a foreign key or an index.
func (d *definition) addStrict(a syntax.Alteration) (err error) {
	switch taken := a.Name.Name != "" && hasName(d.Schema, d.table, a.Name.Name); {
	case !d.strict:
		d.unchecked, d.needsStrict = append(d.unchecked, a.Text), true
		return nil
	case taken && a.Optional:
		return nil
	case taken:
		return d.codedErrorf(sqlstate.DuplicateObject, a.Name, "", "%s has a constraint or an index %s already", d.table, a.Name.Name)
	case len(d.Keys)+len(d.Checks)+len(d.ForeignKeys)+len(d.Indexes) >= maxConstraints:
		return d.codedErrorf(sqlstate.ProgramLimitExceeded, a.Name, "", "a table can have %d keys, indexes and constraints", maxConstraints)
	case a.Action == syntax.AddIndex && !d.Strict: // the index would have no effect but to make the table strict
		return nil
	}
	d.Strict = true
	switch a.Action {
	case syntax.AddCheck:
		c := cluster.Check(a.Check)
		c.Condition = d.storedExpr(a, c.Dialect, c.Condition)
		columns := d.columnsIn(c.Dialect, c.Condition)
		if len(columns) > 1 {
			columns = nil
		}
		c.Name, err = d.nameFor(a, columns, "check"), d.checkRowExpr(a, c.Dialect, c.Condition)
		d.Checks = append(d.Checks, c)
	case syntax.AddForeignKey:
		err = d.addForeignKey(a)
	default:
		x := cluster.Index(*a.Index)
		if !catalog.IsMaterialized(&d.Schema) { // a method would give a table a newer format
			x.Method = ""
		}
		x.Keys, x.Where = nil, d.storedExpr(a, x.Dialect, x.Where)
		for _, key := range a.Index.Keys {
			x.Keys = append(x.Keys, d.storedExpr(a, x.Dialect, key))
		}
		all := strings.Join(append(slices.Clip(x.Keys), cmp.Or(x.Where, "TRUE")), ", ")
		x.Name = d.nameFor(a, d.columnsIn(x.Dialect, x.Keys...), "idx")
		if x.Unique {
			err = d.checkRowExpr(a, x.Dialect, all)
		}
		d.Indexes = append(d.Indexes, x)
	}
	return err
}

// nameFor returns the name of a, or a free one that is made of some columns and a suffix.
func (d *definition) nameFor(a syntax.Alteration, columns []string, suffix string) string {
	base := strings.Join(slices.Concat([]string{names.Own(d.table)}, columns, []string{suffix}), "_")
	name := cmp.Or(a.Name.Name, base)
	for n := 1; hasName(d.Schema, d.table, name); n++ {
		name = base + strconv.Itoa(n)
	}
	return name
}

// rowExpr binds an expression to the present columns of d.
func (d *definition) rowExpr(dialect, expr string) sql.RowExpr {
	var columns sqltype.Schema
	for _, c := range d.Columns {
		columns.Add(c.Name, sqltype.NewType(c.Type, c.Declared.Kind))
	}
	pl := d.s.definitionPlanner()
	defer pl.tables.release()
	return sql.ResolveRow(d.s.ctx, dialectOf(dialect), expr, names.Own(d.table), columns, pl)
}

// storedExpr returns the expression of a new CHECK or index in a form that depends neither on the
// search path nor on the name of the table.
func (d *definition) storedExpr(a syntax.Alteration, dialect, expr string) string {
	// The only error is an unknown sequence, and checkRowExpr allows none.
	expr, _ = d.withStoredNames(catalog.SQL{Part: catalog.Check, Dialect: dialect, Text: expr}, syntax.Ref{})
	return d.withMarker(a, d.rowExpr(dialect, expr).Unqualified())
}

// withMarker returns an expression of a with all that decides how it is read later.
func (d *definition) withMarker(a syntax.Alteration, expr string) string {
	marker, settings := sqltext.Marker{Version: sqltext.CurrentVersion}, d.s.session.Settings()
	switch {
	case a.IsCopy, sqltext.IsUnversioned(d.s.text):
		return expr
	case a.Action == syntax.SetDefault && settings.Dialect.Rules().OwnDefaults:
		marker.Dialect = settings.Dialect.String()
	case a.Index != nil && a.Index.Unique && settings.Zone() != syntax.Utc:
		marker.Zone = settings.Zone()
	}
	return marker.Mark(expr)
}

// columnsIn returns the columns that some expressions use.
func (d *definition) columnsIn(dialect string, exprs ...string) (columns []string) {
	for _, expr := range exprs {
		for _, name := range d.rowExpr(dialect, expr).Columns() {
			if !slices.Contains(columns, name) {
				columns = append(columns, name)
			}
		}
	}
	return columns
}

// checkRowExpr returns an error if expressions depend on more than their row.
func (d *definition) checkRowExpr(a syntax.Alteration, dialect, exprs string) error {
	if !dialectOf(dialect).IsOfRow(exprs) {
		return d.codedErrorf(sqlstate.FeatureNotSupported, a.Name, "", "a CHECK or an index cannot have subqueries, parameters, variables or sequences")
	}
	return nil
}

// namesOf returns the exact names of some columns.
func (d *definition) namesOf(refs []syntax.Ref) (columns []string, err error) {
	for _, ref := range refs {
		col, err := d.column(ref)
		if err != nil {
			return nil, err
		}
		columns = append(columns, d.Columns[col].Name)
	}
	return columns, nil
}

func (d *definition) addForeignKey(a syntax.Alteration) (err error) {
	to := a.References
	k := cluster.ForeignKey{OnDelete: to.OnDelete, OnUpdate: to.OnUpdate, Deferrable: to.Deferrable, Deferred: to.Deferred}
	if k.Columns, err = d.namesOf(a.Columns); err != nil {
		return err
	}
	parent, err := d.parent(to.Table)
	if err != nil {
		return d.s.at(to.Table, err)
	}
	if k.Referenced, err = parent.namesOf(to.Columns); err != nil {
		return err
	} else if i := slices.IndexFunc(parent.Keys, isPrimary); i >= 0 && to.Columns == nil {
		k.Referenced = slices.Clone(parent.Keys[i].Columns)
	}
	switch {
	case !hasKey(parent.Schema, k.Referenced):
		return d.codedErrorf(sqlstate.InvalidForeignKey, to.Table, "",
			"a foreign key needs an enforced PRIMARY KEY or UNIQUE of %s with the columns that it refers to", parent.table)
	case len(k.Referenced) != len(k.Columns):
		return d.codedErrorf(sqlstate.InvalidForeignKey, to.Table, "", "a foreign key must have as many columns as it refers to")
	case names.IsTemp(names.SchemaOf(parent.table)) != names.IsTemp(names.SchemaOf(d.table)):
		return d.codedErrorf(sqlstate.InvalidForeignKey, to.Table, "", "a foreign key cannot be between a temporary table and another")
	case parent != d:
		d.parents = append(d.parents, parent.table)
	}
	k.Name, k.Table = d.nameFor(a, k.Columns, "fkey"), parent.table
	d.ForeignKeys = append(d.ForeignKeys, k)
	return nil
}

// parent returns the definition of the table that a foreign key names, which may be d.
func (d *definition) parent(ref syntax.Ref) (*definition, error) {
	schema, own := names.Split(ref.Name)
	sameName := strings.EqualFold(own, names.Own(d.table))
	if sameName && schema == "" {
		return d, nil
	}
	name, err := d.s.nameOf(ref.Name)
	if err != nil {
		return nil, d.s.at(ref, err)
	}
	if sameName && names.SameSchema(schema, names.SchemaOf(d.table)) {
		return d, nil
	}
	if catalog.IsMaterialized(d.s.now().LoggedSchema(name)) {
		return nil, sqlstate.Errorf(sqlstate.WrongObjectType, "%s is a materialized view, not a table", name)
	}
	if err := d.s.allow(access.References, name); err != nil {
		return nil, err
	}
	t, err := d.s.peek(name)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	return &definition{Schema: t.Schema(), s: d.s, table: name}, nil
}

// hasKey reports whether a table enforces a key with exactly some columns, in any order.
func hasKey(s cluster.Schema, columns []string) bool {
	return s.Enforced && slices.ContainsFunc(s.Keys, func(k cluster.UniqueKey) bool {
		return !k.Unchecked && slices.Equal(slices.Sorted(slices.Values(k.Columns)), slices.Sorted(slices.Values(columns)))
	})
}

// changeParents changes the parents of the new foreign keys of d, so that a transaction that does
// not see these cannot delete rows there.
func (d *definition) changeParents(ctx context.Context) error {
	s := &statement{core: d.s.core, ctx: (*pendingKeys)(nil).context(ctx), session: d.s.session}
	for ; len(d.parents) > 0; d.parents = d.parents[1:] {
		var parent cluster.Schema
		if err := s.editSchema(d.parents[0], func(locked *cluster.Schema) { parent = *locked }); err != nil {
			return err
		}
		for _, k := range d.ForeignKeys {
			if k.Table == d.parents[0] && !hasKey(parent, k.Referenced) {
				return sqlstate.Errorf(sqlstate.InvalidForeignKey, "%s has lost the key (%s) that %s needs",
					k.Table, strings.Join(k.Referenced, ", "), k.Name)
			}
		}
	}
	return nil
}

// checkStrict is called when the strict table of d is stored. It checks all rows, but not by the
// CHECKs that they have passed: these may fail in the time zone of another session.
func (d *definition) checkStrict(ctx context.Context, passed []cluster.Check) error {
	if err := d.changeParents(ctx); err != nil {
		return err
	}
	s := &statement{core: d.s.core, ctx: (*pendingKeys)(nil).context(ctx), session: d.s.session}
	t, err := s.peek(d.table)
	if err != nil {
		return err
	}
	defer t.Release()
	schema := t.Schema()
	if sqltext.IsDumped(d.s.text) {
		schema.Checks, schema.Indexes = nil, nil
	}
	if len(passed) > 0 { // they must still bind, although a type that they name may have changed
		if err := s.core.checkRowsBy(s.ctx, t, cluster.Schema{Checks: schema.Checks}, t.Chunks()); err != nil {
			return err
		}
	}
	schema.Checks = slices.DeleteFunc(schema.Checks, func(c cluster.Check) bool { return slices.Contains(passed, c) })
	return s.core.checkRowsBy(s.ctx, t, schema, 0)
}

// addsChecks reports whether the rows of a table may violate d, although they obey before.
func (d *definition) addsChecks(before cluster.Schema) bool {
	isNew := func(c cluster.Column) bool {
		return c.ID == 0 && c.Fill.Valid ||
			slices.ContainsFunc(before.Columns, func(b cluster.Column) bool { return b.ID == c.ID && b.Declared.Name != c.Declared.Name })
	}
	newIndex := len(d.Indexes) > len(before.Indexes) && d.Indexes[len(d.Indexes)-1].Unique
	return d.Strict && (!before.Strict || len(d.Checks) > len(before.Checks) ||
		len(d.ForeignKeys) > len(before.ForeignKeys) || newIndex || slices.ContainsFunc(d.Columns, isNew))
}

// dropStrict drops the CHECK, foreign key or index with a name, and reports whether there is one.
func (d *definition) dropStrict(name string) bool {
	had := hasName(d.Schema, d.table, name)
	d.Checks = slices.DeleteFunc(d.Checks, func(c cluster.Check) bool { return strings.EqualFold(c.Name, name) })
	d.ForeignKeys = slices.DeleteFunc(d.ForeignKeys, func(k cluster.ForeignKey) bool { return strings.EqualFold(k.Name, name) })
	d.Indexes = slices.DeleteFunc(d.Indexes, func(x cluster.Index) bool { return strings.EqualFold(x.Name, name) })
	return had
}

// strictUses returns the names of the CHECKs, foreign keys and indexes that use a column.
func (d *definition) strictUses(column string) (uses []string) {
	for _, c := range d.Checks {
		if slices.Contains(d.columnsIn(c.Dialect, c.Condition), column) {
			uses = append(uses, c.Name)
		}
	}
	for _, k := range d.ForeignKeys {
		if slices.Contains(k.Columns, column) {
			uses = append(uses, k.Name)
		}
	}
	for _, x := range d.Indexes {
		if slices.Contains(d.columnsIn(x.Dialect, append(slices.Clip(x.Keys), x.Where)...), column) {
			uses = append(uses, x.Name)
		}
	}
	return uses
}

// dropStrictOf drops the strictUses of a column.
func (d *definition) dropStrictOf(column string) {
	for _, name := range d.strictUses(column) {
		d.dropStrict(name)
		Warn(d.s.ctx, name+" was dropped with the column")
	}
}

// renameInStrict gives a column another name in the CHECKs, foreign keys and indexes of d.
func (d *definition) renameInStrict(from, to string) {
	for i, c := range d.Checks {
		d.Checks[i].Condition = d.rowExpr(c.Dialect, c.Condition).Renamed(from, to)
	}
	for i, x := range d.Indexes {
		d.Indexes[i].Where = d.rowExpr(x.Dialect, x.Where).Renamed(from, to)
		for k, key := range x.Keys {
			x.Keys[k] = d.rowExpr(x.Dialect, key).Renamed(from, to)
		}
	}
	for _, k := range d.ForeignKeys {
		replace(k.Columns, from, to)
	}
	renameReferenced(&d.Schema, d.table, map[string]string{from: to})
}

// renameReferenced gives columns of a parent other names in the foreign keys of s.
func renameReferenced(s *cluster.Schema, parent string, renamed map[string]string) {
	for _, k := range s.ForeignKeys {
		for i, from := range k.Referenced {
			if to, ok := renamed[from]; ok && k.Table == parent {
				k.Referenced[i] = to
			}
		}
	}
}

func replace(columns []string, from, to string) {
	if i := slices.Index(columns, from); i >= 0 {
		columns[i] = to
	}
}

// keepChildren is called before d is stored. A foreign key that would lose its key is an error, or
// is dropped with CASCADE.
func (d *definition) keepChildren(a syntax.Alteration) error {
	for _, k := range d.s.referringTo(d.table) {
		switch own := k.child == d.table; {
		case a.Action == syntax.RenameColumn, own && !hasName(d.Schema, d.table, k.Name):
		case hasKey(d.Schema, k.Referenced):
		case a.Cascade:
			part := catalog.Dependency{Object: k.child, Part: catalog.ForeignKey, Name: k.Name}
			Warn(d.s.ctx, part.String()+" was dropped with the key of "+d.table)
			if own {
				d.dropStrict(k.Name)
			} else if err := d.s.dropPart(part); err != nil {
				return err
			}
		default:
			return d.codedErrorf(sqlstate.DependentObjectsStillExist, a.Name,
				"ALTER TABLE "+syntax.Name(k.child)+" DROP CONSTRAINT "+syntax.Name(k.Name)+" drops it",
				"the foreign key %s of %s needs the key of %s", k.Name, k.child, d.table)
		}
	}
	return nil
}

// checkNoChildren returns an error if a table that is about to be replaced has children.
func (s *statement) checkNoChildren(ref syntax.Ref, name string) error {
	for _, k := range s.referringTo(name) {
		if k.child != name {
			return syntax.NewCodedError(sqlstate.DependentObjectsStillExist, s.text, ref.Pos,
				"the foreign key "+k.Name+" of "+k.child+" depends on "+name, "DROP TABLE … CASCADE drops both", nil)
		}
	}
	return nil
}
