package sql

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// constantAt returns the value of the constant at token i, as AfterConstant takes it.
func (b *binder) constantAt(i int) (column.Value, error) {
	switch {
	case b.Kind(i) == syntax.OpToken:
		return b.number(i+1, b.Raw(i))
	case b.Kind(i) == syntax.WordToken && b.Kind(i+1) == syntax.StringToken:
		text := b.inZone(stringConst(b.Value(i+1)), b.kindAt(i).Type())
		return b.dateLiteral(i+1, strings.ToLower(b.Raw(i)), textOfConst(text))
	}
	return b.literalAt(i)
}

// literalAt returns the value of token i, a literal or parameter.
func (b *binder) literalAt(i int) (column.Value, error) {
	switch b.Kind(i) {
	case syntax.ParamToken:
		switch a := b.params[i]; {
		case a.Set != nil:
			return column.Value{}, b.Errorf(i, "", "a set can only be the right side of IN: x IN ?")
		case a.List != nil:
			v, _ := nested.ListOf(a.List, a.Kind)
			return v, nil
		}
		return b.params[i].Value, nil
	case syntax.NumberToken:
		return b.number(i, "")
	case syntax.HexToken:
		r := b.Raw(i)
		s, err := hex.DecodeString(r[2 : len(r)-1])
		if err != nil {
			return column.Value{}, b.CodedErrorf(sqlstate.InvalidTextRepresentation, i, "", "malformed hexadecimal string")
		}
		return column.StringValue(string(s)), nil
	case syntax.StringToken, syntax.DoubleQuotedToken:
		return column.StringValue(b.Value(i)), nil
	case syntax.WordToken:
		switch {
		case b.Is(i, "true"):
			return column.BoolValue(true), nil
		case b.Is(i, "false"):
			return column.BoolValue(false), nil
		case b.Is(i, "null"):
			return column.Null(column.Bool), nil
		}
	}
	return column.Value{}, b.CodedErrorf(sqlstate.FeatureNotSupported, i, "", "unsupported literal")
}

// inConstants returns the values of the right side of IN, and the token of each, if it has a long
// list or a parameter with several values.
func (b *binder) inConstants(right []ast.Expr) (list []plan.Expr, toks []int, err error) {
	several := false
	var values []column.Value
	for _, e := range right {
		i := start(e)
		switch e.(type) {
		default:
			return nil, nil, nil // an expression
		case *ast.Constants:
			several = true
			values = slices.Grow(values, (b.Mate(i)-i)/2)
			toks = slices.Grow(toks, (b.Mate(i)-i)/2)
			for end := b.Mate(i); i+1 < end; {
				if len(values)&0xffff == 0 && b.ctx.Err() != nil {
					return nil, nil, b.ctx.Err()
				}
				i++
				if values, toks, err = b.appendConstant(values, toks, i); err != nil {
					return nil, nil, err
				}
				i = b.AfterConstant(i)
			}
		case *ast.Literal:
			several = several || b.Kind(i) == syntax.ParamToken && b.params[i].List != nil
			if values, toks, err = b.appendConstant(values, toks, i); err != nil {
				return nil, nil, err
			}
		}
	}
	if !several {
		return nil, nil, nil
	}
	consts := make([]plan.Const, len(values))
	list = make([]plan.Expr, len(values))
	for i, v := range values {
		consts[i].Value = v
		if v.Type == column.String {
			consts[i].Kind = b.kindAt(toks[i])
		}
		list[i] = &consts[i]
	}
	return list, toks, nil
}

// appendConstant appends the value of the constant at token i, or the values of a parameter, and
// their token.
func (b *binder) appendConstant(values []column.Value, toks []int, i int) ([]column.Value, []int, error) {
	if b.Kind(i) == syntax.ParamToken && b.params[i].List != nil {
		list := b.params[i].List
		return append(values, list...), append(toks, slices.Repeat([]int{i}, len(list))...), nil
	}
	v, err := b.constantAt(i)
	return append(values, v), append(toks, i), err
}

// row sets values to a row of constants, which opens at token i, for the given columns.
func (b *binder) row(values []column.Value, i int, into collate.Schema) (err error) {
	n, columns := 0, into.Columns
	for at, end := i+1, b.Mate(i); at < end; at++ {
		if n++; n <= len(columns) {
			v, of := &values[n-1], &columns[n-1]
			b.wantAt(at, into.Type(n-1))
			b.longNumbers = into.Kinds.At(n - 1).Of.IsNumber()
			*v, err = b.constantAt(at)
			b.longNumbers = false
			if err != nil {
				return err
			}
			if d, ok := b.duration(at); ok && into.Kinds.At(n-1).Of == column.Interval {
				*v = d
			}
			t := into.Type(n - 1)
			if b.Kind(at) == syntax.ParamToken && b.zone.exists() && t.Of.IsTime() {
				*v = b.paramInZone(at, t)
			}
			hasTimes := t.Of.IsTime() || b.zone.exists() && t.HasTimes()
			isSpelled := (hasTimes || t.IsList()) && b.Kind(at) != syntax.ParamToken || t.Is(blobType) && b.Kind(at) == syntax.StringToken
			if b.strictCasts() && (v.Type != t.Seen().Storage || isSpelled) {
				c := &plan.Const{Value: *v}
				if b.Kind(at) != syntax.ParamToken {
					c = b.numberConst(*v, b.Value(b.AfterConstant(at)-1))
				}
				x, err := b.stored(c, t)
				if err == nil {
					*v, err = eval.Constant(x)
				}
				if err != nil {
					return b.Wrap(at, "", fmt.Errorf("column %s: %w", of.Name, err))
				}
			}
			if plain := b.Kind(at) == syntax.NumberToken || b.Kind(at) == syntax.StringToken; !plain || v.Type != of.Type || t.StoresDigits() || t.Is(uuidType) {
				if *v, err = t.Convert(*v); err != nil {
					return b.Wrap(at, "", fmt.Errorf("column %s: %w", of.Name, err))
				}
				*v = b.withWrittenScale(*v, t, b.AfterConstant(at)-1)
			}
		}
		at = b.AfterConstant(at)
	}
	if n != len(columns) {
		return b.CodedErrorf(sqlstate.SyntaxError, i, "", "a row has %s, for %s", syntax.Count(n, "value"),
			syntax.Count(len(columns), "column"))
	}
	return nil
}
