package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/times"
)

// bindParams assigns the values to the parameters of the query.
func (b *binder) bindParams(args []syntax.Arg) (err error) {
	if b.params = b.Args; b.params == nil {
		b.params, err = b.Assign(args)
	}
	return err
}

// isParam reports whether a parameter stands at token i.
func (b *binder) isParam(i int) bool {
	_, ok := b.params[i]
	return ok
}

// isSlice reports whether x is a parameter whose value is a slice.
func (b *binder) isSlice(x plan.Expr) bool {
	c, _ := x.(*plan.Const)
	tok, ok := b.fromArgs[c]
	return ok && b.params[tok].List != nil
}

// duration returns the interval of token i, if that is a parameter whose value is a time.Duration.
func (b *binder) duration(i int) (_ column.Value, ok bool) {
	a := b.params[i]
	if a.Kind.Of != column.Interval || a.Value.Type != column.Int {
		return column.Value{}, false
	}
	return column.StringValue(times.Interval{Micros: a.Value.Int / 1000}.String()), true
}

// withDurations returns args with an interval for each time.Duration, if they have a time.
// Elsewhere a time.Duration is its nanoseconds.
func (b *binder) withDurations(args []plan.Expr) []plan.Expr {
	for i, x := range args {
		c, _ := x.(*plan.Const)
		if tok, ok := b.fromArgs[c]; ok {
			if v, ok := b.duration(tok); ok && slices.ContainsFunc(args, isTimeOrLength) {
				args = slices.Clone(args)
				args[i] = &plan.Const{Value: v, Kind: collate.Interval}
			}
		}
	}
	return args
}

func isTimeOrLength(x plan.Expr) bool {
	of := plan.KindOf(x).Of
	return of.IsTime() || of == column.Time || of == column.Interval
}

// argConstants returns Bound.Args.
func (b *binder) argConstants() map[*plan.Const]int {
	of, seen := map[*plan.Const]int{}, map[int]bool{}
	for c, tok := range b.fromArgs {
		of[c], seen[tok] = b.params[tok].Index, true
	}
	if len(seen) < len(b.params) {
		return nil
	}
	return of
}
