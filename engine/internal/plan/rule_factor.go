package plan

// factor takes the conditions out of an OR that all its arguments have in common: (a AND b) OR (a
// AND c) is a AND (b OR c). This can make a condition of a join out of an OR over two tables. It
// returns nil if there are none.
func factor(args []Expr) Expr {
	if len(args) < 2 {
		return nil
	}
	common := Conjuncts(args[0])
	for _, a := range args[1:] {
		has := Conjuncts(a)
		if common, _ = split(common, func(e Expr) bool { return contains(has, e) }); len(common) == 0 {
			return nil
		}
	}
	rest := make([]Expr, len(args))
	for i, a := range args {
		_, others := split(Conjuncts(a), func(e Expr) bool { return contains(common, e) })
		if rest[i] = And(others...); rest[i] == nil {
			return simplifyLogic(&Logic{Args: common}) // a OR (a AND b) is a
		}
	}
	return simplifyLogic(&Logic{Args: append(common, simplifyLogic(&Logic{Or: true, Args: rest}))})
}
