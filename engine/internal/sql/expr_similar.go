package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// similar binds s SIMILAR TO pattern [ESCAPE c], whose operator is token at.
func (b *binder) similar(at int, args []plan.Expr) (_ plan.Expr, err error) {
	pattern := args[1]
	switch {
	case b.Dialect.Rules().SimilarHasWildcards:
		args = append(args, &plan.Const{Value: column.StringValue(`\`)})
		if pattern, err = plan.NewCallOf(function.SimilarPattern, pattern, args[2]); err != nil {
			return nil, b.callError(at, err)
		}
	case len(args) > 2:
		return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, at, "the pattern is a regular expression, whose escape is the backslash",
			"SIMILAR TO takes ESCAPE only in the dialect postgres")
	}
	return b.applyFunc(function.BuiltIn("REGEXP_FULL_MATCH"), at, []plan.Expr{args[0], pattern})
}
