package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// choose returns LIST_SELECT or LIST_WHERE, whose second list has elements of the type want.
func (c *listCall) choose(want sqltype.Type) Expr {
	if t := ElementType(c.args[1], want); !t.IsUnknown() && t.Storage != want.Storage {
		c.check(nil, function.TypeErrorf(sqlstate.UndefinedFunction, "the second list of %s must be %s[], not %s",
			c.f.Name, want, TypeOf(c.args[1])))
	}
	return c.typed(c.listType(0), c.args...)
}

// resize returns LIST_RESIZE, for which a size that is NULL is 0.
func (c *listCall) resize() Expr {
	size := AsNumber(c.args[1])
	if size.Type() == column.String && !IsAlwaysNull(size) {
		c.check(nil, function.TypeErrorf(sqlstate.UndefinedFunction,
			"%s takes a number as the size, but %s is %s", c.f.Name, size, reportedType(size)))
	}
	t, filler := c.listType(0), TextConst("[]")
	if len(c.args) > 2 {
		filler = c.singleton(c.args[2], c.elem(0))
		t = sqltype.Merge(t, TypeOf(filler))
	}
	return c.typed(t, c.args[0], filler, c.apply("COALESCE", Convert(size, column.Int), IntConst(0)))
}
