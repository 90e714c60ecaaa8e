package ast

// Describe is DESCRIBE or SUMMARIZE as the body of a query.
type Describe struct {
	Span
	Of        Node // see Select.From
	Summarize bool
}

// Show is a SHOW statement as the body of a query.
type Show struct {
	Span
	Statement any // a syntax.Statement
}
