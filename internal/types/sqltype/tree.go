package sqltype

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Tree is a type whose shape is decoded, for code that walks many values. It is for one goroutine.
type Tree struct {
	Type
	Inner *Tree    // the type of a list's elements or a map's values; else any JSON
	Key   *Tree    // the type of a map's keys; else STRING
	Names []string // a struct's member names
	Parts []*Tree  // a struct's member types

	at, folded map[string]int // indexes by name or label, and by name in lower case
	row        bool           // the members are v1, v2 and so on
	upper      bool           // some name may differ from its lower case
	values     []string       // scratch for the members' values while a key is made
}

// AnyTree is the Tree of AnyJSON. Any number of goroutines may use it.
var AnyTree = &Tree{Type: AnyJSON}

var textTree = &Tree{Type: Type{Storage: column.String}}

func init() { AnyTree.Inner, AnyTree.Key = AnyTree, textTree }

// NewTree decodes t.
func NewTree(t Type) *Tree {
	tree := &Tree{Type: t, Inner: AnyTree, Key: textTree, at: map[string]int{}, folded: map[string]int{}, row: t.IsStruct()}
	if t.IsList() || t.IsMap() {
		tree.Inner, tree.Key = NewTree(t.Elem()), NewTree(t.KeyType())
	}
	for i, m := range t.Members() {
		tree.Names, tree.Parts, tree.at[m.Name] = append(tree.Names, m.Name), append(tree.Parts, NewTree(m.Type)), i
		tree.folded[strings.ToLower(m.Name)], tree.row = i, tree.row && m.Name == RowMember(i)
		tree.upper = tree.upper || !isLowerASCII(m.Name)
	}
	for i, label := range t.Labels() {
		tree.at[label] = i
	}
	tree.values = make([]string, len(tree.Names))
	return tree
}

// Index returns the position of the member with this name, or -1.
func (t *Tree) Index(name string) int {
	if len(t.Names) <= fewMembers {
		return slices.Index(t.Names, name)
	}
	if i, ok := t.at[name]; ok {
		return i
	}
	return -1
}

// fewMembers is the number of names up to which a search is faster than a hash.
const fewMembers = 8

// Find is Index, but ignores case if no name is the same.
func (t *Tree) Find(name string) int {
	if i := t.Index(name); i >= 0 {
		return i
	}
	if !t.upper && isLowerASCII(name) {
		return -1
	}
	if i, ok := t.folded[strings.ToLower(name)]; ok {
		return i
	}
	return -1
}

func isLowerASCII(s string) bool {
	for _, c := range []byte(s) {
		if c >= utf8.RuneSelf || c-'A' < 26 {
			return false
		}
	}
	return true
}

// RowMember returns the name of member i of a ROW.
func RowMember(i int) string { return "v" + strconv.Itoa(i+1) }

// IsRowFor reports whether t is a ROW, whose members become those of to by their positions.
func (t *Tree) IsRowFor(to *Tree) bool { return t.row && to.Find("v1") < 0 }

// Brief returns the String of t for a message or a cell, without the end of a long one.
func (t Type) Brief() string { return BriefName(t.String()) }

