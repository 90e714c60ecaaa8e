package sql

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/contract"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
)

// ParseView parses the text of a view. Its names without a schema are those of public.
func ParseView(text string) (*syntax.Query, error) {
	text, version := sqltext.CutVersion(catalog.DecodeView(text).Query)
	s, err := parseStored[*syntax.Select](text)
	if err != nil {
		return nil, err
	}
	s.Query.IsView, s.Query.Stored = true, &syntax.Stored{Version: version}
	return s.Query, nil
}

// ParseMacro parses the text of a macro.
func ParseMacro(text string) (*syntax.CreateMacro, error) {
	text, version := sqltext.CutVersion(text)
	m, err := parseStored[*syntax.CreateMacro](text)
	if err != nil {
		return nil, err
	}
	m.Query.Stored = &syntax.Stored{Version: version, Name: "macro " + m.Name.Name}
	return m, nil
}

func parseStored[S syntax.Statement](text string) (s S, err error) {
	word, rest, _ := strings.Cut(text, " ")
	d, ok := syntax.ParseDialect(word)
	if ok {
		text = rest
	}
	st, err := ParserOf(d).ParseStored(text)
	if s, ok = st.(S); err == nil && !ok {
		err = fmt.Errorf("%s is not a query", st.Properties().Kind)
	}
	return s, err
}

// maxViews is how many views may be between a query and a table.
const maxViews = 200

// view binds the query of a view, whose name is at token at. It was made with some columns.
func (b *binder) view(at int, name string, view contract.Traits, columns []column.Field) (*rel, error) {
	if slices.Contains(b.views, name) {
		return nil, b.Errorf(at, "", "view %s uses itself", name).Because(errUsesItself)
	}
	if len(b.views) >= maxViews {
		return nil, b.CodedErrorf(sqlstate.ProgramLimitExceeded, at, syntax.MaterializeHint,
			"more than %d views, each of which uses the next", maxViews)
	}
	q, err := ParseView(view.View)
	if err != nil {
		return nil, b.within(at, "view", name, err)
	}
	q.Stored.Name, q.Stored.Columns = "view "+name, columns
	cat, tables := b.cat, b.tables
	if view.Database != "" {
		cat, tables = inDatabase(b.cat, view.Database), map[string]plan.Table{}
	}
	o, err := b.readNested(q, 0, func(reading syntax.Reading) (outcome, error) {
		v := b.nested(q, name)
		v.reader, v.cat, v.tables, v.reading = b.readerIn(view), cat, tables, reading
		return v.bind(nil)
	})
	if err != nil {
		return nil, b.within(at, "view", name, err)
	}
	b.warnings = append(b.warnings, o.binder.warnings...)
	return o.rel, b.charge(at, b.budget-o.binder.budget)
}

// BindView is Bind for the query of a view.
func BindView(ctx context.Context, view plan.Table, cat Catalogue) (*Bound, error) {
	q, err := ParseView(view.Traits().View)
	if err != nil {
		return nil, err
	}
	q.Stored.Name, q.Stored.Columns = "view "+view.Name(), view.Fields()
	b := newBinder(ctx, q, inDatabase(cat, view.Traits().Database))
	b.reader = b.readerIn(view.Traits())
	return b.bindStatement(nil)
}

// readerIn returns whose rights count in a view: those of its owner, if the engine stores it.
func (b *binder) readerIn(view contract.Traits) access.Reader {
	if view.BaseID == "" || view.Database != "" {
		return b.reader
	}
	return access.Reader{InView: true, Owner: view.Owner}
}

// nested returns the binder for the text of a view or macro that b uses.
func (b *binder) nested(q *syntax.Query, name string) *binder {
	v := newBinder(b.ctx, q, b.cat)
	v.tables, v.once, v.budget, v.views = b.tables, b.once, b.budget, append(slices.Clone(b.views), name)
	v.defining, v.runsCTEs, v.allowed, v.fallback, v.inBranch = b.defining, b.runsCTEs, b.allowed, b.fallback, b.inBranch
	v.untyped, v.varies, v.showsTypes, v.allMembers = b.untyped, b.varies, b.showsTypes, b.allMembers
	v.reader = b.reader
	return v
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
