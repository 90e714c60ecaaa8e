package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
)

// A table may store the digits of a DECIMAL as strings: see collate.Type.Seen. Plans read them as
// numbers, and write numbers as digits.

// Seen returns the rows of a new scan with the types that queries see. It reads a number leaf in
// place of the digits if that holds them all. This is a fact about one version of the table.
func Seen(n *Scan) Node {
	if !slices.ContainsFunc(n.Kinds, collate.Kind.StoresDigits) {
		return n
	}
	s := *n
	s.Cols, s.Kinds = slices.Clone(n.Cols), slices.Clone(n.Kinds)
	for i, l := range LeavesOf(n.Table) {
		if at := slices.Index(n.Cols, l.Col); at >= 0 && l.IsNumber() && !l.Unused && n.Kinds.At(l.Col).SeenAs == l.Type.Storage {
			s.Cols[at] = len(n.Table.Fields()) + i
			s.Kinds.Set(s.Cols[at], n.Kinds[l.Col].Type().Seen().Kind)
		}
	}
	if !s.needsSeen() {
		return &s
	}
	p := &Project{Input: &s, Exprs: ColumnsOf(&s), Names: NamesOf(&s)}
	for i, x := range p.Exprs {
		switch t := n.Kinds.At(n.Cols[i]).Type(); {
		case t.StoresDigits() && x.Type() == column.String:
			p.Exprs[i] = OfDigits(NewColumn(i, p.Names[i], collate.Type{Storage: column.String}), t.Seen())
		case t.SeenAs == column.Int:
			p.Exprs[i] = Huge(x)
		}
		p.Exprs[i] = InDomain(p.Exprs[i], n.Kinds.At(n.Cols[i]).Type().Seen().Kind)
	}
	return p
}

// ScanSeenBy returns the scan of which n is the result of Seen, or nil.
func ScanSeenBy(n Node) *Scan {
	s, _ := n.(*Scan)
	if p, ok := n.(*Project); ok {
		if in, ok := p.Input.(*Scan); ok && in.needsSeen() {
			return in
		}
	}
	return s
}

// needsSeen reports whether n has digits, or the leaf of a HUGEINT. Only Seen reads these.
func (n *Scan) needsSeen() bool {
	for i, col := range n.Cols {
		if own := n.TableColumn(i); n.Kinds.At(col).StoresDigits() || n.Kinds.At(own).SeenAs == column.Int {
			return true
		}
	}
	return false
}

// TableColumn returns the column of the table that column i of n shows, which may be a number leaf.
func (n *Scan) TableColumn(i int) int {
	if leaf := n.Cols[i] - len(n.Table.Fields()); leaf >= 0 {
		return LeavesOf(n.Table)[leaf].Col
	}
	return n.Cols[i]
}

// AsStored returns x, which has the type that is seen in a column of the type t, as the column
// stores it.
func AsStored(x Expr, t collate.Type) Expr {
	if !t.StoresDigits() || x.Type() == column.String {
		return x
	}
	return WithKind(digitsFor(x, t), t.Kind)
}

// digitsFor returns the text of the number x for a column that stores digits.
func digitsFor(x Expr, t collate.Type) Expr {
	if t.AnyScale {
		return Spelled(x)
	}
	return DigitsOf(x)
}

// assignDigits is Assign for a column that stores digits. It takes what the type that is seen
// takes, but no value passes a FLOAT.
func assignDigits(x Expr, to collate.Type) (Expr, error) {
	from := TypeOf(x)
	switch {
	case IsAlwaysNull(x):
		return &Const{Value: column.Null(column.String)}, nil
	case from.Of == column.LongDigits:
		return x, nil
	case from.Storage == column.Int, from.Storage == column.Float, from.Of == column.Digits:
		return digitsFor(CodeAsNumber(x), to), nil
	}
	number, err := Assign(x, to.Seen())
	switch {
	case err != nil:
		return nil, err
	case from.Of == column.NoKind && from.Storage == column.String:
		return IfNumber(x, number), nil
	case from.Of == column.Amount:
		return IfNumber(TypedCall(function.RespellAmount, to.Coarse(), x, TypeArg(from), TypeArg(to)), number), nil
	}
	return DigitsOf(number), nil
}

// IfNumber returns the STRING x as LONG_DIGITS in the rows where its conversion to a number is not
// NULL. The conversion reports the others.
func IfNumber(x, number Expr) Expr {
	null := &Const{Value: column.Null(column.String)}
	digits := &Case{Whens: []When{{&IsNull{X: number, Negate: true}, x}}, Else: null, T: column.String}
	return WithKind(digits, collate.WideNumbers(0, 0).Kind)
}
