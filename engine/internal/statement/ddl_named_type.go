package statement

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A column of a named type gets the type that the name stands for, and copies of the default and
// the constraints of a domain. So every writer enforces them, also on a node of an older release.

// namedType returns the definition of a type with a stored name. It is checked like that of a table
// with one column.
func (s *statement) namedType(name string, st *syntax.NamedType) (t catalog.NamedType, err error) {
	at := st.Column.Name
	d := &definition{s: s, table: names.Own(name), added: map[string]int{}, enforce: true, strict: true}
	parts, err := d.expandTypes([]syntax.Alteration{st.Column})
	if err == nil {
		err = d.apply(parts...)
	}
	if err != nil {
		return t, err
	}
	for _, part := range parts[0].Parts {
		if part.OfDomain && part.Action == syntax.AddCheck {
			t.Inherited++
		}
	}
	value := d.Columns[0]
	t.Default, t.NotNull, t.Base.Dialect = value.Default, value.NotNull, st.Dialect.String()
	withSchemas := func(e catalog.Expr) catalog.Expr { // only sequences could fail, and e has none
		e.Text, _ = d.withStoredNames(catalog.SQL{Part: catalog.Default, Dialect: e.Dialect, Text: e.Text}, at)
		return e
	}
	t.Base = withSchemas(catalog.Expr{Dialect: t.Base.Dialect, Text: st.Base})
	for _, c := range d.Checks {
		check := withSchemas(catalog.Expr{Dialect: c.Dialect, Text: c.Condition})
		err := s.planner.lookUp(func() error {
			return sql.CheckCondition(s.ctx, check, declaredType(value), s.planner)
		})
		if err != nil && !sqltext.IsDumped(s.text) {
			return t, inStoredSQL("a CHECK of "+d.table, err)
		}
		t.Checks = append(t.Checks, check)
	}
	if slices.Contains(d.needs, name) {
		return t, s.at(at, errors.New("a type cannot use itself"))
	}
	return t, s.core.need(s.ctx, d.needs...)
}

// replaceType gives a type another definition, unless something depends on it.
func (s *statement) replaceType(name string, t catalog.Definition) error {
	if err := s.allowReplace(name); err != nil {
		return err
	}
	seen := s.dependentsOf(name, true)
	if len(seen.all) > 0 {
		return sqlstate.Errorf(sqlstate.DependentObjectsStillExist, "%s depends on %s", seen.all[0], name)
	}
	return s.guarded(seen, func(ctx context.Context) error { return s.core.define(ctx, name, t, true) })
}

// isDomain reports whether a stored name is that of a type with a default or constraints.
func (s *statement) isDomain(name string) bool {
	if !names.Type.Has(name) {
		return false
	}
	t, _ := catalog.DecodeNamedType(s.catalog().TypeText(name))
	return t.Default != "" || t.NotNull || len(t.Checks) > 0
}

// findType is an sql.TypeFinder.
func (s *statement) findType(written string) string {
	name, err := s.nameOf(written)
	if err != nil {
		return ""
	}
	return s.catalog().TypeText(name)
}

// expandTypes returns parts without named types, and with further parts for their domains.
func (d *definition) expandTypes(parts []syntax.Alteration) (all []syntax.Alteration, _ error) {
	for _, a := range parts {
		t, err := sql.ExpandType(a.Type, d.s.findType)
		if err != nil {
			return nil, d.s.at(a.Name, err)
		} else if t == nil {
			all = append(all, a)
			continue
		}
		a.UseType(t.Column)
		a.Enums = nil
		for _, name := range sql.EnumNames(a.Type) {
			a.Enums = append(a.Enums, syntax.Ref{Name: name, Pos: a.Name.Pos})
		}
		if a.Action == syntax.AddColumn {
			a.Parts = append(d.domainParts(a.Name, t), a.Parts...) // the column's own default wins
			all = append(all, a)
			continue
		}
		if d.hasStoredDefault(a.Name.Name) {
			t.Default = ""
		}
		all = append(append(all, a), d.domainParts(a.Name, t)...)
	}
	return all, nil
}

// hasStoredDefault reports whether a column had a default or an identity before the statement.
func (d *definition) hasStoredDefault(column string) bool {
	t, err := d.s.peek(d.table)
	if err != nil { // the first step reports it
		return false
	}
	defer t.Release()
	stored := definition{Schema: t.Schema()}
	col := stored.find(column)
	return col >= 0 && (stored.Columns[col].Default != "" || stored.Columns[col].Identity != cluster.NoIdentity)
}

// domainParts returns the parts that give a column the default and the constraints of t.
func (d *definition) domainParts(column syntax.Ref, t *sql.ExpandedType) (parts []syntax.Alteration) {
	if t.Default != "" {
		parts = append(parts, syntax.Alteration{Action: syntax.SetDefault, Name: column, Text: t.Default, IsCopy: true})
	}
	if t.NotNull {
		notNull := syntax.Alteration{Action: syntax.SetNotNull, Name: column, Text: "NOT NULL", OfDomain: true}
		parts = append(parts, notNull)
	}
	var value sqltype.Schema
	value.Add(catalog.DomainValue, t.Column.Base())
	pl := d.s.definitionPlanner()
	defer pl.tables.release()
	for _, c := range t.Checks {
		condition := sql.ResolveRow(d.s.ctx, dialectOf(c.Dialect), c.Text, "", value, pl)
		parts = append(parts, syntax.Alteration{
			Action: syntax.AddCheck, Name: syntax.Ref{Pos: column.Pos}, IsCopy: true, OfDomain: true,
			Text:  "the CHECK of the domain of " + column.Name,
			Check: syntax.Check{Dialect: c.Dialect, Condition: condition.Renamed(catalog.DomainValue, column.Name)},
		})
	}
	return parts
}