// BriefName cuts the name of a type if it is long.
func BriefName(s string) string {
	const most = 200
	if len(s) > most {
		return strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}

// The key of each part begins with one of these bytes, and no such key begins with another one.
const (
	keyEnd = 'a' + iota // ends a list or an object
	keyFalse
	keyTrue
	keyNumber
	keyString
	keyList
	keyObject
	keyMalformed
	keyNull
)

// AppendKey is Kind.AppendKey for nested values. Lists are ordered by their elements, structs by
// their members in the order of the type, and other objects by their sorted entries. NULL comes
// last.
func (t *Tree) AppendKey(dst []byte, s string) []byte {
	if t.IsEnum() {
		return t.appendScalarKey(dst, s)
	}
	if s = jsontext.Trim(s); s != "" && s[0] == '"' && !jsontext.IsValue(s) {
		return appendTextKey(dst, keyMalformed, s)
	}
	return t.appendKey(dst, s, MaxDepth)
}

func (t *Tree) appendKey(dst []byte, s string, depth int) []byte {
	switch {
	case s == "" || s == "null":
		return append(dst, keyNull)
	case t.Of == column.Decimal && t.IsWide():
		return appendWideKey(dst, jsontext.Text(s))
	case t.Storage == column.String && !t.IsNested(), s[0] == '"':
		s = jsontext.Text(s)
		if t.Sub == Blob {
			s = BlobOfText(s)
		}
		if t.hasScalarKeys() {
			s = string(t.appendScalarKey(nil, s))
		}
		return appendTextKey(dst, keyString, s)
	case s == "false":
		return append(dst, keyFalse)
	case s == "true":
		return append(dst, keyTrue)
	case s[0] != '[' && s[0] != '{':
		return appendFloatKey(dst, s)
	case depth > 0 && len(s) > 1:
		// Members stops at a syntax error, and then the last value is not at the end.
		key, last := t.appendParts(dst, s, depth-1)
		if inside := jsontext.Trim(s[1 : len(s)-1]); s[len(s)-1] == s[0]+2 && strings.HasSuffix(inside, last) && (last != "" || inside == "") {
			return append(key, keyEnd)
		}
	}
	return appendTextKey(dst, keyMalformed, s)
}

// hasScalarKeys reports whether the values are strings without parts that are not their own keys.
func (t *Tree) hasScalarKeys() bool {
	return t.Domain == Enum || t.Shown() != column.NoKind && !t.IsNested()
}

func (t *Tree) appendScalarKey(dst []byte, s string) []byte {
	if t.Domain != Enum {
		return t.Kind.AppendKey(dst, s)
	}
	rank, ok := t.at[s]
	if !ok {
		rank = -1
	}
	return appendRankKey(dst, rank, s)
}

// appendParts appends the keys of the parts of an array or object, and returns the last part.
func (t *Tree) appendParts(dst []byte, s string, depth int) (_ []byte, last string) {
	if s[0] == '[' {
		dst = append(dst, keyList)
		for _, last = range jsontext.Members(s) {
			dst = t.Inner.appendKey(dst, last, depth)
		}
		return dst, last
	}
	var entries []string
	var entry []byte
	clear(t.values)
	for key, value := range jsontext.Members(s) {
		last = value
		if i := t.Index(jsontext.Text(key)); i >= 0 && t.values[i] == "" {
			t.values[i] = value
		} else if value != "null" || t.Names == nil {
			if t.Key.Storage != column.String {
				key = jsontext.Text(key)
			}
			if entries == nil {
				entries, entry = make([]string, 0, fewMembers), make([]byte, 0, 64)
			}
			entry = t.Inner.appendKey(t.Key.appendKey(entry[:0], key, 0), value, depth)
			entries = append(entries, string(entry))
		}
	}
	dst = append(dst, keyObject)
	for i, part := range t.Parts {
		dst = part.appendKey(dst, t.values[i], depth)
	}
	slices.Sort(entries)
	for _, entry := range entries {
		dst = append(dst, entry...)
	}
	return dst, last
}

// appendTextKey appends s and a 1, which is less than all bytes that stand for those of s.
func appendTextKey(dst []byte, first byte, s string) []byte {
	dst = slices.Grow(append(dst, first), len(s)+1)
	for i := range len(s) {
		if c := s[i]; c <= 2 {
			dst = append(dst, 2, c+1)
		} else {
			dst = append(dst, c)
		}
	}
	return append(dst, 1)
}

func appendNumberBits(dst []byte, f float64) []byte {
	bits := math.Float64bits(f+0) | 1<<63
	if f < 0 {
		bits = ^bits
	}
	return binary.BigEndian.AppendUint64(append(dst, keyNumber), bits)
}

// appendFloatKey appends the key of a number. Whole numbers that a FLOAT rounds stay different.
func appendFloatKey(dst []byte, s string) []byte {
	if n, ok := shortWhole(s); ok {
		return appendNumberBits(dst, float64(n))
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return appendTextKey(dst, keyMalformed, s)
	}
	dst = appendNumberBits(dst, f)
	if !(math.Abs(f) >= 1<<53) || math.IsInf(f, 0) {
		return dst
	}
	if strings.ContainsAny(s, ".eE") {
		s = strconv.FormatFloat(f, 'f', 0, 64)
	}
	return appendTextKey(dst, keyNumber, string(Kind{Of: column.LongDigits}.AppendKey(nil, s)))
}

// appendWideKey appends the key of the FLOAT that is nearest to a number. If that has other digits,
// those of the number follow, after a byte that is below or above the first one of any key.
func appendWideKey(dst []byte, s string) []byte {
	n, _, ok := decimal.Parse(s)
	if !ok || !n.ExponentWithin(300) {
		return appendFloatKey(dst, s)
	}
	x, exact := n.Float64()
	dst = appendNumberBits(dst, x)
	switch {
	case exact:
		return dst
	case n.Cmp(decimal.OfFloat(x)) < 0:
		return n.AppendKey(append(dst, keyEnd-1))
	}
	return n.AppendKey(append(dst, keyNull+1))
}

// shortWhole returns the number that s spells, if it is up to 15 digits and nothing else.
func shortWhole(s string) (n int64, ok bool) {
	if s == "" || len(s) > 15 {
		return 0, false
	}
	for _, c := range []byte(s) {
		if c-'0' > 9 {
			return 0, false
		}
		n = 10*n + int64(c-'0')
	}
	return n, true
}
