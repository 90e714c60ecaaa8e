package plan

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Recursion is a recursive CTE. It returns the rows of First, and then those of Next, repeatedly,
// until a round has no rows. In Next, Working has the rows of the round before.
type Recursion struct {
	First, Next Node
	Working     *Working
	// Distinct has expressions over the rows, for UNION without ALL. A row is left out if an
	// earlier one had the same values of them.
	Distinct []Expr
	// Tables are read by Next and by each other. A bound plan has none.
	Tables []RoundTable
}

// RoundTable has rows that are computed when a round first reads them, and kept for that round. If
// they depend on no round, they are kept for all.
type RoundTable struct {
	Working *Working // reads them
	Rows    Node
}

// Working is the working table: the rows of the last round of the enclosing Recursion, or
// those of one of its Tables.
type Working struct {
	Name string
	sqltype.Schema
	Number   int     // the number of a RoundTable, from 1
	Estimate float64 // the expected rows of a RoundTable
}

// MaxRounds is the largest number of rounds of a Recursion.
const MaxRounds = 2_000_000

// ReadsWorking reports whether the rows of n depend on the round of a Recursion around it.
func ReadsWorking(n Node) bool { return len(WorkingTables(n)) > 0 }

// WorkingTables returns the tables of the recursions around n that it reads, also in subqueries.
func WorkingTables(n Node) (read []*Working) {
	all, _ := CountReaders(n)
	for _, n := range all {
		switch n := n.(type) {
		case *Working:
			read = append(read, n)
		case *Recursion:
			read = slices.DeleteFunc(read, n.Owns)
		}
	}
	return read
}

// Owns reports whether w is the working table of n, or one of its Tables.
func (n *Recursion) Owns(w *Working) bool {
	return w == n.Working || slices.ContainsFunc(n.Tables, func(t RoundTable) bool { return t.Working == w })
}

// NewTable returns the next of n.Tables.
func (n *Recursion) NewTable(rows Node, estimate float64) RoundTable {
	w := &Working{Name: n.Working.Name, Schema: SchemaOf(rows), Number: len(n.Tables) + 1, Estimate: estimate}
	return RoundTable{w, rows}
}

// Fields returns the columns of all rounds.
func (n *Recursion) Fields() []column.Field { return n.Working.Columns }

// Inputs returns First, Next and the rows of the Tables.
func (n *Recursion) Inputs() []Node {
	in := []Node{n.First, n.Next}
	for _, t := range n.Tables {
		in = append(in, t.Rows)
	}
	return in
}

// WithInputs returns a copy of n over in.
func (n *Recursion) WithInputs(in []Node) Node {
	c := *n
	c.First, c.Next, c.Tables = in[0], in[1], slices.Clone(n.Tables)
	for i, rows := range in[2:] {
		c.Tables[i].Rows = rows
	}
	return &c
}

func (n *Recursion) String() string {
	s := "Recursion " + n.Working.Name
	if n.Distinct != nil {
		s += ", each row once"
	}
	if len(n.Tables) > 0 {
		s += ", with shared rows from its third input on"
	}
	return s
}

// Fields returns the columns of the rows.
func (n *Working) Fields() []column.Field { return n.Columns }

// Inputs returns nothing: the rows are a leaf.
func (n *Working) Inputs() []Node { return nil }

// WithInputs returns n.
func (n *Working) WithInputs([]Node) Node { return n }

func (n *Working) String() string {
	if n.Number > 0 {
		return fmt.Sprintf("Shared rows %d of %s", n.Number, n.Name)
	}
	return "Last round of " + n.Name
}

// CountReaders returns the operators of n and its subqueries, each after its inputs, and how often
// each is read.
func CountReaders(n Node) (order []Node, readers map[Node]int) {
	readers = map[Node]int{}
	var visit func(n Node)
	visit = func(n Node) {
		readers[n]++
		if readers[n] > 1 {
			return
		}
		for _, in := range n.Inputs() {
			visit(in)
		}
		for _, q := range Subqueries(n) {
			visit(q.Plan)
			if q.Kind == InRows || q.Kind == AnyRow { // NULLs take further joins: see splitDisjunction
				readers[q.Plan]++
			}
		}
		order = append(order, n)
	}
	visit(n)
	return order, readers
}
