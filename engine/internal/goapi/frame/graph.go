package frame

import "github.com/eau2db/eau2/internal/sqlstate"

// graph has the CTEs of a query.
type graph struct {
	order []*cte // each after its inputs
	nodes map[*cte]*node
}

// node says how a query uses a CTE.
type node struct {
	number       int // numbers start at 1
	inputs       []*node
	readers      int
	belowLocal   bool
	materialized bool

	forks int // the most CTEs with several readers on a path from it to a source
	size  int // the number of CTEs in the node's plan, counting each use
}

func (g *graph) visit(c *cte) *node {
	if g.nodes[c] == nil {
		n := new(node)
		for _, p := range c.body {
			if p.input != nil {
				n.inputs = append(n.inputs, g.visit(p.input))
			}
		}
		g.order = append(g.order, c)
		g.nodes[c], n.number = n, len(g.order)
		if c.isLocal {
			n.markLocal()
		}
	}
	g.nodes[c].readers++
	return g.nodes[c]
}

func (n *node) markLocal() {
	for _, in := range n.inputs {
		if !in.belowLocal {
			in.belowLocal = true
			in.markLocal()
		}
	}
}

const (
	maxForks = 4
	maxSize  = 1 << 18
)

// chooseMaterialized chooses the CTEs that run first. The optimizer sees a CTE once for each use,
// so without them a loop that joins a frame with itself would double the plan in each round.
func (g *graph) chooseMaterialized() error {
	for _, c := range g.order {
		n := g.nodes[c]
		n.size = 1
		for _, in := range n.inputs {
			n.forks, n.size = max(n.forks, in.forks), n.size+in.size
		}
		if n.size > maxSize {
			return inMethod(c.method, sqlstate.New(sqlstate.StatementTooComplex,
				"the DataFrame is too large, counting each use of a step: Save a part"))
		}
		if n.readers > 1 {
			n.forks++
		}
		if n.forks > maxForks && !n.belowLocal {
			n.materialized, n.forks, n.size = true, 1, 1
		}
	}
	return nil
}
