package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// definition is the schema of a table while CREATE TABLE or ALTER TABLE applies its parts.
type definition struct {
	cluster.Schema
	s     *statement
	table string
	old   *cluster.Table // the table before the present part; nil if it is new
	added map[string]int // the positions of the columns of a new table, by name

	enforce     bool     // a constraint makes the table enforce all of its constraints
	strict      bool     // a CHECK or foreign key makes the table strict
	parents     []string // the parents of the new foreign keys; see checkStrict
	needs       []string // the types and sequences that the new parts use
	needsStrict bool     // some of unchecked would have an effect in a strict table
	insists     bool     // the statement has the option constraints
	unchecked   []string // the constraints of the statement that have no effect
	declared    bool     // some of these would have one if the table enforced them
}

// constrained reports whether a table has constraints that it could enforce.
func constrained(s cluster.Schema) bool {
	return len(s.Keys) > 0 || slices.ContainsFunc(s.Columns, func(c cluster.Column) bool { return c.NotNull })
}

// createEmpty makes a table without rows, to insert into.
func (s *statement) createEmpty(st *syntax.CreateTable) (*Result, error) {
	name, ref, err := s.newName(names.Table, st.Name, st.Temporary)
	if err != nil {
		return nil, err
	} else if st.IfNotExists && s.exists(ref.Name) {
		return done("%s exists already", name), nil
	}
	d := &definition{s: s, table: name, added: map[string]int{}, enforce: s.session.Settings().Constraints, strict: s.planner.strict}
	parts, err := d.expandLike(st.Parts)
	if err == nil {
		parts, err = d.expandTypes(parts)
	}
	if err != nil {
		return nil, err
	}
	d.decide(parts)
	d.Strict = d.strict
	if err = d.apply(d.foreignKeysLast(parts)...); err == nil {
		err = d.finishRetention(parts)
	}
	if err == nil {
		err = d.create(st, ref)
	}
	if st.IfNotExists && errors.Is(err, cluster.ErrTableExists) { // another node was faster
		return done("%s exists already", name), nil
	}
	if err != nil {
		return nil, s.at(st.Name, err)
	}
	d.warn("SET constraints = true before CREATE TABLE")
	s.warnNotTemporary("table", name, st.Temporary)
	return done("%s: 0 rows", name), nil
}

// foreignKeysLast moves the foreign keys and CHECKs of columns to the end, because they may use
// columns and keys that come later.
func (d *definition) foreignKeysLast(parts []syntax.Alteration) (all []syntax.Alteration) {
	var last []syntax.Alteration
	waits := func(a syntax.Alteration) bool {
		if (a.Action == syntax.AddForeignKey || a.Action == syntax.AddCheck) && d.strict {
			last = append(last, a)
			return true
		}
		return false
	}
	for _, a := range parts {
		if !waits(a) {
			a.Parts = slices.DeleteFunc(slices.Clone(a.Parts), waits)
			all = append(all, a)
		}
	}
	return append(all, last...)
}

// rename gives the new table the exact name of the one that it replaces.
func (d *definition) rename(name string) {
	for i := range d.ForeignKeys {
		if k := &d.ForeignKeys[i]; k.Table == d.table {
			k.Table = name
		}
	}
	d.table = name
}

// create stores the new table, which ref names in any search path.
func (d *definition) create(st *syntax.CreateTable, ref syntax.Ref) error {
	s := d.s
	replaces := st.Replace && !s.needsPlainCreate(d.table)
	if replaces {
		name, err := s.replaceable(ref)
		if err != nil {
			return err
		}
		d.rename(name)
	}
	t := s.newTable(d.table, st.Parts)
	t.Columns, t.Declared, t.Schema = d.columns().Columns, d.declarations(), &d.Schema
	return s.core.Node.Retaining(s.ctx, &d.Schema, func(ctx context.Context) error {
		need := func(*load.Writer) error { return s.core.need(ctx, d.needs...) }
		if _, err := s.storeTable(ctx, ref, t, replaces, need); err != nil || !d.Strict {
			return err
		}
		return d.checkStrict(ctx, nil)
	})
}

