package matching

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// rank says how closely a name fits a column.
type rank uint8

const (
	unlike rank = iota
	sameLetters
	otherCase
	exact
)

// Index finds the columns of names. Any number of goroutines may use it.
type Index struct {
	columns []string
	byKey   map[string][]int // see appendKey
}

// NewIndex returns an Index of the names of some columns.
func NewIndex(columns []string) *Index {
	x := &Index{columns: columns, byKey: make(map[string][]int, len(columns))}
	for col, name := range columns {
		key := string(appendKey(nil, name))
		x.byKey[key] = append(x.byKey[key], col)
	}
	return x
}

// Column returns the position of the column that a name belongs to, or -1.
func (x *Index) Column(name string) int {
	col, _ := x.find(name)
	return col
}

// Has reports whether a name fits some column, or several.
func (x *Index) Has(name string) bool {
	_, r := x.find(name)
	return r != unlike
}

func (x *Index) find(name string) (col int, best rank) {
	var buffer [64]byte
	key := appendKey(buffer[:0], name)
	col = -1
	for _, candidate := range x.byKey[string(key)] {
		switch r := rankOf(name, x.columns[candidate], len(key) > 0); {
		case r > best:
			col, best = candidate, r
		case r == best && r != exact:
			col = -1
		}
	}
	return col, best
}

// Positions returns for each column the position of its name among those of a file, or -1. A
// column takes the name that fits it best. Of several that differ only in case it takes the first,
// and of several that only have its letters none.
func (x *Index) Positions(file []string) []int {
	positions, ranks := make([]int, len(x.columns)), make([]rank, len(x.columns))
	for col := range positions {
		positions[col] = -1
	}
	for at, name := range file {
		switch col, r := x.find(name); {
		case col < 0:
		case r > ranks[col]:
			positions[col], ranks[col] = at, r
		case r == sameLetters && r == ranks[col]:
			positions[col] = -1
		}
	}
	return positions
}

// Positions is [Index.Positions] for a single file.
func Positions(columns, file []string) []int { return NewIndex(columns).Positions(file) }

// rankOf compares two names that have the same key.
func rankOf(a, b string, hasLetters bool) rank {
	if a == b {
		return exact
	}
	if strings.EqualFold(a, b) {
		return otherCase
	}
	x, y := signsOf(a), signsOf(b)
	signsDiffer := x != "" && y != "" && x != y
	if !hasLetters || signsDiffer {
		return unlike
	}
	return sameLetters
}

// appendKey appends the letters and digits of a name, in lower case.
func appendKey(key []byte, name string) []byte {
	for _, c := range name {
		if c >= 'a' && c <= 'z' {
			key = append(key, byte(c))
		} else if isOfWord(c) {
			key = utf8.AppendRune(key, unicode.ToLower(unicode.ToUpper(c)))
		}
	}
	return key
}

// signsOf returns what a name has besides words, blanks and underscores.
func signsOf(name string) string {
	return strings.Map(func(c rune) rune {
		if isOfWord(c) || unicode.IsSpace(c) || c == '_' {
			return -1
		}
		return c
	}, name)
}

func isOfWord(c rune) bool { return unicode.IsLetter(c) || unicode.IsNumber(c) || unicode.IsMark(c) }
