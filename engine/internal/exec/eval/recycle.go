package eval

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// recycle frees the strings that a node has made for its last result, to which nothing refers any
// more. Those of columns, constants and dictionaries stay.
func recycle(n node) {
	switch n := n.(type) {
	case *call:
		if n.out.Type == column.String && n.forgets {
			n.out.Recycle()
			if !n.out.IsOwn() {
				n.recycleArgs()
			}
		}
	case *cast:
		n.out.Recycle()
	case *dictNode:
		if n.byRows {
			recycle(n.inner)
		}
	}
}

func (n *call) recycleArgs() {
	for i, v := range n.args {
		if v != nil && v.Type == column.String {
			recycle(n.nodes[i])
		}
	}
}

// forgets reports whether only the result of a call refers to its strings and those of its
// arguments. A function of a program may keep them, and those of JSON share them with each other.
func forgets(e *plan.Call) bool {
	class := e.Func.Class
	return !e.Overload.Nested && (class == "string" || class == "operator" || class == "date" || class == "numeric")
}

// EvalBorrowed is Eval for a caller that copies the strings that it keeps, whether or not they are
// Borrowed. They are valid until the next call.
func (ev *Evaluator) EvalBorrowed(b *vector.Batch) (*vector.Vec, error) {
	if ev.borrowing == nil { // the nodes of Eval may have strings that are in use
		ev.borrowing = ev.program.compile(ev.program.e)
	}
	recycle(ev.borrowing)
	v, err := ev.borrowing.eval(b)
	return v, withPosition(err, b)
}