// columns returns the names and types of the columns.
func (d *definition) columns() (columns sqltype.Schema) {
	for i, c := range d.Columns {
		columns.Add(c.Name, d.typeOf(i))
	}
	return columns
}

// declarations returns those of the columns.
func (d *definition) declarations() []sqltype.Declaration {
	all := d.columns().Declarations()
	for i, c := range d.Columns {
		all[i].Name = c.Declared.Name
	}
	return all
}

// decide looks ahead for the parts that say whether constraints are enforced.
func (d *definition) decide(parts []syntax.Alteration) {
	for _, a := range parts {
		if a.Action == syntax.SetOption && a.Name.Name == "constraints" {
			d.enforce, d.insists = a.Text == "true", true
		}
		if a.Action == syntax.SetOption && a.Name.Name == "strict" {
			d.strict = a.Text == "true"
			d.enforce = d.enforce || d.strict
		}
		d.enforce = d.enforce || a.Action == syntax.AddIdentity || a.OfDomain
		d.strict = d.strict || a.Enums != nil || a.OfDomain
		d.decide(a.Parts)
	}
}

// warn says which constraints have no effect, and what would give them one.
func (d *definition) warn(advice string) {
	text := "not checked, because there are no constraints: " + strings.Join(d.unchecked, ", ")
	switch {
	case d.unchecked == nil:
		return
	case d.strict:
		text = "not checked: " + strings.Join(d.unchecked, ", ")
	case d.enforce:
		text = "not checked, because only keys and NOT NULL are enforced: " + strings.Join(d.unchecked, ", ")
	case d.declared:
		text += "; " + advice + " enforces keys and NOT NULL"
	}
	if d.needsStrict {
		text += "; SET strict = true enforces all"
	}
	Warn(d.s.ctx, text)
}

func (d *definition) errorf(at syntax.Ref, hint, format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	return syntax.NewError(d.s.text, at.Pos, err.Error(), hint, err)
}

// codedErrorf is errorf with a code of package sqlstate.
func (d *definition) codedErrorf(code string, at syntax.Ref, hint, format string, args ...any) error {
	return d.errorf(at, hint, "%w", sqlstate.Errorf(code, format, args...))
}

// find returns the position of the column that a name stands for, or -1. That is the column with
// exactly this name, or else the only one that differs in upper and lower case.
func (d *definition) find(name string) int {
	if i, ok := d.added[name]; ok {
		return i
	}
	if i := slices.IndexFunc(d.Columns, func(c cluster.Column) bool { return c.Name == name }); i >= 0 {
		return i
	}
	same := func(c cluster.Column) bool { return strings.EqualFold(c.Name, name) }
	i := slices.IndexFunc(d.Columns, same)
	if slices.ContainsFunc(d.Columns[i+1:], same) {
		return -1
	}
	return i
}

// column is find, with an error if there is no such column.
func (d *definition) column(ref syntax.Ref) (int, error) {
	if i := d.find(ref.Name); i >= 0 {
		return i, nil
	}
	names := make([]string, len(d.Columns))
	for i, c := range d.Columns {
		names[i] = c.Name
	}
	return -1, d.codedErrorf(sqlstate.UndefinedColumn, ref, syntax.DidYouMean(ref.Name, names), "%s has no column %s",
		d.table, ref.Name)
}

// typeOf returns the type of a column.
func (d *definition) typeOf(col int) sqltype.Type {
	c := d.Columns[col]
	if c.ID == 0 {
		return sqltype.NewType(c.Type, c.Declared.Kind)
	}
	return sqltype.NewType(c.Type, d.old.Kinds().At(col))
}

