package load

import (
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// fitsIn returns the readoptions.Hooks.NewFit of a dialect. Unlike a converter, it gives the same
// answer whatever the table and the options make of a bad value.
func (l *Loader) fitsIn(dialect string) func(sqltype.Type) func(string) bool {
	if l.BindCast == nil {
		return nil
	}
	return func(to sqltype.Type) func(string) bool {
		x, err := l.BindCast(dialect, "", sqltype.Type{Storage: column.String}, to, true)
		if err != nil || to.Of == column.JSON || to.IsAnyJSON() {
			return jsontext.Valid
		}
		cast := eval.New(lower.Expr(x))
		return func(text string) bool {
			b := vector.NewBatch(1, []*vector.Vec{{Type: column.String, Str: []string{text}}})
			b.Losses = new(loss.Tally)
			out, err := cast.Eval(b)
			return err == nil && out.Value(0).Valid
		}
	}
}

// awaitNames prepares for a list of types, whose columns get their names only when the reader has
// found the header. All copies of o share what the hook then changes.
func (o *Options) awaitNames() {
	if o.SQL.TypeList == nil {
		return
	}
	listed := o.Types
	o.Types, o.Kinds = slices.Clone(listed), maps.Clone(o.Kinds)
	o.SQL.Hooks.Named = func(fields []column.Field, kinds map[string]column.TextKind) error {
		if len(listed) > len(fields) {
			return fmt.Errorf("there are %d types for %d columns", len(listed), len(fields))
		}
		for i, c := range listed {
			name := fields[i].Name
			o.Types[i].Name = name
			addAlias(kinds, c.Name, name)
			addAlias(o.Logical, c.Name, name)
			addAlias(o.SQL.Casts.Types, c.Name, name)
		}
		return nil
	}
}

// addAlias gives the value of a key to another, unless that has one.
func addAlias[T any](m map[string]T, key, alias string) {
	_, isTaken := m[alias]
	if v, ok := m[key]; ok && !isTaken {
		m[alias] = v
	}
}
