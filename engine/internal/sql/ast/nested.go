package ast

// Member is x.name, where x is no name. Names with dots between them are one Name.
type Member struct {
	Span
	X    Expr
	Name string
}

// Index is x[at].
type Index struct {
	Span
	X, At Expr
}

// Slice is x[from:to:step]. Each of the three may be nil.
type Slice struct {
	Span
	X, From, To, Step Expr
}

// List is [a, b] or ARRAY[a, b].
type List struct {
	Span
	Items []Expr
}

// Struct is {'a': x, b: y}, whose keys are each a *Name, or MAP {k: v}.
type Struct struct {
	Span
	Map          bool
	Keys, Values []Expr
}

// Named is an argument with a name: name := x, or name => x.
type Named struct {
	Span
	Name string
	X    Expr
}

// Lambda is an argument of the form lambda x, i: body, x -> body, or (x, i) -> body.
type Lambda struct {
	Span
	Params []*Name
	Body   Expr
}

// Elements is a list after IN, or in the parentheses of ANY or ALL. One whose values are written
// out is a *Row instead.
type Elements struct {
	Span
	X Expr
}
