package shapes

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Limits of inferred types. Deeper values are JSON, and once a Tree has maxNodes, an object with a
// new member is a map.
const (
	maxDepth = sqltype.MaxDepth / 2 // a query may wrap the values further
	maxNodes = 1 << 14
)

// class is a set of the classes of JSON values other than null.
type class uint16

const (
	isBool class = 1 << iota
	isInt
	isLong // a whole number beyond INT
	isFloat
	isDate
	isTimestamp
	isInstant
	isText
	isList
	isObject

	isNumber = isInt | isLong | isFloat
	isString = isDate | isTimestamp | isInstant | isText
)

// scalars are the types of the classes from isBool to isText.
var scalars = [...]sqltype.Type{
	{Storage: column.Bool}, {Storage: column.Int}, sqltype.Kind{Of: column.LongDigits}.Type(), {Storage: column.Float},
	sqltype.Date.Type(), sqltype.Timestamp.Type(), sqltype.Instant.Type(), {Storage: column.String},
}

// Tree has the type of some JSON texts. The zero Tree has none. Only one goroutine may use it.
type Tree struct {
	// Depth is that of the column for which the texts are. If it is beyond the limit for inferred
	// types, it takes the place of that.
	Depth int

	root  node
	nodes int

	// For a Splitter.
	fixed bool // unknown members are skipped instead of added
	row   int  // the number of the current text, from 1
	left  int  // the number of further leaves after which it stops
}

// node has what was found at one path.
type node struct {
	seen    class
	given   sqltype.Type // a type that no JSON text shows, such as DECIMAL; it stays
	members []*node
	named   map[string]*node
	elem    *node // the elements of a list
	values  *node // the values of a map, which has no members

	name        string
	key         literal // the name as it was first written, from its quote to the colon
	first, next *node   // the member that came first in the last object, and the one after this

	// For a Splitter.
	skipped, leaf bool
	row           int // the last row that had this path
	lo, hi, count int // the value's range in that row's text, and its number of elements
}

// Widen returns the type of the values of both types. Unlike sqltype.Merge it gives what a Tree
// gives for their texts.
func Widen(a, b sqltype.Type) sqltype.Type {
	if a == b {
		return a
	}
	var t Tree
	t.Widen(a)
	t.Widen(b)
	return t.Type()
}

// Type returns the type of all texts so far. Values of types that do not mix are sqltype.AnyJSON,
// and those that were only null are sqltype.Unknown.
func (t *Tree) Type() sqltype.Type { return t.root.typ() }

// Equal reports whether both trees have found the same, so that they have one Type.
func (t *Tree) Equal(o *Tree) bool { return t.root.equal(&o.root) }

func (n *node) equal(o *node) bool {
	if n == nil || o == nil {
		return n == o
	}
	return n.seen == o.seen && n.name == o.name && n.given == o.given && n.skipped == o.skipped &&
		n.elem.equal(o.elem) && n.values.equal(o.values) && slices.EqualFunc(n.members, o.members, (*node).equal)
}

// Widen makes t as wide as values of a type would.
func (t *Tree) Widen(by sqltype.Type) { t.widen(&t.root, by) }

func (n *node) typ() sqltype.Type {
	switch {
	case !n.given.IsZero():
		return n.given
	case n.seen == 0:
		return sqltype.Unknown
	case n.seen == isList:
		return sqltype.ListOf(n.elem.typ())
	case n.seen == isObject && n.values != nil:
		return sqltype.MapOf(sqltype.Type{Storage: column.String}, n.values.typ())
	case n.seen == isObject:
		var members []sqltype.Member
		for _, m := range n.members {
			if !m.skipped {
				members = append(members, sqltype.Member{Name: m.name, Type: m.typ()})
			}
		}
		return sqltype.StructOf(members...)
	case n.seen&^isNumber == 0 && n.seen&isLong != 0: // a FLOAT would round it
		return sqltype.Kind{Of: column.LongDigits}.Type()
	case n.seen == isBool || n.seen&^isNumber == 0 || n.seen&^isString == 0:
		widest := len(scalars) - 1
		for n.seen>>widest == 0 {
			widest--
		}
		return scalars[widest]
	}
	return sqltype.AnyJSON
}

func (t *Tree) widen(n *node, by sqltype.Type) {
	switch {
	case by.IsUnknown():
	case by.IsAnyJSON():
		n.seen = ^class(0)
	case by.IsList():
		t.widen(t.list(n), by.Elem())
	case by.IsStruct():
		n.seen |= isObject
		for _, m := range by.Members() {
			t.widen(t.member(n, m.Name), m.Type)
		}
	case by.IsMap() && by.KeyType().IsOnly(column.String):
		n.seen |= isObject
		t.widen(t.toMap(n), by.Elem())
	default:
		for i, scalar := range scalars {
			if by == scalar {
				n.seen |= 1 << i
				return
			}
		}
		n.given = by
	}
}

// list notes that n has a list, and returns the node of its elements.
func (t *Tree) list(n *node) *node {
	n.seen |= isList
	if n.elem == nil {
		n.elem = &node{skipped: t.fixed}
		t.nodes++
	}
	return n.elem
}

// ignored stands for all members that a Splitter has no room for. Nothing writes to it.
var ignored = &node{skipped: true}

// member returns the node for a member of the objects of n, and adds it if it is new.
func (t *Tree) member(n *node, name string) *node {
	if m := n.named[name]; m != nil {
		return m
	}
	if n.values != nil || len(n.members) >= sqltype.MaxMembers || t.nodes >= maxNodes {
		if t.fixed {
			return ignored
		}
		return t.toMap(n)
	}
	return t.add(n, name)
}

func (t *Tree) add(n *node, name string) *node {
	m := &node{name: strings.Clone(name), skipped: t.fixed}
	if n.named == nil {
		n.named = map[string]*node{}
	}
	n.members, n.named[m.name] = append(n.members, m), m
	t.nodes++
	return m
}

// toMap makes maps of the objects of n, and returns the node of their values.
func (t *Tree) toMap(n *node) *node {
	if n.values == nil {
		members := n.members
		t.nodes -= n.size() - n.elem.size() - 2
		n.values, n.members, n.named, n.first = &node{}, nil, nil, nil
		for _, m := range members {
			t.widen(n.values, m.typ())
		}
	}
	return n.values
}

// size returns the number of nodes from n down.
func (n *node) size() int {
	if n == nil {
		return 0
	}
	size := 1 + n.elem.size() + n.values.size()
	for _, m := range n.members {
		size += m.size()
	}
	return size
}
