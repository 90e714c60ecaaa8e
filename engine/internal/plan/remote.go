package plan

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
)

// The following operators belong to distributed plans, of which one half runs on the workers that
// have the data. No rule sees them, because a plan is split after all rules.

// Remote returns the rows of Fragment, a plan with one Scan as its only leaf. The nodes that have
// the chunks of the Scan run the fragment, each over its part. The operators above Remote get the
// rows of all parts, in the order of the table. With a Shuffle in Fragment, only the operators
// below the Shuffle run that way. Those above it run once for each partition of the keys, and their
// rows come in any order. The other side of a Join in Fragment is a Broadcast, or a Shuffle if both
// sides are.
type Remote struct{ Fragment Node }

// Partial is the first half of an Aggregate. It returns the state of its groups in the columns
// Schema. A Merge computes the results from it.
type Partial struct {
	*Aggregate
	Schema []column.Field
}

// Merge is the second half of an Aggregate, and returns the same rows. Input returns the states
// from all runs of the Partial, each over a part of the rows.
type Merge struct {
	*Aggregate
	Input Node
}

// Top returns the K rows that a Sort by Keys would put first, but in the order of its input. It is
// the part of ORDER BY … LIMIT that runs on the workers: sorting the rows of all Tops gives the
// same result as sorting all rows, even for equal keys.
type Top struct {
	Input Node
	Keys  []SortKey
	K     int64
}

// Shuffle distributes the rows of Input over the nodes that run the operators above it. Rows with
// equal values in the columns Keys go to the same node. Input can run in parts on the workers, like
// the fragment of a Remote.
type Shuffle struct {
	Input Node
	Keys  []int
}

// Broadcast has the rows of the side of a Join that is broadcast: the coordinator computes them,
// and sends them to all workers with the fragment. A fragment may have several.
type Broadcast struct {
	Input  Node // nil in a fragment that has the rows
	Schema []column.Field
	Most   int64    // an upper bound for the number of rows
	Limits []Bounds // of each column

	Count   int             // number of rows
	Columns []*column.Array // nil if there are no rows, or if they are not known yet
}

// NewBroadcast returns a Broadcast of the rows of n.
func NewBroadcast(n Node) *Broadcast {
	s := &Broadcast{Input: n, Schema: n.Fields(), Most: MaxRows(n)}
	for _, c := range ColumnsOf(n) {
		s.Limits = append(s.Limits, BoundsOf(n, c))
	}
	return s
}

// Shuffles returns the Shuffles in the fragment. There may be none, or one, or two if both sides of
// a Join are shuffled. Then the build side comes last.
func (n *Remote) Shuffles() []*Shuffle {
	for at := n.Fragment; at != nil; at = ScanInput(at) {
		switch at := at.(type) {
		case *Shuffle:
			return []*Shuffle{at}
		case *Join:
			if build, probe, ok := at.shuffled(); ok {
				return []*Shuffle{probe, build}
			}
		}
	}
	return nil
}

// shuffled returns the sides of n if both are Shuffles.
func (n *Join) shuffled() (build, probe *Shuffle, ok bool) {
	l, left := n.Left.(*Shuffle)
	r, right := n.Right.(*Shuffle)
	if n.BuildLeft {
		return l, r, left && right
	}
	return r, l, left && right
}

// Scan returns the Scan of the fragment.
func (n *Remote) Scan() *Scan {
	at := n.Fragment
	for {
		if s, ok := at.(*Scan); ok {
			return s
		}
		at = ScanInput(at)
	}
}

// ScanInput returns the input of n, an operator of a fragment, that comes from the fragment's Scan.
// If there is none, or more than one, it returns nil. If both sides of a Join are shuffled, it
// returns the probe side.
func ScanInput(n Node) (in Node) {
	if j, ok := n.(*Join); ok {
		if _, probe, ok := j.shuffled(); ok {
			return probe
		}
	}
	for _, i := range n.Inputs() {
		if _, broadcast := i.(*Broadcast); broadcast {
			continue
		}
		if in != nil {
			return nil
		}
		in = i
	}
	return in
}

// Fields returns the fragment's columns.
func (n *Remote) Fields() []column.Field { return n.Fragment.Fields() }

// Fields returns the input's columns.
func (n *Shuffle) Fields() []column.Field { return n.Input.Fields() }

// Fields returns the columns of the state.
func (n *Partial) Fields() []column.Field { return n.Schema }

// Fields returns the input's columns.
func (n *Top) Fields() []column.Field { return n.Input.Fields() }

// Fields returns the columns of the rows.
func (n *Broadcast) Fields() []column.Field { return n.Schema }

// Inputs returns the fragment.
func (n *Remote) Inputs() []Node { return []Node{n.Fragment} }

// Inputs returns the one input.
func (n *Shuffle) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Merge) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Top) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input, or none in a fragment that has the rows.
func (n *Broadcast) Inputs() []Node {
	if n.Input == nil {
		return nil
	}
	return []Node{n.Input}
}

// WithInputs returns a copy of n over in[0].
func (n *Broadcast) WithInputs(in []Node) Node {
	c := *n
	if len(in) > 0 {
		c.Input = in[0]
	}
	return &c
}

// WithInputs returns a Remote of in[0].
func (n *Remote) WithInputs(in []Node) Node { return &Remote{Fragment: in[0]} }

// WithInputs returns a copy of n over in[0].
func (n *Shuffle) WithInputs(in []Node) Node { return &Shuffle{Input: in[0], Keys: n.Keys} }

// WithInputs returns a copy of n over in[0].
func (n *Partial) WithInputs(in []Node) Node {
	a := *n.Aggregate
	a.Input = in[0]
	return &Partial{Aggregate: &a, Schema: n.Schema}
}

// WithInputs returns a copy of n over in[0].
func (n *Merge) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a copy of n over in[0].
func (n *Top) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

func (n *Remote) String() string { return "Remote" }

func (n *Broadcast) String() string { return "Send to all nodes" }

// String names the columns.
func (n *Shuffle) String() string {
	names := make([]string, len(n.Keys))
	for i, k := range n.Keys {
		names[i] = n.Fields()[k].Name
	}
	return "Shuffle by " + strings.Join(names, ", ")
}

// String returns the keys and the aggregates.
func (n *Partial) String() string { return "Partial " + n.Aggregate.String() }

// String returns the keys and the aggregates.
func (n *Merge) String() string { return "Merge " + n.Aggregate.String() }

// String returns the keys and the number of rows kept.
func (n *Top) String() string { return fmt.Sprintf("Keep %d by %s", n.K, keys(n.Keys)) }
