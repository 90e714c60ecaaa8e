package sql

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ViewText returns the query as the text of a view, for ParseView. It begins with the dialect,
// unless that is Standard.
func (q *Query) ViewText() string {
	if q.dialect == Standard {
		return q.Text()
	}
	return q.dialect.String() + " " + q.Text()
}

// ParseView parses the text of a view.
func ParseView(text string) (*Query, error) {
	word, rest, _ := strings.Cut(text, " ")
	d, ok := ParseDialect(word)
	if ok {
		text = rest
	}
	st, err := d.Parse(text)
	if err != nil {
		return nil, err
	}
	s, ok := st.(*Select)
	if !ok {
		return nil, fmt.Errorf("%s is not a query", st.Properties().Kind)
	}
	return s.Query, nil
}

// maxViews is how many views may be between a query and a table.
const maxViews = 200

// view binds the query of a view, whose name is at token at.
func (b *binder) view(at int, name, text string) (*rel, error) {
	if slices.Contains(b.views, name) {
		return nil, b.errorf(at, "", "view %s uses itself", name)
	}
	if len(b.views) == maxViews {
		return nil, b.errorf(at, materializeHint, "more than %d views, each of which uses the next", maxViews)
	}
	q, err := ParseView(text)
	if err != nil {
		return nil, b.inView(at, name, err)
	}
	v := newBinder(b.ctx, q, b.cat)
	v.tables, v.once, v.budget, v.views = b.tables, b.once, b.budget, append(slices.Clone(b.views), name)
	v.untyped, v.varies, v.showsTypes = b.untyped, b.varies, b.showsTypes
	if err := v.bindParams(nil); err != nil {
		return nil, b.inView(at, name, err)
	}
	r, err := v.query(q.body, nil)
	if err != nil {
		return nil, b.inView(at, name, err)
	}
	b.warnings = append(b.warnings, v.warnings...)
	return r, b.charge(at, b.budget-v.budget)
}

// inView returns an error of the query of a view at the name of the view.
func (b *binder) inView(at int, name string, err error) error {
	msg, hint := err.Error(), ""
	if e := (*Error)(nil); errors.As(err, &e) {
		msg, hint = e.Msg, e.Hint
	}
	if !strings.HasPrefix(msg, "view ") { // the name of a view that this one uses says more
		msg = "view " + name + ": " + msg
	}
	e := b.errorf(at, hint, "%s", msg)
	e.Err = err
	return e
}