// apply changes the schema. It reads no rows.
func (d *definition) apply(parts ...syntax.Alteration) (err error) {
	for _, a := range parts {
		if err := d.s.ctx.Err(); err != nil {
			return err
		}
		if a, err = d.withUserType(a); err != nil {
			return err
		}
		switch a.Action {
		case syntax.AddCheck, syntax.AddForeignKey, syntax.AddIndex:
			err = d.addStrict(a)
		case syntax.ValidateConstraint: // a constraint was checked when it was added
		case syntax.AddColumn:
			err = d.addColumn(a)
		case syntax.AddKey:
			err = d.addKey(a)
		case syntax.AddKeyOfIndex:
			err = d.addKeyOfIndex(a)
		case syntax.DropKey:
			err = d.dropKey(a)
		case syntax.RenameKey:
			err = d.renameKey(a)
		case syntax.AddUnchecked:
			d.unchecked = append(d.unchecked, a.Text)
		case syntax.ClusterBy:
			err = d.setSortKey(a.Columns)
		case syntax.SetOption:
			err = d.setOption(a)
		default:
			if col := d.find(a.Name.Name); col >= 0 {
				err = d.alterColumn(col, a)
			} else if !a.Optional {
				_, err = d.column(a.Name)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// constrain notes that the table gets a constraint.
func (d *definition) constrain(text string) {
	if d.Enforced = d.enforce; !d.Enforced {
		d.unchecked, d.declared = append(d.unchecked, text), true
	}
}

func (d *definition) addColumn(a syntax.Alteration) error {
	if d.old == nil { // checkDistinct has refused equal names
		d.added[a.Name.Name] = len(d.Columns)
	} else if col := d.find(a.Name.Name); col >= 0 {
		if a.Optional {
			return nil
		}
		return d.codedErrorf(sqlstate.DuplicateColumn, a.Name, "", "%s has a column %s already", d.table, d.Columns[col].Name)
	}
	a.Type = a.Type.Stored()
	if slices.ContainsFunc(a.Parts, func(p syntax.Alteration) bool { return p.Action == syntax.AddIdentity }) {
		a.Type = a.Type.Seen() // an identity column counts in an INT
	}
	d.Columns = append(d.Columns, newColumn(a.Name.Name, a))
	d.Columns[len(d.Columns)-1].Comment = a.Text
	if err := d.apply(a.Parts...); err != nil || d.old == nil {
		return err
	} else if d.old.Rows() == 0 && !cluster.TxOf(d.s.ctx).HasTail(d.table) {
		return nil
	}
	c := &d.Columns[len(d.Columns)-1]
	initial, err := d.bindDefault(c, a.Type.Base())
	switch {
	case err != nil:
		return err
	case c.Identity != cluster.NoIdentity:
		return d.errorf(a.Name, "make a new table with it, and insert the rows there", "an identity column cannot be added to a table with rows")
	case initial.Varies:
		return d.errorf(a.Name, "add the column without it, UPDATE the rows, and then use ALTER COLUMN … SET DEFAULT",
			"the default of %s varies, so it cannot be given to the existing rows", c.Name)
	}
	fill, warnings, err := conform.Value(c.Name, a.Type, initial.Value)
	c.Fill = fill
	Warn(d.s.ctx, append(initial.Warnings, warnings...)...)
	return err
}

// bindDefault is sql.BindDefault for a column of the type t.
func (d *definition) bindDefault(c *cluster.Column, t sqltype.Type) (v sql.Default, err error) {
	pl := d.s.definitionPlanner()
	defer pl.tables.release()
	pl.calls = d.s.planner.calls // all defaults of a statement have one NOW()
	err = pl.lookUp(func() (err error) {
		v, err = sql.BindDefault(d.s.ctx, d.s.session.Settings().Dialect, c.Default, c.Name, t, c.Declared, pl)
		return err
	})
	d.s.planner.calls = pl.calls
	return v, err
}

// newColumn returns a column of the type that a gives.
func newColumn(name string, a syntax.Alteration) cluster.Column {
	t := a.Type
	return cluster.Column{Field: column.Field{Name: name, Type: t.Storage}, Declared: t.Declaration(), Fill: column.Null(t.Storage)}
}

// alterColumn applies a part to an existing column.
func (d *definition) alterColumn(col int, a syntax.Alteration) (err error) {
	c := &d.Columns[col]
	has := func(k cluster.UniqueKey) bool { return slices.Contains(k.Columns, c.Name) }
	switch a.Action {
	case syntax.DropColumn:
		if len(d.Columns) == 1 {
			return d.errorf(a.Name, "DROP TABLE removes the table", "%s is the last column of %s", c.Name, d.table)
		}
		if c.Name == d.RetainBy {
			d.Retain, d.RetainBy = "", ""
			Warn(d.s.ctx, "the retention of "+d.table+" ends with the column")
		}
		for _, k := range d.Keys {
			if has(k) {
				Warn(d.s.ctx, keyName(k)+" was dropped with the column")
			}
		}
		d.Keys = slices.DeleteFunc(d.Keys, has)
		d.dropStrictOf(c.Name)
		d.dropFromSortKey(c.Name)
		d.Columns = slices.Delete(d.Columns, col, col+1)
		return nil
	case syntax.RenameColumn:
		return d.renameColumn(col, a)
	case syntax.SetType:
		a.Type = a.Type.Stored()
		typed := newColumn(c.Name, a)
		typed.NotNull, typed.Identity, typed.Default = c.NotNull, c.Identity, c.Default
		typed.IdentityStart, typed.Comment = c.IdentityStart, c.Comment
		*c = typed
	case syntax.SetDefault:
		text := d.withMarker(a, a.Text)
		if c.Default, err = d.withStoredNames(catalog.SQL{Part: catalog.Default, Text: text}, a.Name); err != nil {
			return err
		}
	case syntax.DropIdentity:
		c.Identity, c.IdentityStart = cluster.NoIdentity, 0
	case syntax.AddIdentity:
		if slices.ContainsFunc(d.Columns[:col], isIdentity) || slices.ContainsFunc(d.Columns[col+1:], isIdentity) {
			return d.errorf(a.Name, "", "a table can have only one identity column")
		}
		c.Identity = cluster.IdentityByDefault
		if a.Always {
			c.Identity = cluster.IdentityAlways
		}
		c.NotNull, d.Enforced, d.NextIdentity = true, true, a.Start
		if a.Start > 1 { // others are not stored
			c.IdentityStart = a.Start
		}
	case syntax.SetNotNull:
		c.NotNull = true
		d.constrain(a.Text)
		return nil
	case syntax.DropNotNull:
		if isIdentity(*c) || slices.ContainsFunc(d.Keys, func(k cluster.UniqueKey) bool { return k.Primary && has(k) }) {
			return d.errorf(a.Name, "", "%s stays NOT NULL: it is an identity column or a part of the primary key", c.Name)
		}
		c.NotNull = false
		return nil
	}
	return d.checkValues(col, a.Name)
}

// withStoredNames returns an expression with the schemas of its sequences and types. Sequences must
// exist. The binder reports an unknown type. A type of public stays as it is written, except in a
// default.
func (d *definition) withStoredNames(expr catalog.SQL, at syntax.Ref) (text string, err error) {
	text = sql.RewriteNames(expr, func(written string) string {
		if names.Macro.Has(written) {
			return ""
		}
		name, failed := d.s.nameOf(written)
		if failed != nil || !d.s.now().Has(name) {
			if names.Sequence.Has(written) {
				err = d.s.at(syntax.Ref{Name: written, Pos: at.Pos}, cmp.Or(failed, cluster.ErrNoTable))
			}
			return ""
		}
		d.needs = append(d.needs, name)
		if names.Type.Has(name) && names.SchemaOf(name) == names.Public && expr.Part != catalog.Default {
			return ""
		}
		return names.Absolute(name)
	})
	return text, err
}

func isIdentity(c cluster.Column) bool { return c.Identity != cluster.NoIdentity }

// identityStart returns the first value of the identity column of s, or 1 if s has none.
func identityStart(s cluster.Schema) int64 {
	col := slices.IndexFunc(s.Columns, isIdentity)
	if col < 0 {
		return 1
	}
	return max(s.Columns[col].IdentityStart, 1)
}

// checkValues returns an error if the default or the identity of a column does not fit its type.
func (d *definition) checkValues(col int, at syntax.Ref) error {
	c, t := &d.Columns[col], d.typeOf(col)
	text, marker := sqltext.CutMarker(c.Default)
	if strings.EqualFold(text, "NULL") {
		c.Default = ""
	}
	if isIdentity(*c) && (c.Type != column.Int || c.Default != "") {
		return d.errorf(at, "", "the identity column %s must be an INT without a default", c.Name)
	} else if c.Default == "" {
		return nil
	}
	text = syntax.DefaultFor(text, t)
	c.Default = marker.Mark(text)
	err := d.checkDefault(c, t, at)
	if err != nil && marker.Dialect != "" { // a default that binds only in the standard dialect is valid
		marker.Dialect = ""
		c.Default = marker.Mark(text)
		if err = d.checkDefault(c, t, at); err == nil {
			Warn(d.s.ctx, "the default of "+c.Name+" is computed in the standard dialect, since this one refuses it")
		}
	}
	return err
}

// checkDefault returns an error unless the default of c is a value of the type t.
func (d *definition) checkDefault(c *cluster.Column, t sqltype.Type, at syntax.Ref) error {
	text := sqltext.Unmarked(c.Default)
	bound, err := d.bindDefault(c, t)
	if e := (*syntax.Error)(nil); errors.As(err, &e) {
		return d.codedErrorf(sqlstate.Of(err), at, e.Hint, "DEFAULT %s: %s", text, e.Reason())
	}
	v := bound.Value
	time, ok := times.Parse(v.Str, times.OrdersOf(v.Str))
	fits := t.Has(v.Str) || t.Of == column.Time && time.Clock
	if t.Of.IsTime() {
		fits = ok || times.Infinity(v.Str) != ""
	}
	if v.Valid && !fits {
		return d.codedErrorf(sqlstate.InvalidTextRepresentation, at, "", "DEFAULT %s is not clearly a value of the type %s", text, t)
	}
	return err
}

func (d *definition) renameColumn(col int, a syntax.Alteration) error {
	if other := d.find(a.Text); other >= 0 && other != col {
		return d.codedErrorf(sqlstate.DuplicateColumn, a.Name, "", "%s has a column %s already", d.table, d.Columns[other].Name)
	}
	old := d.Columns[col].Name
	d.renameInStrict(old, a.Text)
	d.Columns[col].Name = a.Text
	if d.RetainBy == old {
		d.RetainBy = a.Text
	}
	for _, k := range d.Keys {
		replace(k.Columns, old, a.Text)
	}
	replace(d.ClusterBy, old, a.Text)
	return d.renameInQuery()
}

func (d *definition) setOption(a syntax.Alteration) error {
	switch {
	case a.Name.Name == "constraints":
		if d.Enforced = a.Text == "true"; !d.Enforced && slices.ContainsFunc(d.Columns, isIdentity) {
			return d.errorf(a.Name, "", "a table with an identity column always enforces its constraints")
		}
		for i := range d.Keys {
			d.Keys[i].Unchecked = false
		}
	case a.Name.Name == "strict":
		isEnum := func(c cluster.Column) bool { return declaredType(c).HasEnums() }
		if a.Text != "true" && (len(d.Checks)+len(d.ForeignKeys)+len(d.Indexes) > 0 || slices.ContainsFunc(d.Columns, isEnum)) {
			return d.errorf(a.Name, "drop them first", "a table with a CHECK, a foreign key, an index or an enum stays strict")
		}
		d.Strict = a.Text == "true"
		for i := range d.Keys {
			d.Keys[i].IsIndex = d.Keys[i].IsIndex && d.Strict
		}
	case a.Name.Name == "history":
		return d.setHistory(a.Text)
	default:
		return d.setRetention(a)
	}
	return nil
}
