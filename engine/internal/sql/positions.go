package sql

import "github.com/eau2db/eau2/engine/internal/sql/ast"

// start returns the first token of a node.
func start(n ast.Node) int { return n.Place().Lo }

// opAfter returns the operator after an expression.
func opAfter(left ast.Expr) int { return left.Place().Hi + 1 }
