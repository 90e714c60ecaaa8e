package sql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The directory month=01 gives an INT, but people compare it with the text that they see there, and
// other programs make it a string.

// stringsAsNumbers makes numbers of the strings among the operands of a comparison with an INT that
// is no constant: of literals that are whole numbers, and beside a partition column of all.
func (b *binder) stringsAsNumbers(xs []plan.Expr) {
	at := slices.IndexFunc(xs, func(x plan.Expr) bool {
		_, constant := x.(*plan.Const)
		return x.Type() == column.Int && !constant
	})
	if at < 0 || !slices.ContainsFunc(xs, isText) || plan.CommonKind(xs...).Of != column.NoKind {
		return
	}
	partition := b.isPartitionColumn(xs[at])
	for i, x := range xs {
		c, constant := x.(*plan.Const)
		_, parameter := b.fromArgs[c] // a cached plan would keep its number; none has files
		switch {
		case !isText(x):
		case constant && (partition || !parameter):
			if n, err := strconv.ParseInt(c.Value.Str, 10, 64); err == nil {
				xs[i] = plan.IntConst(n)
			}
		case partition:
			xs[i] = plan.WithKind(x, sqltype.Kind{Of: column.Digits})
		}
	}
}

// partitionTimesAsTexts makes text of a partition column of times that is compared with a literal
// that is no time, as in day >= '2024-02'.
func (b *binder) partitionTimesAsTexts(xs []plan.Expr) {
	for i, x := range xs {
		k := plan.KindOf(x)
		isNoTime := func(other plan.Expr) bool {
			_, err := b.timeLiteral(other, k)
			return err != nil
		}
		if !k.Of.IsTime() || !slices.ContainsFunc(xs, isNoTime) {
			continue
		}
		if plan.TypeOf(x).IsPartitionTime() || b.isPartitionColumn(x) { // hive_types drops the domain
			xs[i] = plan.WithKind(x, sqltype.Kind{})
		}
	}
}

// isPartitionColumn reports whether x is a column with the name of one that comes from directories.
func (b *binder) isPartitionColumn(x plan.Expr) bool {
	name := nameOfColumn(x)
	return name != "" && b.cat.HasPartitionColumn(name)
}

// nameOfColumn returns the name of x without its table, or "" unless x is a column.
func nameOfColumn(x plan.Expr) (name string) {
	switch x := x.(type) {
	case *plan.Column:
		name = x.Name
	case *plan.Param:
		name = x.Name
	}
	return name[strings.LastIndexByte(name, '.')+1:]
}

// asTextHint returns the hint for a number x where a string is needed.
func (b *binder) asTextHint(x plan.Expr) string {
	if x.Type() == column.Int && b.isPartitionColumn(x) {
		return "a directory such as month=01 gives the number 1; PRINTF('%02d', x) has two digits, and CAST(x AS STRING) no leading zero"
	}
	return "turn it into text with CAST(x AS STRING)"
}
