package storage

import (
	"crypto/rand"
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
)

// Key names a value. Home is the id of the node that stores the value; if Home is empty, it is the
// node whose method is called.
type Key struct{ Name, Home string }

// String returns name@home.
func (k Key) String() string {
	if k.Home == "" {
		return k.Name
	}
	return k.Name + "@" + k.Home
}

// ForRun returns a key with the same name and home, whose value belongs to the present run of an
// application. Other runs do not see the value. It is removed when the run ends, or, after a crash,
// at the next start. Only the Store of package engine/app takes such a key. Its Home has a suffix.
func (k Key) ForRun() Key {
	const suffix = "/run"
	return Key{Name: k.Name, Home: strings.TrimSuffix(k.Home, suffix) + suffix}
}

// TablePrefix begins the names of the values of tables: table/ID/manifest, table/ID/dict/COLUMN,
// table/ID/CHUNK/COLUMN, table/ID/filter/CHUNK/COLUMN and table/ID/entry.
const TablePrefix = "table/"

const (
	ArrayValue = iota
	DictValue
	ManifestValue
	EntryValue  // only in packs: see Directory.publishPack
	FilterValue // only in packs: the Bloom filter of an array
)

// ValueID is a value of a table: the manifest, a dictionary, an array, its filter, or the entry
// in the catalogue.
type ValueID struct {
	Kind       int
	Chunk, Col int
}

// Name returns the name under which the part of a table is stored.
func (p ValueID) Name(id string) string {
	b := make([]byte, 0, len(TablePrefix)+len(id)+16)
	b = append(append(append(b, TablePrefix...), id...), '/')
	switch p.Kind {
	case ManifestValue:
		return string(append(b, "manifest"...))
	case EntryValue:
		return string(append(b, "entry"...))
	case DictValue:
		b = append(b, "dict"...)
	case FilterValue:
		b = strconv.AppendInt(append(b, "filter/"...), int64(p.Chunk), 10)
	default:
		b = strconv.AppendInt(b, int64(p.Chunk), 10)
	}
	return string(strconv.AppendInt(append(b, '/'), int64(p.Col), 10))
}

// frame returns the kind of the frame that contains the value.
func (p ValueID) frame() column.Kind {
	return [...]column.Kind{
		ArrayValue: column.KindArray, DictValue: column.KindDict, ManifestValue: column.KindManifest,
		EntryValue: column.KindEntry, FilterValue: column.KindValue,
	}[p.Kind]
}

// ParseValueID is the inverse of ValueID.Name.
func ParseValueID(name string) (id string, p ValueID, ok bool) {
	rest, ok := strings.CutPrefix(name, TablePrefix)
	if !ok {
		return "", ValueID{}, false
	}
	id, rest, ok = strings.Cut(rest, "/")
	if !ok {
		return "", ValueID{}, false
	}
	if rest == "manifest" {
		return id, ValueID{Kind: ManifestValue}, true
	}
	if rest == "entry" {
		return id, ValueID{Kind: EntryValue}, true
	}
	rest, isFilter := strings.CutPrefix(rest, "filter/")
	first, last, ok := strings.Cut(rest, "/")
	if !ok {
		return "", ValueID{}, false
	}
	if p.Col, ok = parseIndex(last); !ok {
		return "", ValueID{}, false
	}
	if isFilter {
		p.Kind = FilterValue
	} else if first == "dict" {
		p.Kind = DictValue
		return id, p, true
	}
	p.Chunk, ok = parseIndex(first)
	return id, p, ok
}

// parseIndex reads a number. It accepts only the form that strconv writes, so that every part has
// one name.
func parseIndex(s string) (int, bool) {
	if len(s) == 0 || len(s) > 9 || s[0] == '0' && len(s) > 1 {
		return 0, false
	}
	n := 0
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, false
		}
		n = n*10 + int(s[i]-'0')
	}
	return n, true
}

// NewID returns an id that nothing else has.
func NewID() string { return strings.ToLower(rand.Text()) }

// idLen is how long an id is.
const idLen = 26

// IsID reports whether s has the form of an id.
func IsID(s string) bool {
	return len(s) == idLen && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz234567") == ""
}

// IsTableID reports whether s has the form of a table's id: an id, and after it the id of a node if
// the table was made for that node.
func IsTableID(s string) bool {
	return IsID(s) || len(s) == 2*idLen && IsID(s[:idLen]) && IsID(s[idLen:])
}

// HomeOf returns the id of the node that a table was made for, or "".
func HomeOf(table string) string { return table[min(idLen, len(table)):] }

func AppendKey(b []byte, k Key) []byte {
	return codec.AppendText(codec.AppendText(b, k.Name), k.Home)
}

// CheckName returns an error for names that the catalogue cannot store.
func CheckName(name string) error {
	switch {
	case name == "":
		return errors.New("the name is empty")
	case !utf8.ValidString(name):
		return errors.New("the name is not UTF-8")
	case len(name) > 1<<12:
		return errors.New("the name is longer than 4096 bytes")
	}
	return nil
}
