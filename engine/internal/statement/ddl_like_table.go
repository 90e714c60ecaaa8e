package statement

import (
	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// expandLike returns the parts of a new table with those that each LIKE stands for, as if they were
// written out. So they pass the same checks.
func (d *definition) expandLike(parts []syntax.Alteration) (all []syntax.Alteration, _ error) {
	for _, a := range parts {
		if a.Action != syntax.LikeTable {
			all = append(all, a)
			continue
		}
		source, err := d.s.likeSource(a)
		if err != nil {
			return nil, err
		}
		d.strict, d.enforce = d.strict || source.Strict, d.enforce || source.Enforced
		for col := range source.Columns {
			all = append(all, source.column(col))
		}
		all = append(all, source.constraints()...)
	}
	return all, d.checkDistinct(all)
}

// checkDistinct returns an error if two new columns have the same name.
func (d *definition) checkDistinct(parts []syntax.Alteration) error {
	seen := map[string]bool{}
	for _, a := range parts {
		if a.Action != syntax.AddColumn {
			continue
		} else if seen[a.Name.Name] {
			return d.codedErrorf(sqlstate.DuplicateColumn, a.Name, "", "two columns are called %s", a.Name.Name)
		}
		seen[a.Name.Name] = true
	}
	return nil
}

// likeSource is the table or view of a LIKE.
type likeSource struct {
	cluster.Schema
	types     sqltype.Schema // the types of the columns, with their domains
	including syntax.Including
	pos       int // the position of the source's name in the statement
}

func (s *statement) likeSource(like syntax.Alteration) (*likeSource, error) {
	s.planner.mode, s.planner.tables.peeks = describing, true
	var t plan.Table
	var n plan.Node
	_, err := s.planner.tables.files.Describe(func() (err error) {
		t, n, err = s.scan(like.Name)
		return err
	})
	if err != nil {
		return nil, err
	}
	source, columns := &likeSource{including: like.Including, pos: like.Name.Pos}, plan.SchemaOf(n)
	if stored, ok := t.(*cluster.Table); ok && stored.View() == "" {
		source.Schema = stored.Schema()
		for col, c := range source.Columns {
			columns.Kinds.Set(col, columns.Type(col).AsDeclared(c.Declared.Name).Kind)
		}
		columns = s.withOwnEnums(columns)
	} else {
		comments := catalog.DecodeView(t.Traits().View).Comments.Columns
		for _, f := range columns.Columns {
			source.Columns = append(source.Columns, cluster.Column{Field: f, Comment: comments[f.Name]})
		}
		columns = s.domainsForTable(columns)
	}
	source.types = columns
	return source, nil
}

func (l *likeSource) ref(name string) syntax.Ref { return syntax.Ref{Name: name, Pos: l.pos} }

// column returns the definition of one.
func (l *likeSource) column(col int) syntax.Alteration {
	c := l.Columns[col]
	a := syntax.Alteration{Action: syntax.AddColumn, Name: l.ref(c.Name), Type: l.types.Type(col)}
	a.Type.MapEnums(func(stored string) sqltype.Type {
		_, written := names.KindOf(names.Absolute(stored))
		a.Enums = append(a.Enums, l.ref(written))
		return sqltype.EnumOf(stored, nil)
	})
	if l.including.Has(syntax.IncludingComments) {
		a.Text = c.Comment
	}
	if c.NotNull {
		a.Parts = append(a.Parts, syntax.Alteration{Action: syntax.SetNotNull, Name: a.Name, Text: "NOT NULL"})
	}
	value := syntax.Alteration{Action: syntax.AddIdentity, Name: a.Name, Always: c.Identity == cluster.IdentityAlways}
	switch defaults := l.including.Has(syntax.IncludingDefaults); {
	case defaults && c.Default != "":
		value.Action, value.Text, value.IsCopy = syntax.SetDefault, c.Default, true
	case defaults && c.Identity == cluster.IdentityByDefault:
		value.Start = l.NextIdentity // the column may be a SERIAL, whose sequence PostgreSQL shares
	case l.including.Has(syntax.IncludingIdentity) && isIdentity(c):
		value.Start = identityStart(l.Schema)
	default:
		return a
	}
	a.Parts = append(a.Parts, value)
	return a
}

// constraints returns the CHECKs, which keep their names, and the keys and indexes, which get new
// ones. The sort key counts as an index.
func (l *likeSource) constraints() (all []syntax.Alteration) {
	if l.including.Has(syntax.IncludingConstraints) {
		for _, c := range l.Checks {
			all = append(all, syntax.Alteration{
				Action: syntax.AddCheck, Name: l.ref(c.Name), Check: syntax.Check(c), Text: c.Name, IsCopy: true,
			})
		}
	}
	if !l.including.Has(syntax.IncludingIndexes) {
		return all
	}
	for _, k := range l.Keys {
		a := syntax.Alteration{Action: syntax.AddKey, Name: l.ref(""), Primary: k.Primary, Text: keyName(k)}
		for _, name := range k.Columns {
			a.Columns = append(a.Columns, l.ref(name))
		}
		if k.IsIndex {
			a.Index = &syntax.Index{Unique: true}
		}
		all = append(all, a)
	}
	if len(l.ClusterBy) > 0 {
		a := syntax.Alteration{Action: syntax.ClusterBy}
		for _, name := range l.ClusterBy {
			a.Columns = append(a.Columns, l.ref(name))
		}
		all = append(all, a)
	}
	for _, x := range l.Indexes {
		index := syntax.Index(x)
		all = append(all, syntax.Alteration{Action: syntax.AddIndex, IsCopy: true, Name: l.ref(""), Index: &index, Text: x.Name})
	}
	return all
}
