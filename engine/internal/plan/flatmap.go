package plan

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// FlatMap returns any number of rows for each row of Input, with its columns and then further ones.
// The rows keep their order.
//
// With a Func, it calls that with all columns, and returns a row for each value, in a column called
// Name. The values of a row may go on forever, if a Limit ends them.
//
// Otherwise it is UNNEST. It returns a row for each element of the longest of Lists, with the Parts
// of the elements at that position.
type FlatMap struct {
	Input Node
	Kinds sqltype.Kinds // the kinds of Input, for Func
	Func  *function.Flat
	Name  string

	Lists []List
	Parts []Part
	Outer bool // a row without elements is returned once, and its Parts are NULL

	// Aligned says that all Lists have the same lengths, so that only those of used Parts count.
	Aligned bool
}

// List is a STRING whose elements a FlatMap returns: a JSON array, unless the fields say otherwise.
type List struct {
	X         Expr
	Separator string // the elements are the texts between these
	Members   bool   // X may be any JSON; what is no array or object is its own only element
}

// Part is a column that a FlatMap makes of the elements of a list. It is NULL after their end.
type Part struct {
	Name string
	List int // -1 for the Position in the longest list
	Of   PartKind
	Path string // the path of a Value or Length in the element, as jsontext.Path.String writes it
	Type sqltype.Type
}

// PartKind says what a Part has of an element.
type PartKind uint8

// The kinds of parts.
const (
	Value    PartKind = iota
	Length            // the number of elements of a list or map
	Position          // the first element has 1
	Key               // a member's name, or the index in an array from 0, as a STRING
	Text              // the element as it is written
)

// NewList returns the List with the elements of x, and the Part that has them whole.
func NewList(x Expr) (List, Part) {
	if args := CallOf(LookupFunc("STRING_SPLIT"), x); args != nil && TypeOf(x).Elem().Is(StringType) && ConstAt(x.(*Call), 1).Str != "" {
		return List{X: args[0], Separator: ConstAt(x.(*Call), 1).Str}, Part{Of: Text, Type: StringType}
	}
	return List{X: x}, Part{Path: "$", Type: TypeOf(x).Elem()}
}

// Add returns the column of n that has a part of a list. It adds both, unless n has them.
func (n *FlatMap) Add(l List, p Part) *Column {
	if p.List = slices.IndexFunc(n.Lists, l.equal); p.List < 0 {
		p.List, n.Lists = len(n.Lists), append(n.Lists, l)
	}
	return n.AddPart(p)
}

// AddPart is Add for a part of a list that n has.
func (n *FlatMap) AddPart(p Part) *Column {
	i := slices.Index(n.Parts, p)
	if i < 0 {
		i, n.Parts = len(n.Parts), append(slices.Clip(n.Parts), p)
	}
	return NewColumn(WidthOf(n.Input)+i, p.Name, p.Type)
}

func (l List) equal(o List) bool {
	return l.Separator == o.Separator && l.Members == o.Members && Equal(l.X, o.X)
}

// Fields returns the input's columns and the new ones.
func (n *FlatMap) Fields() []column.Field {
	fields := slices.Clone(n.Input.Fields())
	if n.Func != nil {
		return append(fields, column.Field{Name: n.Name, Type: n.Func.Result})
	}
	for _, p := range n.Parts {
		fields = append(fields, column.Field{Name: p.Name, Type: p.Type.Storage})
	}
	return fields
}

// Inputs returns the one input.
func (n *FlatMap) Inputs() []Node { return []Node{n.Input} }

// WithInputs returns a copy of n over in[0].
func (n *FlatMap) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// String names the function, or the lists and their parts.
func (n *FlatMap) String() string {
	if n.Func != nil {
		return "FlatMap " + n.Func.Name
	}
	var lists []string
	for _, l := range n.Lists {
		lists = append(lists, l.X.String())
		if l.Separator != "" {
			lists[len(lists)-1] += " split at " + TextConst(l.Separator).String()
		}
	}
	s := "Unnest " + strings.Join(lists, ", ")
	if n.Outer {
		s = "Left " + s
	}
	if n.Parts != nil {
		s += ": " + strings.Join(NamesOf(n)[WidthOf(n.Input):], ", ")
	}
	return s
}
