package sql

import (
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// valueOf returns the value of a literal or parameter.
func (b *binder) valueOf(l *ast.Literal) (column.Value, error) {
	switch l.Kind {
	case ast.Param:
		a := b.params[l.Lo]
		if a.Set != nil {
			return column.Value{}, b.Errorf(l.Lo, "", "a set can only be the right side of IN: x IN ?")
		} else if a.Code != nil {
			return column.Value{}, b.Errorf(l.Lo, "", "a DataFrame can only stand for a table: (FROM ?)")
		} else if a.List != nil {
			a.Value, _ = nested.ListOf(a.List, a.Kind)
		}
		return a.Value, nil
	case ast.Number:
		return b.number(l, l.Prefix)
	case ast.String:
		return column.StringValue(l.Text), nil
	case ast.Hex:
		bytes, _ := hex.DecodeString(l.Text) // the scanner has checked the digits
		return column.StringValue(string(bytes)), nil
	case ast.Time:
		text := b.inZone(stringConst(l.Text), b.kindOf(l).Type())
		return b.dateLiteral(l.Hi, strings.ToLower(l.Prefix), textOfConst(text))
	case ast.Null:
		return column.Null(column.Bool), nil
	}
	return column.BoolValue(l.Kind == ast.True), nil
}

// stringOf returns the text of a literal or parameter, and whether it is a string.
func (b *binder) stringOf(l *ast.Literal) (text string, ok bool) {
	if l.Kind == ast.Param {
		return b.ParamString(l.Lo)
	}
	return l.Value(), l.Kind == ast.String
}

// constantList has the values of the right side of IN, and the token of each.
type constantList struct {
	consts []plan.Const
	toks   []int
	left   sqltype.Type // the type of the left side
}

// inConstants returns the values of the right side of IN, and the token of each, if it has a long
// list or a parameter with several values.
func (b *binder) inConstants(left plan.Expr, right []ast.Expr) (list []plan.Expr, toks []int, err error) {
	several, size := false, 0
	for _, e := range right {
		switch e := e.(type) {
		default:
			return nil, nil, nil // an expression
		case *ast.Constants:
			several, size = true, size+(e.Hi-e.Lo)/2
		case *ast.Literal:
			values := b.params[e.Lo].List
			several, size = several || values != nil, size+max(len(values), 1)
		}
	}
	if !several {
		return nil, nil, nil
	}
	all := constantList{make([]plan.Const, 0, size), make([]int, 0, size), plan.TypeOf(left)}
	for _, e := range right {
		if err := b.addConstants(&all, e); err != nil {
			return nil, nil, err
		}
	}
	list = make([]plan.Expr, len(all.consts))
	for i := range list {
		list[i] = &all.consts[i]
	}
	return list, all.toks, nil
}

// addConstants adds the values of an *ast.Literal or *ast.Constants.
func (b *binder) addConstants(to *constantList, e ast.Expr) error {
	if l, ok := e.(*ast.Literal); ok {
		return b.addLiteral(to, l)
	}
	for l := range b.Constants(start(e)) {
		if len(to.toks)&0xffff == 0 && b.ctx.Err() != nil {
			return b.ctx.Err()
		}
		if err := b.addLiteral(to, &l); err != nil {
			return err
		}
	}
	return nil
}

// addLiteral adds the value of a constant, or the values of a parameter.
func (b *binder) addLiteral(to *constantList, l *ast.Literal) (err error) {
	values := make([]column.Value, 1)
	if l.Kind == ast.Param && b.params[l.Lo].List != nil {
		values = b.params[l.Lo].List
	} else if values[0], err = b.valueOf(l); err != nil {
		return err
	}
	arg := b.params[l.Lo]
	for i, v := range values {
		c := plan.Const{Value: v}
		if v.Type == column.String {
			c.Kind = b.kindOf(l)
		}
		if isOpen := arg.Go != nil || to.left.Storage == column.String; isOpen && l.Kind == ast.Param {
			b.convertInList(&c, arg, i, to.left)
		}
		to.consts, to.toks = append(to.consts, c), append(to.toks, l.Lo)
	}
	return nil
}

// convertInList converts c, value i of a parameter, for the left side of IN. A list may be long, so
// its constants are not in fromArgs, and later count as literals.
func (b *binder) convertInList(c *plan.Const, a syntax.Arg, i int, left sqltype.Type) {
	if v, k, ok := a.Argument().Element(i).As(left, b.zone.name, b.warnOfArg); ok {
		*c = plan.Const{Value: v, Kind: k}
	}
	if c.Value.Type == column.String && left.Sub == sqltype.Blob { // the value has no escapes
		c.Kind = blobType.Kind
	}
}

// row sets values to a row of constants, which opens at token i, for the given columns.
func (b *binder) row(values []column.Value, i int, columns []int) error {
	n := 0
	for l := range b.Constants(i) {
		if n < len(columns) {
			if err := b.storeLiteral(&values[n], &l, columns[n]); err != nil {
				return err
			}
		}
		n++
	}
	if n != len(columns) {
		return b.CodedErrorf(sqlstate.SyntaxError, i, "", "a row has %s, for %s", syntax.Count(n, "value"),
			syntax.Count(len(columns), "column"))
	}
	return nil
}

// storeLiteral sets v to what a column of the table stores for l.
func (b *binder) storeLiteral(v *column.Value, l *ast.Literal, col int) (err error) {
	name, t := b.Target.Columns[col].Name, b.Target.Type(col)
	b.longNumbers = t.Of.IsNumber()
	*v, err = b.valueOf(l)
	b.longNumbers = false
	if err != nil {
		return err
	}
	at, isParam := l.Lo, l.Kind == ast.Param
	var given sqltype.Kind // the kind of an argument
	if isParam {
		b.wantAt(at, t.Seen())
		if a := b.params[at]; a.List == nil {
			given = a.Kind
		}
		if converted, k, ok := b.params[at].Argument().AsStored(t, b.zone.name, b.warnOfArg); ok {
			*v, given = converted, k
		} else if b.zone.exists() && t.HasTimes() && !b.isRespelled(l, &t) {
			*v = b.paramInZone(*v, at, col)
		}
	}
	needsCast := v.Type != t.Seen().Storage || t.Storage == column.String && b.isRespelled(l, &t)
	widens := v.Type == column.Int && t.Storage == column.Float
	if needsCast && !widens && b.strictCasts() {
		c := &plan.Const{Value: *v}
		if l.Kind == ast.Time && !t.Of.IsTime() && b.zone.exists() {
			c.Kind = b.kindOf(l)
		} else if !isParam {
			c = b.numberConst(*v, l.Value())
		} else if given.Of == column.Decimal { // it must not be rounded like a FLOAT
			c.Kind = given
		}
		x, err := b.convertFor(c, col)
		if _, isCall := x.(*plan.Call); isCall && (t.IsNested() || isNumberCheck(x)) {
			*v, err = eval.Cell(x, name, b.losses)
		} else if err == nil {
			*v, err = eval.Constant(x)
		}
		if err != nil {
			return b.Wrap(at, "", fmt.Errorf("column %s: %w", name, err))
		}
	}
	isPlain := l.Kind == ast.Number && l.Prefix == "" || l.Kind == ast.String
	fits := v.Type == t.Storage && !t.Seen().IsWide() && !t.Is(uuidType)
	if isPlain && fits {
		return nil
	}
	written := *v
	if *v, err = t.Convert(*v); err != nil {
		return b.Wrap(at, b.wideningFor(&plan.Const{Value: written}, col), fmt.Errorf("column %s: %w", name, err))
	}
	*v = withWrittenScale(*v, t, l)
	return nil
}

// isRespelled reports whether convert may change the text of l for a column of the type t.
func (b *binder) isRespelled(l *ast.Literal, t *sqltype.Type) bool {
	switch {
	case l.Kind == ast.Param:
		a := b.params[l.Lo]
		isString := a.Go == nil && a.List == nil && a.Kind.IsPlain()
		return isString && t.Depth() > 0 && b.Dialect.Rules().AssignsAsCasts
	case l.Kind == ast.Time, t.Of.IsTime():
		return true
	case t.Of == column.NoKind:
		return l.Kind == ast.String && t.Sub == sqltype.Blob
	case t.Of == column.Interval:
		return strings.HasPrefix(l.Text, "-")
	case t.IsNested():
		return !t.IsAnyJSON()
	}
	return b.zone.exists() && t.HasTimes()
}
