package plan

// Index finds equal expressions or aggregates in a list, which may have thousands in a query on a
// wide table. It serves one list, which may grow. An element may only be replaced by an equal one.
// The zero value is ready to use.
type Index struct {
	positions map[uint64][]int // the keys are hashes
	length    int              // the length of the part of the list that positions has
}

// shortList is the length up to which a list is searched without hashes.
const shortList = 32

// Expr returns the position of the first element of list that equals e, or -1.
func (x *Index) Expr(list []Expr, e Expr) int { return findIn(x, list, e, hashExpr, Equal) }

// Agg is Expr for aggregates.
func (x *Index) Agg(list []Agg, g Agg) int {
	return findIn(x, list, g, func(g Agg) uint64 { return hashExprs(g.Args) }, EqualAgg)
}

func findIn[T any](x *Index, list []T, wanted T, hash func(T) uint64, equal func(a, b T) bool) int {
	if len(list) <= shortList {
		for i := range list {
			if equal(list[i], wanted) {
				return i
			}
		}
		return -1
	}
	if x.positions == nil {
		x.positions = map[uint64][]int{}
	}
	for ; x.length < len(list); x.length++ {
		h := hash(list[x.length])
		x.positions[h] = append(x.positions[h], x.length)
	}
	for _, i := range x.positions[hash(wanted)] {
		if equal(list[i], wanted) {
			return i
		}
	}
	return -1
}

// hashExpr returns the same number for expressions that are Equal. It looks at their columns and
// whole numbers.
func hashExpr(e Expr) uint64 {
	switch e := e.(type) {
	case *Column:
		return uint64(e.Index) + 1
	case *Const:
		return uint64(e.Value.Int)
	case *Call:
		return hashExprs(e.Args)
	case *Cast, *Logic, *Not, *IsNull, *Case, *In:
		return hashExprs(Children(e))
	}
	return 0
}

func hashExprs(es []Expr) (h uint64) {
	for _, e := range es {
		h = h*0x9e3779b97f4a7c15 + hashExpr(e)
	}
	return h
}
