package format

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Layout has the rarer options of csv and tsv.
type Layout struct {
	Delimiter string // replaces Options.Delimiter, unless it is ""
	Quote     string // "" quotes nothing
	Escape    string // precedes a quote, or itself, within quotes
	NewLine   string
	// Prefix begins the file. Suffix ends it in place of the last NewLine, unless it is "".
	Prefix, Suffix string

	QuotesAll bool     // all values but NULL are quoted
	Quoted    []string // the columns for which that holds
}

// NewLayout returns the usual Layout.
func NewLayout() *Layout { return &Layout{Quote: `"`, Escape: `"`, NewLine: "\n"} }

// layoutOf returns the Layout of some options, with its Delimiter.
func layoutOf(o Options, separator byte) *Layout {
	l := *cmp.Or(o.Layout, NewLayout())
	l.Delimiter = cmp.Or(l.Delimiter, string([]byte{separator}))
	return &l
}

// check returns an error if no reader could tell the fields apart.
func (l *Layout) check() error {
	if strings.ContainsAny(l.Delimiter, l.Quote+l.Escape) {
		return errors.New("the delimiter cannot have the character of QUOTE or ESCAPE")
	}
	return nil
}

// quotedColumns says for each column whether all its values are quoted.
func (l *Layout) quotedColumns(columns []column.Field) ([]bool, error) {
	quoted := slices.Repeat([]bool{l.QuotesAll}, len(columns))
	for _, name := range l.Quoted {
		found := false
		for i, c := range columns {
			if strings.EqualFold(c.Name, name) {
				quoted[i], found = true, true
			}
		}
		if !found {
			return nil, fmt.Errorf("FORCE_QUOTE names %s, but the file has no such column", name)
		}
	}
	return quoted, nil
}

// field returns the function that appends a string, in quotes if it needs them or always is set.
func (l *Layout) field(null string, always bool) fieldFunc {
	special, escaped := "\r\n"+l.Quote+l.Delimiter+l.NewLine, l.Quote+l.Escape
	return func(b []byte, s string) []byte {
		s = validText(s)
		looksNull := s == "" || s == null
		isQuoted := always || looksNull || strings.ContainsAny(s, special)
		if !isQuoted || l.Quote == "" {
			return append(b, s...)
		}
		b = append(b, l.Quote...)
		for at := strings.IndexAny(s, escaped); at >= 0; at = strings.IndexAny(s, escaped) {
			b, s = append(append(append(b, s[:at]...), l.Escape...), s[at]), s[at+1:]
		}
		return append(append(b, s...), l.Quote...)
	}
}

// frame adds what is around the rows of t, which has its header, if any, without a NewLine.
func (l *Layout) frame(t *text, hasHeader bool) {
	t.b = append([]byte(l.Prefix), t.b...)
	if l.Suffix == "" {
		t.fields[len(t.fields)-1].suffix = l.NewLine
		if hasHeader {
			t.b = append(t.b, l.NewLine...)
		}
		return
	}
	t.fields[0].prefix, t.end = l.NewLine, l.Suffix
	if !hasHeader {
		t.between = l.NewLine
	}
}
