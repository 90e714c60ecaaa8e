package function

import "github.com/eau2db/eau2/column"

// Let evaluates its body once for each row, so the body can use an argument many times at the cost
// of one. It has the arguments of a function with a lambda, with an empty list. It has no kernel:
// package eval computes it.
var Let = &Func{Name: "LET IN", Class: "let", Overloads: overloads(
	letOf(column.Bool), letOf(column.Int), letOf(column.Float), letOf(column.String))}

func letOf(result column.Type) Overload {
	args := []column.Type{column.String, column.String, column.String}
	return Overload{Args: args, Result: result, NullSafe: true, Nested: true}.safe()
}
