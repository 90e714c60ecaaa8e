package plan

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/shapes"
)

// A table or a file may have the numbers of a column of digits in units leaves. UseLeaves then
// turns comparisons with constants and the keys of sorts into those of INTs, and no function of
// wide numbers parses the digits.

// Units describes the units leaves of a column.
type Units struct {
	Scale int
	Most  float64  // a limit for the absolute values of the numbers
	paths []string // of the leaves that are needed; the low word comes last
}

// FitInt reports whether an INT holds the units of all rows.
func (u *Units) FitInt() bool { return len(u.paths) == 1 }

// UnitsOf returns the units of column i of n, or nil if no leaves have them all.
func (n *Scan) UnitsOf(i int) *Units {
	leaves := LeavesOf(n.Table)
	first := slices.IndexFunc(leaves, func(l shapes.Leaf) bool { return l.Col == n.Cols[i] && l.IsUnits() })
	if first < 0 || n.Table.Traits().Sample || isStream(n.Table) {
		return nil
	}
	word, scale := leaves[first].Word()
	u := &Units{Scale: scale}
	for _, l := range shapes.UnitsLeaves(n.Cols[i], scale, word == shapes.OnlyWord) {
		at := slices.Index(leaves, l) // not if it is Unused
		if at < 0 {
			return nil
		}
		if u.Most == 0 { // a high word of zeros
			u.paths = nil
		}
		u.Most, u.paths = float64(u.Most*0x1p64)+n.LargestIn(at), append(u.paths, l.Path)
	}
	u.Most /= math.Pow10(scale)
	return u
}

// LargestIn returns a limit for the absolute values in a leaf of INTs of the table.
func (n *Scan) LargestIn(leaf int) float64 {
	b := (&Scan{Table: n.Table, Cols: []int{len(n.Table.Fields()) + leaf}}).bounds(0)
	if !b.Min.Valid {
		return 1 << 63
	}
	return max(-float64(b.Min.Int), float64(b.Max.Int))
}

// numberForm says how a STRING has a number.
type numberForm uint8

const (
	asDigits numberForm = iota
	asWide              // see function.ClassWide
	asCollationKey
)

// otherFormOf returns x if e only turns the numbers of x from one form to another, and else nil.
func otherFormOf(e Expr) (x Expr, from, to numberForm) {
	c, ok := e.(*Call)
	switch {
	case !ok:
	case c.Func == function.WideOfText:
		return c.Args[0], asDigits, asWide
	case c.Func == function.WideKey && constAt(c, 1).Int == 0:
		return c.Args[0], asWide, asWide
	case c.Func == function.Key && collate.OfArg(constAt(c, 1)).Of == column.LongDigits:
		return c.Args[0], asDigits, asCollationKey
	}
	return nil, 0, 0
}

// sourceOfNumbers returns e without the calls around it that otherFormOf knows.
func sourceOfNumbers(e Expr) Expr {
	if x, _, _ := otherFormOf(e); x != nil {
		return sourceOfNumbers(x)
	}
	return e
}

// unitsBehind returns the units of the scanned column whose numbers e has, or nil. e is over the
// columns of ins side by side.
func unitsBehind(e Expr, ins ...Node) (*Units, numberForm) {
	if x, from, to := otherFormOf(e); x != nil {
		if u, form := unitsBehind(x, ins...); form == from {
			return u, to
		}
	}
	c, ok := e.(*Column)
	if !ok || c.T != column.String {
		return nil, 0
	}
	if len(ins) > 1 && c.Index >= widthOf(ins[0]) {
		return unitsBehind(&Column{Index: c.Index - widthOf(ins[0]), T: c.T}, ins[1:]...)
	}
	if s, ok := ins[0].(*Scan); ok {
		return s.UnitsOf(c.Index), asDigits
	}
	if from := Origin(ins[0], c); from.Input != nil {
		return unitsBehind(from.Expr, from.Input)
	}
	return nil, 0
}

// unitsRewriter rewrites the expressions of an operator.
type unitsRewriter struct {
	ins    []Node      // its inputs, before they got further columns
	leaves leafColumns // that they got
}

// parts returns the leaves with the units of e.
func (u *Units) parts(e Expr) (parts []part) {
	for _, path := range u.paths {
		parts = append(parts, part{col: sourceOfNumbers(e).(*Column).Index, path: path})
	}
	return parts
}

// wantedUnits returns the leaves with the numbers of e, if that is a column of ins.
func wantedUnits(e Expr, ins []Node) []part {
	if isColumn(e) {
		if u, _ := unitsBehind(e, ins...); u != nil {
			return u.parts(e)
		}
	}
	return nil
}

// withLateKeys returns n with a projection above it, if that could make keys of units leaves.
func withLateKeys(n Node) Node {
	if _, isProject := n.(*Project); isProject {
		return n
	}
	cols := ColumnsOf(n)
	for _, c := range cols {
		if u, form := unitsBehind(c, n); u != nil && form == asWide {
			return &Project{Input: n, Exprs: cols, Names: NamesOf(n)}
		}
	}
	return n
}

// words returns the INTs with the units of e, the low word last, or nil.
func (r unitsRewriter) words(e Expr) (words []Expr, scale int, _ numberForm) {
	if len(r.leaves) == 0 {
		return nil, 0, 0
	}
	u, form := unitsBehind(e, r.ins...)
	if u == nil {
		return nil, 0, 0
	}
	for _, p := range u.parts(e) {
		if r.leaves[p] == nil {
			return nil, 0, 0
		}
		words = append(words, r.leaves[p])
	}
	return words, u.Scale, form
}

