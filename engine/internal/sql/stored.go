package sql

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
)

// storedText is SQL that a statement uses but does not contain: a view, a macro, a formula or a
// default. Its Query has its dialect.
type storedText struct {
	*syntax.Query
	kind, name string // errors call the text so: "view", "v"
	key        string // the name of a view or macro in the catalogue
	reader     access.Reader
	database   string     // the attached database whose objects the text names, or ""
	macro      *expansion // the parameters and their arguments; may be nil
	// keepsZone gives the text the zone of the place that uses it, whatever its own dialect is.
	keepsZone bool
}

// bindBody binds stored SQL with the binder of its text.
type bindBody func(v *binder) (outcome, error)

// bindStored binds a text that b uses at token at. It calls body for each reading that it tries.
func (b *binder) bindStored(at int, text storedText, body bindBody) (outcome, error) {
	around := b.inherited
	around.reader, around.views = text.reader, append(slices.Clip(b.views), text.key)
	if !text.keepsZone {
		around.zone = b.zoneIn(text.Dialect)
	}
	if text.database != "" {
		around.cat, around.tables = inDatabase(b.cat, text.database), map[string]plan.Table{}
	}
	budget, warnings := b.budget, slices.Clip(b.warnings)
	o, err := b.readNested(text, func(reading syntax.Reading) (outcome, error) {
		v := b.binderFor(text.Query, around)
		v.reading, v.macro, v.inExpr = reading, text.macro, true
		o, err := body(v)
		o.binder, o.budget, o.warnings = v, b.budget, b.warnings
		b.budget, b.warnings = budget, warnings // only the chosen reading counts
		return o, err
	})
	if err != nil {
		return outcome{}, b.within(at, text.kind, text.name, err)
	}
	b.budget, b.warnings = o.budget, o.warnings
	return o, nil
}

// defaultOf is what within calls the default of a column.
const defaultOf = "the default of"

// within returns an error in the text of a view, a macro or a default at its name.
func (b *binder) within(at int, what, name string, err error) error {
	msg, hint := err.Error(), ""
	if e := (*syntax.Error)(nil); errors.As(err, &e) {
		msg, hint = e.Msg, e.Hint
	}
	if !errors.As(err, new(namedError)) { // the name of one that this one uses says more
		msg = what + " " + name + ": " + msg
	}
	e := b.Errorf(at, hint, "%s", msg)
	e.Err = syntax.NestedCause(err)
	if what != defaultOf {
		e.Err = Named(e.Err)
	}
	return e
}
