package catalog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Object is an object of any kind, as it is stored.
type Object struct {
	Name   string
	Text   string          // "" for a table
	Schema *cluster.Schema // nil unless the object is a table with a schema
}

// Part is the part of an object that refers to another.
type Part uint8

// The parts.
const (
	Query      Part = iota // the query of a view
	Body                   // the body of a macro
	Owner                  // the owning column of a sequence
	ColumnType             // the type of a column; the parts below belong to tables, too
	Default
	ForeignKey
	Check
	IndexExpr
	MaterializedQuery // the query, which also stands for the types of the view's columns
	TypeDefinition    // any part of a NamedType
)

// IsQuery reports whether p is the query of a view, materialized or not.
func (p Part) IsQuery() bool { return p == Query || p == MaterializedQuery }

// Dependency says that a part of an object cannot stay as it is without another object.
type Dependency struct {
	Object string // a stored name
	Part   Part
	Name   string // the column, constraint or index; for Owner, the owning column
	On     string // a stored name
}

// String describes the dependent part.
func (d Dependency) String() string {
	switch d.Part {
	case Query:
		return "view " + d.Object
	case MaterializedQuery:
		return "materialized view " + d.Object
	case Body:
		return "macro " + d.Object
	case TypeDefinition:
		return "type " + d.Object
	case Owner:
		return "sequence " + d.Object
	}
	what := [...]string{
		ColumnType: "column", Default: "the default of column", ForeignKey: "the foreign key",
		Check: "the constraint", IndexExpr: "the index",
	}
	return what[d.Part] + " " + d.Name + " of " + d.Object
}

// means reports whether d.On, as its object spells it, stands for a stored name.
func (d Dependency) means(name string, exists func(string) bool) bool {
	if d.On == name || exists(d.On) {
		return d.On == name
	}
	isSequenceInFrom := d.Part.IsQuery() && strings.EqualFold(names.Sequence.Of(d.On), name)
	return isSequenceInFrom || strings.EqualFold(d.On, name)
}

// SQL is the text of a part. Unless that is a query or Body, it is an expression.
type SQL struct {
	Part    Part
	Dialect string // only an expression has this
	Text    string
}

// Rewriter returns a text with other names for objects. rename gets the name of each table,
// sequence, type and possible macro as it is written, with its kind. It returns a name with a
// schema, or "" to keep it. A text that cannot be parsed stays as it is.
type Rewriter func(text SQL, rename func(written string) string) string

// Renamed returns o with the new names of the objects to which it refers, and whether there are
// any. renamed has them by the old stored names. existed says which names were in use before: any
// other may stand for one that differs in upper and lower case. o itself is not changed.
func (o Object) Renamed(rewrite Rewriter, renamed map[string]string, existed func(string) bool) (Object, bool) {
	changed := false
	o = o.mapNames(rewrite, func(d Dependency) string {
		to := renamed[d.On]
		if to == "" && !names.Macro.Has(d.On) && !existed(d.On) {
			for old, name := range renamed {
				if d.means(old, existed) {
					to = name
				}
			}
		}
		changed = changed || to != ""
		return to
	})
	return o, changed
}

// dependencies returns those of o, with the names as o spells them, and without macros.
func (o Object) dependencies(rewrite Rewriter) (all []Dependency) {
	o.mapNames(rewrite, func(d Dependency) string {
		if !names.Macro.Has(d.On) {
			all = append(all, d)
		}
		return ""
	})
	return all
}

// mapNames returns a copy of o with the stored name that f gives for each reference, unless "".
func (o Object) mapNames(rewrite Rewriter, f func(Dependency) string) Object {
	m := mapper{o.Name, rewrite, f}
	switch kind, _ := names.KindOf(o.Name); {
	case kind == names.Sequence:
		if q, _ := decode[Sequence](o.Text); q.Table != "" {
			m.name(Owner, q.Column, &q.Table)
			o.Text, _ = q.Encode()
		}
	case kind == names.Macro:
		m.text(Body, "", "", &o.Text)
	case kind == names.Type:
		o.Text = m.namedType(o.Text)
	case kind != names.Table:
	case o.Text != "":
		v := DecodeView(o.Text)
		m.text(Query, "", "", &v.Query)
		o.Text, _ = v.Encode()
	case o.Schema != nil:
		o.Schema = m.schema(*o.Schema)
	}
	return o
}

// mapper changes the references of one object.
type mapper struct {
	object  string
	rewrite Rewriter
	rename  func(Dependency) string
}

func (m mapper) name(part Part, of string, stored *string) {
	if to := m.rename(Dependency{m.object, part, of, *stored}); to != "" {
		*stored = to
	}
}

func (m mapper) text(part Part, of, dialect string, text *string) {
	if *text == "" {
		return
	}
	*text = m.rewrite(SQL{part, dialect, *text}, func(written string) string {
		if to := m.rename(Dependency{m.object, part, of, StoredName(written)}); to != "" {
			return names.Absolute(to)
		}
		return ""
	})
}

// StoredName returns the stored form of a name in stored SQL, where no search path applies.
func StoredName(written string) string {
	kind, name := names.KindOf(written)
	return kind.Of(names.Join(names.Split(name)))
}

func (m mapper) schema(s cluster.Schema) *cluster.Schema {
	s.Columns, s.ForeignKeys = slices.Clone(s.Columns), slices.Clone(s.ForeignKeys)
	s.Checks, s.Indexes = slices.Clone(s.Checks), slices.Clone(s.Indexes)
	for i, k := range s.ForeignKeys {
		m.name(ForeignKey, k.Name, &s.ForeignKeys[i].Table)
	}
	for i, c := range s.Checks {
		m.text(Check, c.Name, c.Dialect, &s.Checks[i].Condition)
	}
	for i := range s.Indexes {
		x := &s.Indexes[i]
		x.Keys = slices.Clone(x.Keys)
		for k := range x.Keys {
			m.text(IndexExpr, x.Name, x.Dialect, &x.Keys[k])
		}
		m.text(IndexExpr, x.Name, x.Dialect, &x.Where)
	}
	typePart := ColumnType
	if IsMaterialized(&s) {
		typePart = MaterializedQuery
		m.text(MaterializedQuery, "", "", &s.Materialized.Query)
	}
	for i := range s.Columns {
		c := &s.Columns[i]
		m.text(Default, c.Name, "", &c.Default)
		c.Declared = c.Declared.RenameEnums(func(name string) string {
			m.name(typePart, c.Name, &name)
			return name
		})
	}
	return &s
}

// Shown returns a copy of s whose SQL is as users see it, without its versions.
func Shown(s cluster.Schema) cluster.Schema {
	unmark := func(stored SQL, _ func(string) string) string { return sqltext.Unmarked(stored.Text) }
	return *mapper{rewrite: unmark, rename: func(Dependency) string { return "" }}.schema(s)
}

// KeyName returns the name of a key of a table. One without a name has that of PostgreSQL.
func KeyName(table string, k cluster.UniqueKey) string {
	if k.Primary {
		return cmp.Or(k.Name, names.Own(table)+"_pkey")
	}
	return cmp.Or(k.Name, names.Own(table)+"_"+strings.Join(k.Columns, "_")+"_key")
}
