package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// NewPath returns the part of a nested value x at a path, which has the type t. A path of a path is
// one call.
func NewPath(x Expr, path jsontext.Path, t collate.Type) Expr {
	if of, before, _, ok := PathOf(x); ok {
		x, path = of, slices.Concat(before, path)
	}
	if args := callOf(lookup("STRING_SPLIT"), x); args != nil && len(path) == 1 && path[0].Array && t == stringType {
		return mustCall(function.SplitElement, args[0], args[1], integer(path[0].Index))
	}
	return TypedCall(function.Path, t, x, text(path.String()), TypeArg(t))
}

// PathOf returns the arguments of the NewPath that made e. Unlike TypeOf, it works after rules.
func PathOf(e Expr) (x Expr, path jsontext.Path, t collate.Type, ok bool) {
	c, ok := e.(*Call)
	if !ok || c.Func != function.Path {
		return nil, nil, t, false
	}
	path, err := jsontext.ParsePath(constAt(c, 1).Str)
	if err == nil {
		t, err = collate.DecodeType(constAt(c, 2).Str)
	}
	return c.Args[0], path, t, err == nil
}
