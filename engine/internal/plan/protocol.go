package plan

// IsNewerThan reports whether n calls a function that the nodes of a protocol lack.
func IsNewerThan(n Node, protocol byte) bool {
	var isNewer func(c *Call) bool
	isNewer = func(c *Call) bool {
		return c.Func.Since > protocol || c.Body != nil && anyCall(&Project{Exprs: []Expr{c.Body}}, isNewer)
	}
	return anyNode(n, func(n Node) bool { return anyCall(n, isNewer) })
}
