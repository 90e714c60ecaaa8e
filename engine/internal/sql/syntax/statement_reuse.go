package syntax

import "slices"

// Reusable is a parsed query or Change that can run any number of times, with other values of its
// parameters. Any number of goroutines may use it.
type Reusable struct{ st Statement }

// Reuse returns st without its values. ok is false for other kinds of statements, and if a value
// affected how st was parsed.
func Reuse(st Statement) (r Reusable, ok bool) {
	q := queryOf(st)
	if q == nil || q.parsedArgs || q.original != "" && slices.ContainsFunc(q.all, func(t token) bool { return t.kind == paramToken }) {
		return r, false
	}
	return Reusable{withTokens(st, func(s *Tokens) { s.Args, s.given = nil, nil })}, true
}

// Suits reports whether the text means the same statement with these values.
func (r Reusable) Suits(args []Arg) bool {
	q := queryOf(r.st)
	if hasNamedArg(args) {
		return !q.dollarNames
	}
	return !q.namedIndex && !q.dollarParams
}

// With returns the statement as ParseWithin returns it for these values.
func (r Reusable) With(args []Arg) (Statement, error) {
	assigned, err := queryOf(r.st).Assign(args)
	if err != nil {
		return nil, err
	}
	return withTokens(r.st, func(s *Tokens) { s.Args = assigned }), nil
}

// Statement returns the statement without values.
func (r Reusable) Statement() Statement { return r.st }

// Select returns the statement without values if it is a query, and else nil. It is always the
// same.
func (r Reusable) Select() *Select {
	s, _ := r.st.(*Select)
	return s
}

func queryOf(st Statement) *Query {
	switch st := st.(type) {
	case *Select:
		return st.Query
	case *Change:
		return st.query
	}
	return nil
}

// withTokens returns a copy of a query or Change, with a source of its own that change has changed.
func withTokens(st Statement, change func(*Tokens)) Statement {
	q := *queryOf(st)
	s := *q.Tokens
	q.Tokens = &s
	change(&s)
	old, ok := st.(*Change)
	if !ok {
		return &Select{Query: &q}
	}
	c := *old
	c.query = &q
	return &c
}
