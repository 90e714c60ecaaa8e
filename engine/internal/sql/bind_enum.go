package sql

import (
	"cmp"
	"errors"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// enum returns the enum type with a name of the kind names.Type, with its present labels.
func (b *binder) enum(name string) (collate.Type, error) {
	t, err := b.findTable(name)
	if err != nil {
		return stringType, err
	}
	e, _ := catalog.DecodeEnum(t.Traits().View)
	return collate.EnumOf(t.Name(), e.Labels), nil
}

// withLabels returns the kind of a stored column with the labels of its enums. A table that is not
// strict may outlive such a type, and then has text.
func (b *binder) withLabels(k collate.Kind) (_ collate.Kind, err error) {
	k = k.MapEnums(func(name string) collate.Type {
		t, failed := b.enum(names.Absolute(name))
		if !errors.Is(failed, ErrNoTable) {
			err = cmp.Or(err, failed)
		}
		return t
	})
	return k, err
}

// resolved returns a written type with the stored names and the labels of its enums.
func (b *binder) resolved(t *ast.Type) (collate.Type, error) {
	for _, n := range t.Enums {
		if _, err := b.enum(names.Type.Of(n.Name)); errors.Is(err, ErrNoTable) {
			return t.Type, UnknownType(b.text, Ref{Name: n.Name, Pos: b.pos(n.Hi)})
		} else if err != nil {
			return t.Type, b.wrap(n.Lo, "", err)
		}
	}
	return collate.Type{Storage: t.Storage, Kind: t.MapEnums(func(name string) collate.Type {
		enum, _ := b.enum(name)
		return enum
	})}, nil
}

// UnknownType returns the error for a type at byte pos of a statement that is neither built in nor
// an enum.
func UnknownType(text string, typ Ref) error {
	return NewCodedError(sqlstate.UndefinedObject, text, typ.Pos, "unknown type "+typ.Name, typesHint, nil)
}
