package plan

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// NewPath returns the part of a nested value x at a path, which has the type t. A path of a path is
// one call.
func NewPath(x Expr, path jsontext.Path, t sqltype.Type) Expr {
	if of, before, _, ok := PathOf(x); ok {
		x, path = of, slices.Concat(before, path)
	}
	if args := CallOf(LookupFunc("STRING_SPLIT"), x); args != nil && len(path) == 1 && path[0].Array && t.Is(StringType) {
		return MustCall(function.SplitElement, args[0], args[1], IntConst(path[0].Index))
	}
	return TypedCall(function.Path, t, x, TextConst(path.String()), TypeArg(t))
}

// LengthOfSplit returns the length of a STRING_SPLIT as a call that makes no list, or nil if c is
// anything else.
func LengthOfSplit(c *Call) Expr {
	if c.Func != function.Cardinality {
		return nil
	}
	if args := CallOf(LookupFunc("STRING_SPLIT"), c.Args[0]); args != nil {
		return MustCall(function.SplitLength, args...)
	}
	return nil
}

// PathOf returns the arguments of the NewPath that made e. Unlike TypeOf, it works after rules.
func PathOf(e Expr) (x Expr, path jsontext.Path, t sqltype.Type, ok bool) {
	c, ok := e.(*Call)
	if !ok || c.Func != function.Path {
		return nil, nil, t, false
	}
	path, err := jsontext.ParsePath(ConstAt(c, 1).Str)
	if err == nil {
		t, err = sqltype.DecodeType(ConstAt(c, 2).Str)
	}
	return c.Args[0], path, t, err == nil
}

// pathString returns a path or a length as SQL, and "" for any other call.
func pathString(c *Call) string {
	if c.Func == function.Cardinality {
		return "LEN(" + c.Args[0].String() + ")"
	}
	x, path, _, ok := PathOf(c)
	if !ok {
		return ""
	}
	s := x.String()
	for _, step := range path {
		switch {
		case step.Array && step.Index >= 0:
			s += "[" + IntConst(step.Index+1).String() + "]"
		case step.Array:
			s += "[" + IntConst(step.Index).String() + "]"
		case function.IsIdentifier(step.Key) && !strings.Contains(step.Key, "."):
			s += "." + step.Key
		default:
			s += "[" + TextConst(step.Key).String() + "]"
		}
	}
	return s
}
