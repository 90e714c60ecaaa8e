package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// factor takes the conditions out of an OR that all its arguments have in common: (a AND b) OR (a
// AND c) is a AND (b OR c). This can make a condition of a join out of an OR over two tables. It
// returns nil if there are none.
func factor(args []plan.Expr) plan.Expr {
	if len(args) < 2 {
		return nil
	}
	common := plan.Conjuncts(args[0])
	for _, a := range args[1:] {
		has := plan.Conjuncts(a)
		if common, _ = split(common, func(e plan.Expr) bool { return contains(has, e) }); len(common) == 0 {
			return nil
		}
	}
	rest := make([]plan.Expr, len(args))
	for i, a := range args {
		_, others := split(plan.Conjuncts(a), func(e plan.Expr) bool { return contains(common, e) })
		if rest[i] = plan.And(others...); rest[i] == nil {
			return simplifyLogic(&plan.Logic{Args: common}) // a OR (a AND b) is a
		}
	}
	return simplifyLogic(&plan.Logic{Args: append(common, simplifyLogic(&plan.Logic{Or: true, Args: rest}))})
}