// wide returns an operand of function.ClassWide with the values of e if e is one, and else
// otherwise.
func (r unitsRewriter) wide(e, otherwise Expr) Expr {
	words, scale, form := r.words(e)
	if words == nil || form != asWide {
		return otherwise
	}
	high := integer(0)
	if len(words) == 2 {
		high = words[0]
	}
	return mustCall(function.WideOfUnits, namedAs(words[len(words)-1], e), high, integer(int64(scale)))
}

// namedAs returns a word of e with the name of the column, which warnings show.
func namedAs(word, e Expr) Expr {
	return NewColumn(word.(*Column).Index, sourceOfNumbers(e).(*Column).Name, intType)
}

// expr returns replaced, which is e over the new columns, with leaves where these serve better.
func (r unitsRewriter) expr(e, replaced Expr) Expr {
	if null, ok := e.(*IsNull); ok {
		if words, _, _ := r.words(null.X); words != nil {
			return &IsNull{X: words[0], Negate: null.Negate}
		}
	}
	c, ok := e.(*Call)
	switch {
	case !ok:
	case c.Func == function.WideOfText:
		return r.wide(e, replaced)
	case c.Func.Class == function.ClassWide && len(r.leaves) > 0:
		words, scale, _ := r.words(c.Args[0])
		if c.Func == function.WideInt && len(words) == 1 && constAt(c, 1).Int == int64(scale) {
			return namedAs(words[0], c.Args[0])
		}
		args := slices.Clone(Children(replaced))
		for i, x := range c.Args {
			args[i] = r.wide(x, args[i])
		}
		return withChildren(replaced, args)
	case c.Func.IsComparison() && len(c.Args) == 2:
		if x := r.comparison(c, Children(replaced)); x != nil {
			return x
		}
	}
	return replaced
}

// comparison returns a comparison with a constant as one of words, or nil. replaced are its
// operands over the new columns.
func (r unitsRewriter) comparison(c *Call, replaced []Expr) Expr {
	op, side := c.Func.Name, 0
	if isConst(c.Args[0]) {
		op, side = c.Func.Flipped, 1
	}
	words, scale, form := r.words(c.Args[side])
	if args := callOf(function.WideKey, replaced[side]); args != nil && args[0].Type() == column.Int {
		words, scale, form = args[:1], -int(constAt(replaced[side].(*Call), 1).Int), asWide
	}
	if words == nil {
		return nil
	}
	n, isNumber := numberOfKey(c.Args[1-side], form)
	switch op {
	case ">", "<=":
		n, _ = n.Round(scale, decimal.Floor)
	case "<", ">=":
		n, _ = n.Round(scale, decimal.Ceiling)
	case "=", "<>":
	default:
		return nil
	}
	if units, fits := n.Split(scale); isNumber && fits {
		return compareWords(op, words, units)
	}
	return nil
}

// compareWords returns the comparison of words with some units. It returns nil if those need more.
func compareWords(op string, words []Expr, units decimal.Split) Expr {
	low := operator(op, words[len(words)-1], integer(units.Low))
	high := func(op string) Expr { return operator(op, words[0], integer(units.High)) }
	switch {
	case len(words) == 1 && units.High != 0:
		return nil
	case len(words) == 1:
		return low
	case op == "=":
		return And(low, high(op))
	case op == "<>":
		return Or(low, high(op))
	}
	return And(high(op[:1]+"="), Or(high(op[:1]), low))
}

// numberOfKey returns the number whose key e is, if e is a constant.
func numberOfKey(e Expr, form numberForm) (_ decimal.Number, ok bool) {
	c, ok := e.(*Const)
	if !ok || !c.Value.Valid || form == asDigits {
		return decimal.Number{}, false
	}
	if form == asWide {
		return decimal.OfKey(c.Value.Str), true
	}
	n, _, _ := decimal.Parse(strings.Trim(c.Shown, "'"))
	return n, string(collate.WideNumbers(0, 0).AppendKey(nil, n.String())) == c.Value.Str
}

// node is expr for whole expressions, whose use the operator n knows. It changes replaced.
func (r unitsRewriter) node(n, replaced Node) Node {
	switch m := replaced.(type) {
	case *Project: // keys are made as late as possible, for the rows that remain
		for i, e := range n.(*Project).Exprs {
			if x := r.wide(e, nil); x != nil && isColumn(e) {
				m.Exprs = slices.Clone(m.Exprs)
				m.Exprs[i] = mustCall(function.WideKey, x, integer(0))
			}
		}
	case *Sort:
		for i, k := range slices.Backward(n.(*Sort).Keys) {
			if words, _, form := r.words(k.Expr); words != nil && form != asDigits {
				var keys []SortKey
				for _, w := range words {
					keys = append(keys, SortKey{Expr: w, Desc: k.Desc, Tie: k.Tie})
				}
				m.Keys = slices.Concat(m.Keys[:i], keys, m.Keys[i+1:])
			}
		}
	case *Aggregate:
		m.Aggs = slices.Clone(m.Aggs)
		for i, g := range n.(*Aggregate).Aggs {
			switch {
			case g.Distinct || len(g.Args) != 1:
			case g.Func == function.WideSum:
				m.Aggs[i].Args = []Expr{r.wide(g.Args[0], m.Aggs[i].Args[0])}
			case g.Func == function.Count:
				if words, _, _ := r.words(g.Args[0]); words != nil {
					m.Aggs[i].Args = words[:1]
				}
			}
		}
	}
	return replaced
}
