package statement

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// defineType makes a type, or adds a label to an enum.
func (s *statement) defineType(st *syntax.DefineType) (*Result, error) {
	if st.Adds {
		return s.change(syntax.Ref{Name: names.Type.Of(st.Name.Name), Pos: st.Name.Pos}, true, func(_ *cluster.Tx, name string) (*Result, error) {
			return s.addLabel(st, name)
		})
	}
	name, ref, err := s.newName(names.Type, st.Name, false)
	if err != nil {
		return nil, err
	} else if err := s.checkTypeName(name, st.Name); err != nil {
		return nil, err
	}
	if sorted := slices.Sorted(slices.Values(st.Labels)); len(slices.Compact(sorted)) < len(st.Labels) {
		return nil, s.at(st.Name, sqlstate.New(sqlstate.DuplicateObject, "two labels of the type are the same"))
	}
	var t catalog.Definition = catalog.Enum{Labels: st.Labels}
	if st.Named != nil {
		if t, err = s.namedType(name, st.Named); err != nil {
			return nil, err
		}
	}
	if st.Replace && !st.Optional && s.now().Has(name) {
		err = s.replaceType(name, t)
	} else {
		err = s.core.define(s.ctx, name, t, false)
	}
	if st.Optional && errors.Is(err, cluster.ErrTableExists) {
		return done("%s exists already", name), nil
	} else if err != nil {
		return nil, s.at(syntax.Ref{Name: name, Pos: ref.Pos}, err)
	}
	return done("type %s created", name), nil
}

// checkTypeName returns an error at ref if a stored name is that of a type, and does not fit into
// the line that the definition of a column has for it.
func (s *statement) checkTypeName(name string, ref syntax.Ref) error {
	if names.Type.Has(name) && strings.ContainsAny(name, "\t\n") {
		return s.at(ref, errors.New("the name of a type cannot have a tab or a line break"))
	}
	return nil
}

func (s *statement) addLabel(st *syntax.DefineType, name string) (*Result, error) {
	e, ok := s.catalog().Enum(name)
	label, at := st.Labels[0], len(e.Labels)
	if beside := cmp.Or(st.Before, st.After); beside != nil && ok {
		if at = slices.Index(e.Labels, *beside); at < 0 {
			return nil, s.at(st.Name, function.OutsideDomain(*beside, sqltype.EnumOf(name, nil)))
		} else if st.After != nil {
			at++
		}
	}
	switch known := slices.Contains(e.Labels, label); {
	case !ok && s.now().Has(name):
		return nil, s.at(st.Name, sqlstate.Errorf(sqlstate.WrongObjectType, "%s is not an enum", name))
	case !ok:
		return nil, sql.UnknownType(s.text, st.Name)
	case known && st.Optional:
		return done("%s has that label already", name), nil
	case known:
		return nil, s.at(st.Name, sqlstate.Errorf(sqlstate.DuplicateObject, "%s has that label already", name))
	}
	e.Labels = slices.Insert(e.Labels, at, label)
	if err := s.redefine(name, e, true); err != nil {
		return nil, s.at(st.Name, err)
	}
	return done("type %s altered", name), nil
}

// withUserType returns a with the stored names of its enum types. These make the table strict.
func (d *definition) withUserType(a syntax.Alteration) (syntax.Alteration, error) {
	if a.Type.Domain == sqltype.Inet || a.Type.Domain == sqltype.Cidr {
		Warn(d.s.ctx, "column "+a.Name.Name+" is text: there is no type "+a.Type.DeclaredName())
	}
	if a.HasLength {
		Warn(d.s.ctx, "column "+a.Name.Name+" takes lists of any length; a CHECK on their LEN enforces one")
	}
	stored := map[string]string{}
	for _, written := range a.Enums {
		name, err := d.s.nameOf(names.Type.Of(written.Name))
		if err != nil || !d.s.now().Has(name) {
			return a, sql.UnknownType(d.s.text, written)
		}
		stored[names.Type.Of(written.Name)], d.Strict, d.strict = name, true, true
		d.needs = append(d.needs, name)
	}
	a.Type.Kind = a.Type.MapEnums(func(name string) sqltype.Type { return sqltype.EnumOf(cmp.Or(stored[name], name), nil) })
	a.Enums = nil
	return a, nil
}

// declaredType returns the type of a column with its domains. Its enums have no labels.
func declaredType(c cluster.Column) sqltype.Type {
	return sqltype.NewType(c.Type, c.Declared.Kind).AsDeclared(c.Declared.Name)
}
