package plan

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Read returns the rows of a text file while it is read. Nothing is known of them before, not even
// their number.
type Read struct {
	Name   string
	Schema []column.Field
	// Chunks reads the file once more, and returns after the last call of emit. Several goroutines
	// call emit. The chunks are numbered from 0 on, in the order of the rows.
	Chunks func(ctx context.Context, emit func(number, rows int, arrays []*column.Array) error) error
}

// Fields returns the columns that are read.
func (n *Read) Fields() []column.Field { return n.Schema }

// Inputs returns nothing: a Read is a leaf.
func (n *Read) Inputs() []Node { return nil }

// WithInputs returns n.
func (n *Read) WithInputs([]Node) Node { return n }

// String names the file and the columns.
func (n *Read) String() string {
	return "Read " + n.Name + " (" + strings.Join(NamesOf(n), ", ") + ")"
}

// ReadInstead returns n with a Read in place of s, which is its only scan and has all columns. open
// gets the columns that n uses.
func ReadInstead(n Node, s *Scan, open func(cols []int) *Read) Node {
	var cols []int
	eachScan(n, s.Table, func(s *Scan) { cols = append(cols, s.Cols...) })
	slices.Sort(cols)
	cols = slices.Compact(cols)
	p := &Project{Input: open(cols), Names: NamesOf(s)}
	for i, f := range s.Fields() {
		var e Expr = &Const{Value: column.Null(f.Type)}
		if at := slices.Index(cols, i); at >= 0 {
			e = &Column{Index: at, Name: f.Name, T: f.Type}
		}
		p.Exprs = append(p.Exprs, e)
	}
	return Replace(n, s, p)
}
