package sql

import (
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// namesUser reports whether a function returns a role of the session. Unless a column has its name,
// it needs no parentheses.
func namesUser(name string) bool {
	return syntax.KeywordIn(name, "current_user", "current_role", "session_user")
}

// unknownUser stands for such a function in a default that is only checked. INSERT binds it anew.
func unknownUser() plan.Expr {
	fail := func([]*vector.Vec, *vector.Vec) error { return errors.New("CURRENT_USER needs a session") }
	f := &function.Func{
		Name: "current_user", Class: function.Closure, Varies: function.PerRow,
		Overloads: []function.Overload{{Result: column.String, Eval: fail}},
	}
	return &plan.Call{Func: f, Overload: &f.Overloads[0]}
}
