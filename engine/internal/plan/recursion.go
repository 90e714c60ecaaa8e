package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// Recursion is a recursive CTE. It returns the rows of First, and then those of Next, repeatedly,
// until a round has no rows. In Next, Working has the rows of the round before.
type Recursion struct {
	First, Next Node
	Working     *Working
	// Distinct has expressions over the rows, for UNION without ALL. A row is left out if an
	// earlier one had the same values of them.
	Distinct []Expr
}

// Working is the working table: the rows of the last round of the enclosing Recursion.
type Working struct {
	Name string
	collate.Schema
}

// MaxRounds is the largest number of rounds of a Recursion.
const MaxRounds = 2_000_000

// ReadsWorking reports whether the rows of n depend on the round of a Recursion around it.
func ReadsWorking(n Node) bool { return readsWorking(n, nil) }

func readsWorking(n Node, own []*Working) bool {
	switch n := n.(type) {
	case *Working:
		return !slices.Contains(own, n)
	case *Recursion:
		own = append(own, n.Working)
	}
	return slices.ContainsFunc(n.Inputs(), func(in Node) bool { return readsWorking(in, own) })
}

// Fields returns the columns of all rounds.
func (n *Recursion) Fields() []column.Field { return n.Working.Columns }

// Inputs returns First and Next.
func (n *Recursion) Inputs() []Node { return []Node{n.First, n.Next} }

// WithInputs returns a copy of n over in[0] and in[1].
func (n *Recursion) WithInputs(in []Node) Node { c := *n; c.First, c.Next = in[0], in[1]; return &c }

func (n *Recursion) String() string {
	if n.Distinct != nil {
		return "Recursion " + n.Working.Name + ", each row once"
	}
	return "Recursion " + n.Working.Name
}

// Fields returns the columns of the rows.
func (n *Working) Fields() []column.Field { return n.Columns }

// Inputs returns nothing: the rows are a leaf.
func (n *Working) Inputs() []Node { return nil }

// WithInputs returns n.
func (n *Working) WithInputs([]Node) Node { return n }

func (n *Working) String() string { return "Last round of " + n.Name }
