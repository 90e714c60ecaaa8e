package plan

import (
	"errors"
	"slices"
	"strings"
)

// Label says which step of a DataFrame a call, a cast or an aggregate comes from. It changes only
// errors. It is a part of the expression, so it moves with it when rules merge the steps.
type Label struct {
	Step     string // the method, such as With
	Column   string // the column that it computes, or ""
	Operands string // the columns that it reads, or ""
}

// Wrap adds l to an error, unless that has a label already. Both may be nil.
func (l *Label) Wrap(err error) error {
	if l == nil || err == nil || errors.As(err, new(*labeledError)) {
		return err
	}
	return &labeledError{l, err}
}

type labeledError struct {
	label *Label
	err   error
}

func (e *labeledError) Unwrap() error { return e.err }

func (e *labeledError) Error() string {
	var where []string
	if e.label.Column != "" {
		where = append(where, "in column "+e.label.Column)
	}
	if e.label.Operands != "" {
		where = append(where, "at "+e.label.Operands)
	}
	text := e.label.Step + ": " + e.err.Error()
	if where == nil {
		return text
	}
	return text + " (" + strings.Join(where, ", ") + ")"
}

// LabelOf returns the label of e itself, or nil.
func LabelOf(e Expr) *Label {
	switch e := e.(type) {
	case *Call:
		return e.Label
	case *Cast:
		return e.Label
	}
	return nil
}

// InheritLabel returns e, which replaces old, with the label of old on its new calls and casts.
func InheritLabel(old, e Expr) Expr {
	l := LabelOf(old)
	if l == nil || LabelOf(e) != nil {
		return e
	}
	return labeling{label: l, done: map[Expr]Expr{}}.expr(e)
}

// labeling gives one label to the calls and casts of an expression that have none.
type labeling struct {
	label *Label
	plans Labeler // nil if the label is inherited
	done  map[Expr]Expr
}

func (l labeling) expr(e Expr) Expr {
	switch e := e.(type) {
	case nil, *Column, *Const:
		return e
	case *Call:
		if l.plans == nil && e.Func.IsUser() { // the error of a failed subquery has its own position
			return e
		}
	}
	if LabelOf(e) != nil {
		return e
	}
	if known := l.done[e]; known != nil {
		return known
	}
	r, _ := MapChildren(e, func(x Expr) (Expr, error) { return l.expr(x), nil })
	switch x := r.(type) {
	case *Call:
		c := *x
		c.Label = l.label
		if IsLet(x) { // the errors of a lambda pass through its call
			c.Body = l.expr(x.Body)
		}
		r = &c
	case *Cast:
		c := *x
		c.Label = l.label
		r = &c
	case *Subquery:
		if l.plans != nil {
			c := *x
			c.Plan = l.plans.Label(x.Plan, l.label.Step, map[int]string{0: l.label.Column})
			r = &c
		}
	}
	l.done[e] = r
	return r
}

// Labeler labels the steps of one query, each after its inputs. It has the result for each operator
// that it has seen, so that shared operators stay shared.
type Labeler map[Node]Node

// Label returns n with labels in the operators that belong to no earlier step. names says which
// column of the step each column of n is computed for.
func (l Labeler) Label(n Node, step string, names map[int]string) Node {
	if known := l[n]; known != nil {
		return known
	}
	r := MapInputs(n, func(in Node) Node {
		if known := l[in]; known != nil {
			return known
		}
		return l.Label(in, step, namesOfInput(n, names))
	})
	r = l.operator(r, step, names)
	l[n], l[r] = r, r
	return r
}

// namesOfInput translates the names of Labeler.Label for the inputs of n.
func namesOfInput(n Node, names map[int]string) map[int]string {
	switch n := n.(type) {
	case *Filter, *Sort, *Limit, *Window, *Union:
		return names
	case *Project:
		below := map[int]string{}
		for i, e := range slices.Backward(n.Exprs) {
			EachColumn(e, func(c *Column) { below[c.Index] = names[i] })
		}
		return below
	}
	return nil
}

// operator labels the expressions of n itself.
func (l Labeler) operator(n Node, step string, names map[int]string) Node {
	nameOf := map[Expr]string{}
	name := func(es []Expr) {
		for i, e := range es {
			if !IsColumn(e) {
				nameOf[e] = names[i]
			}
		}
	}
	labelAgg := func(g *Agg, col int) {
		g.Label = &Label{step, names[col], operandNames(step, g.Args...)}
		for _, x := range g.Args {
			nameOf[x] = names[col]
		}
	}
	switch old := n.(type) {
	case *Project:
		name(old.Exprs)
	case *Aggregate:
		name(old.Keys)
		a := *old
		a.Aggs = slices.Clone(a.Aggs)
		for i := range a.Aggs {
			labelAgg(&a.Aggs[i], len(a.Keys)+i)
		}
		n = &a
	case *Window:
		w, width := *old, WidthOf(old.Input)
		w.Calls = slices.Clone(w.Calls)
		for i := range w.Calls {
			labelAgg(&w.Calls[i].Agg, width+i)
		}
		n = &w
	}
	return MapExprs(n, func(e Expr) Expr { return l.expr(e, step, nameOf[e]) })
}

// expr labels a whole expression. Each condition of an AND or OR names only its own operands.
func (l Labeler) expr(e Expr, step, name string) Expr {
	switch e.(type) {
	case *Column, *Const:
		return e
	case *Logic:
		e, _ = MapChildren(e, func(x Expr) (Expr, error) { return l.expr(x, step, name), nil })
		return e
	}
	return labeling{&Label{step, name, operandNames(step, e)}, l, map[Expr]Expr{}}.expr(e)
}

// HiddenPrefix starts the names of the columns and tables that a DataFrame adds for its own use.
const HiddenPrefix = "hidden:"

// operandName returns the name of c as the user of a step knows it, or "" if c is hidden.
func operandName(step string, c *Column) string {
	name := c.Name
	hasTable := strings.HasSuffix(step, "Join") || strings.HasPrefix(name, HiddenPrefix)
	if _, own, ok := strings.Cut(name, "."); ok && hasTable {
		name = own
	}
	if strings.Contains(name, HiddenPrefix) {
		return ""
	}
	return name
}

// operandNames lists the first columns that some expressions of a step read.
func operandNames(step string, es ...Expr) string {
	const most = 5
	var all []string
	for _, e := range es {
		EachColumn(e, func(c *Column) {
			name := operandName(step, c)
			if name != "" && len(all) <= most && !slices.Contains(all, name) {
				all = append(all, name)
			}
		})
	}
	if len(all) > most {
		all[most] = "…"
	}
	return strings.Join(all, ", ")
}
