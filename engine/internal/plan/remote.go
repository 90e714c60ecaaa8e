package plan

import (
	"fmt"

	"github.com/eau2db/eau2/column"
)

// The following operators, and those in exchange.go, belong to distributed plans. No rule sees
// them, because a plan is cut into stages after all rules.

// Remote returns the rows of Fragment, a chain of operators over one Scan. The nodes that have the
// chunks of the Scan run the fragment, each over its part. The operators above Remote get the rows
// of all parts as they come, in the order of the table.
type Remote struct{ Fragment Node }

// Partial is the first half of an Aggregate. It returns the state of its groups in the columns
// Schema. A Merge computes the results from it.
type Partial struct {
	*Aggregate
	Schema []column.Field
	// Domains is nil unless the state travels as arrays. Then it has one for each key, and for each
	// argument of a DISTINCT aggregate.
	Domains []KeyDomain
}

// KeyDomain has the values of a key for which all nodes keep a slot. Others may occur, too.
type KeyDomain struct {
	Min      int64 // the first value of an INT
	Values   int   // their number, without NULL
	Nullable bool
	Dict     *column.Dict // the values of a STRING; each node finds it in its own copy of the table
}

// Merge is the second half of an Aggregate, and returns the same rows. Input returns the states
// from all runs of the Partial, each over a part of the rows.
type Merge struct {
	*Aggregate
	Input   Node
	Domains []KeyDomain // those of the Partial
}

// Top returns the K rows that a Sort by Keys would put first, but in the order of its input. It is
// the part of ORDER BY … LIMIT that runs on the workers: sorting the rows of all Tops gives the
// same result as sorting all rows, even for equal keys.
type Top struct {
	Input Node
	Keys  []SortKey
	K     int64
}

// Scan returns the Scan of the fragment.
func (n *Remote) Scan() *Scan { return Leaves[*Scan](n.Fragment)[0] }

// Fields returns the fragment's columns.
func (n *Remote) Fields() []column.Field { return n.Fragment.Fields() }

// Fields returns the columns of the state.
func (n *Partial) Fields() []column.Field { return n.Schema }

// Fields returns the input's columns.
func (n *Top) Fields() []column.Field { return n.Input.Fields() }

// Inputs returns the fragment.
func (n *Remote) Inputs() []Node { return []Node{n.Fragment} }

// Inputs returns the one input.
func (n *Merge) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Top) Inputs() []Node { return []Node{n.Input} }

// WithInputs returns a Remote of in[0].
func (n *Remote) WithInputs(in []Node) Node { return &Remote{Fragment: in[0]} }

// WithInputs returns a copy of n over in[0].
func (n *Partial) WithInputs(in []Node) Node {
	a := *n.Aggregate
	a.Input = in[0]
	return &Partial{Aggregate: &a, Schema: n.Schema, Domains: n.Domains}
}

// WithInputs returns a copy of n over in[0].
func (n *Merge) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a copy of n over in[0].
func (n *Top) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

func (n *Remote) String() string { return "Remote" }

// String returns the keys and the aggregates.
func (n *Partial) String() string { return "Partial " + n.Aggregate.String() }

// String returns the keys and the aggregates.
func (n *Merge) String() string { return "Merge " + n.Aggregate.String() }

// String returns the keys and the number of rows kept.
func (n *Top) String() string { return fmt.Sprintf("Keep %d by %s", n.K, keys(n.Keys)) }
