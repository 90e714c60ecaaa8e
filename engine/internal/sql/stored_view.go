package sql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// ParseView parses the text of a view. Its names without a schema are those of public.
func ParseView(text string) (*syntax.Query, error) {
	text, marker := sqltext.CutMarker(catalog.DecodeView(text).Query)
	s, err := parseStored[*syntax.Select](text, marker.Version)
	if err != nil {
		return nil, err
	}
	s.Query.IsView, s.Query.Stored = true, &syntax.Stored{Version: marker.Version, Zone: marker.Zone}
	return s.Query, nil
}

// ParseMacro parses the text of a macro.
func ParseMacro(text string) (*syntax.CreateMacro, error) {
	text, marker := sqltext.CutMarker(text)
	m, err := parseStored[*syntax.CreateMacro](text, marker.Version)
	if err != nil {
		return nil, err
	}
	m.Query.Stored = &syntax.Stored{Version: marker.Version, Name: "macro " + m.Name.Name}
	return m, nil
}

func parseStored[S syntax.Statement](text string, version sqltext.Version) (s S, err error) {
	word, rest, _ := strings.Cut(text, " ")
	d, ok := syntax.ParseDialect(word)
	if ok {
		text = rest
	}
	st, err := ParserOf(d).ForVersion(version).ParseStored(text)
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
	text := storedText{Query: q, kind: "view", name: name, key: name, reader: b.readerIn(view), database: view.Database}
	o, err := b.bindStored(at, text, func(v *binder) (outcome, error) {
		v.depth = 0      // maxViews limits the nesting of views
		v.trying = false // a reader's TRY must not change which rows the view shows
		return v.bind(nil)
	})
	return o.rel, err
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
