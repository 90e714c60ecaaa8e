package sor

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// jsonText is the JSON Lines format: one object per line. A key is a column, wherever it stands in
// its object; a duplicate key has its last value. A nested object or array is its own text, of
// which only the quotes and the number of brackets are checked. Numbers may be written as in SoR.
//
// A jsonText is stateful, so each scanner has its own.
type jsonText struct {
	brackets brackets

	names  []string       // the names of the columns
	places map[string]int // the position of each name, and -1 for some other keys
	found  []bool         // columns for which split has found a value or null
	grow   bool           // a new key becomes a column
	only   bool           // a new key is ignored; otherwise, it is a field beyond the columns
	alike  *alikeKeys     // nil if a key must be spelled like its column

	skippedEmpty bool // split has ignored the key ""

	expected []jsonKey // the keys that scan expects
	gap      uint32    // 1 if scan expects a blank after a comma
}

func newJSONText(l *Layout) *jsonText {
	f := &jsonText{grow: l.Names == nil, only: l.Chosen}
	if l.MatchesKeys {
		f.alike = &alikeKeys{matching.NewIndex(l.Names), l.OtherKeys}
	}
	return f.with(l.Names)
}

// isJSON reports whether a text begins like one or several JSON objects, or is an empty array.
func isJSON(text []byte) bool {
	text = trimStart(text)
	next := bytes.TrimSpace(text[min(1, len(text)):])
	return len(next) > 0 && (text[0] == '{' && (next[0] == '"' || next[0] == '}') || text[0] == '[' && (next[0] == '{' || string(next) == "]"))
}

// trimStart removes blank lines and blanks from the beginning of a text.
func trimStart(text []byte) []byte { return bytes.TrimLeft(text, " \t\r\n") }

// isMultiline reports whether the objects of a text are not one per line: they are in an array,
// several are on the first line, one of them continues after its line, or lines end with \r.
func isMultiline(text []byte) bool {
	text = trimStart(text)
	if hasBareReturns(text) {
		return true
	}
	for bytes.HasPrefix(text, []byte("{}")) { // shows nothing
		text = trimStart(text[2:])
	}
	return len(text) > 0 && text[0] == '[' || hasOpenObjects(text, true, len(text) < headBytes)
}

// hasBareReturns reports whether a carriage return without a line feed comes before an object, or
// after the bracket that opens the first.
func hasBareReturns(text []byte) bool {
	for first := true; ; first = false {
		line, rest, found := bytes.Cut(text, []byte{'\r'})
		text = bytes.TrimLeft(rest, " \t\r")
		if !found || len(text) == 0 {
			return false
		}
		if text[0] == '{' || first && text[0] != '\n' && string(trimBlanks(line)) == "{" {
			return true
		}
	}
}

// hasOpenObjects reports whether an object of a text continues after its line. first says that the
// text begins with its first object, which shows more: others may be on its line. all says that
// nothing follows the text, so a later object that does not end there is a line that was cut.
func hasOpenObjects(text []byte, first, all bool) bool {
	for ; len(text) > 0; first = false {
		line, rest, _ := bytes.Cut(text, []byte{'\n'})
		if start := skipBlanks(line, 0); start == len(line) || line[start] != '{' {
			text = rest
			continue
		}
		end, state := jsontext.Scan(text, nil)
		switch {
		case state == jsontext.Cut && all && !first:
		case state != jsontext.Wrong && end > len(line) && len(trimStart(rest)) > 0:
			return true
		case state == jsontext.Wrong && first && end > len(line) && text[end] != '{':
			return true // the object has a syntax error, but no other object begins there
		case state == jsontext.Whole && first && bytes.HasPrefix(bytes.TrimLeft(text[end:len(line)], " \t\r"), []byte{','}):
			return true // a list without its brackets
		case state == jsontext.Whole && first && bytes.HasPrefix(bytes.TrimLeft(text[end:len(line)], " \t"), []byte{'{'}):
			return true
		}
		looked := bytes.LastIndexByte(text[:end], '\n') + 1 // lines before the syntax error, if there is one
		text = text[min(max(looked, len(line)+1), len(text)):]
	}
	return false
}

// spansLines reports whether one of the malformed lines of a JSON file, which are in order, is an
// object that continues in the next. All lines must then be read again, with Spread.
func (rd *reader) spansLines(ctx context.Context, malformed ...causedProblem) (bool, error) {
	if rd.layout.Format != JSON || rd.layout.Spread {
		return false, nil
	}
	var text *bufio.Reader
	pos := int64(0)
	for _, p := range malformed {
		if !errors.Is(p.cause, errNotClosed) && !errors.Is(p.cause, errBracketNotClosed) {
			continue
		}
		if rd.in.source != nil {
			text, pos = bufio.NewReaderSize(&sourceReader{source: rd.in.source, pos: p.Offset}, headBytes), p.Offset
		} else if text == nil {
			r, err := rd.open(ctx, false)
			if err != nil { // the text could not be kept
				return false, nil
			}
			text = bufio.NewReaderSize(&interrupted{ctx, r}, headBytes)
		}
		if _, err := io.CopyN(io.Discard, text, p.Offset-pos); err != nil {
			return false, err
		}
		pos = p.Offset
		line, err := text.ReadBytes('\n')
		pos += int64(len(line))
		if err == nil {
			_, err = text.Peek(headBytes)
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return false, err
		}
		next, _ := text.Peek(text.Buffered())
		if rd.spread = hasOpenObjects(append(line, next...), false, errors.Is(err, io.EOF)); rd.spread {
			return true, nil
		}
	}
	return false, nil
}

// with returns a copy of f that has columns with these names.
func (f *jsonText) with(names []string) *jsonText {
	g := &jsonText{grow: f.grow, only: f.only, alike: f.alike, places: map[string]int{}}
	for _, name := range names {
		g.add(name)
	}
	return g
}

func (f *jsonText) add(name string) {
	f.places[name] = len(f.names)
	f.names, f.found = append(f.names, name), append(f.found, false)
}

// placeEmptyKey gives the key "" to a chosen column, and reports whether it has. A query names that
// key by its position, so the column is the only one called like c0 that no row so far has.
func (f *jsonText) placeEmptyKey() bool {
	if j, _ := f.place(nil); !f.skippedEmpty || j >= 0 {
		return false
	}
	var candidates []int
	for j, name := range f.names {
		if !f.found[j] && len(name) > 1 && strings.TrimRight(name, "0123456789") == "c" {
			candidates = append(candidates, j)
		}
	}
	if len(candidates) != 1 {
		return false
	}
	j := candidates[0]
	delete(f.places, f.names[j])
	f.names[j], f.places[""] = "", j
	return true
}

// place returns the column of a key, or -1 if it has none.
func (f *jsonText) place(key []byte) (j int, isExact bool) {
	if bytes.IndexByte(key, '\\') >= 0 {
		key = f.unescape(nil, key)
	}
	if j, ok := f.places[string(key)]; ok {
		return j, true
	}
	const mostUnknown = 1024
	j = f.alike.column(borrow(key))
	if j < 0 && f.alike != nil && len(f.places) < len(f.names)+mostUnknown {
		f.places[string(key)] = -1
	}
	return j, false
}

func (*jsonText) end(text []byte, _ bool) int { return bytes.IndexByte(text, '\n') }

func (f *jsonText) split(line []byte, fields []field) ([]field, error) {
	i := skipBlanks(line, 0)
	line = trimReturn(line)
	if i >= len(line) {
		return fields, nil
	}
	known, first := len(f.names), len(fields)
	fields = append(fields, make([]field, known)...)
	err := members(line, i, func(m member) error {
		key := line[m.key.start:m.key.end]
		j, isExact := f.place(key)
		switch {
		case j >= 0 && !isExact && fields[first+j] != field{}: // another key has filled the column
			return nil
		case j >= 0:
			fields[first+j], f.found[j] = m.value, true
			return nil
		case f.only:
			f.skippedEmpty = f.skippedEmpty || len(key) == 0
			return nil
		case len(fields)-first == maxFields:
			return errTooMany
		case f.grow:
			f.add(string(f.unescape(nil, key)))
		}
		fields = append(fields, m.value)
		return nil
	})
	if err != nil { // the row's new keys do not count
		for _, name := range f.names[known:] {
			delete(f.places, name)
		}
		f.names, f.found = f.names[:known], f.found[:known]
	}
	return fields, err
}

// parse returns an infinite FLOAT for a text that scan took for a value, but is none.
func (f *jsonText) parse(text []byte, quoted bool) column.Value {
	switch {
	case !quoted && len(text) == 0:
		return column.Value{}
	case quoted || text[0] == '{' || text[0] == '[':
		return column.Value{Type: column.String, Valid: true}
	case !isJSONWord(text):
		return column.FloatValue(math.Inf(1))
	}
	return csvText{}.parse(text, false)
}

// convert returns tooLarge for a text that scan took for a value, but is none: its row is
// malformed.
func (f *jsonText) convert(text []byte, quoted bool, t column.Type) (column.Value, fit) {
	switch {
	case quoted && t == column.String:
		return column.StringValue(string(f.unescape(nil, text))), fits
	case quoted:
		return column.Null(t), misfits
	case text[0] != '{' && text[0] != '[' && !isJSONWord(text):
		return column.Null(t), tooLarge
	}
	return csvText{}.convert(text, false, t)
}

// unescape keeps an escape that JSON does not have as it is.
func (*jsonText) unescape(to, text []byte) []byte {
	for {
		n := bytes.IndexByte(text, '\\')
		if n < 0 || n+1 == len(text) {
			return append(to, text...)
		}
		to = append(to, text[:n]...)
		c := text[n+1]
		text = text[n+2:]
		switch c {
		case '"', '\\', '/':
			to = append(to, c)
		case 'b':
			to = append(to, '\b')
		case 'f':
			to = append(to, '\f')
		case 'n':
			to = append(to, '\n')
		case 'r':
			to = append(to, '\r')
		case 't':
			to = append(to, '\t')
		case 'u':
			r, ok := hexRune(text)
			if !ok {
				to = append(to, `\u`...)
				continue
			}
			text = text[4:]
			if utf16.IsSurrogate(r) && bytes.HasPrefix(text, []byte(`\u`)) {
				if low, ok := hexRune(text[2:]); ok {
					if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
						r, text = pair, text[6:]
					}
				}
			}
			to = utf8.AppendRune(to, r) // a lone surrogate becomes �
		default:
			to = append(to, '\\', c)
		}
	}
}

// hexRune reads the four digits of an escape.
func hexRune(text []byte) (r rune, ok bool) {
	if len(text) < 4 {
		return 0, false
	}
	n, err := strconv.ParseUint(string(text[:4]), 16, 16)
	return rune(n), err == nil
}

// arrange puts the columns of a sample in the order of names, which has all of them.
func (s *sample) arrange(names []string) {
	places := s.format.(*jsonText).places
	types, words := make([]column.Type, len(names)), make([]bool, len(names))
	all := make([]notes, len(names))
	for i, name := range names {
		if j, ok := places[name]; ok {
			types[i], all[i], words[i] = s.types[j], s.notesOf(j), j < len(s.words) && s.words[j]
		}
	}
	s.types, s.notes, s.words = types, all, words
}

// joinKeys returns the keys that the surveys of a text have found, in the order in which they first
// occur in the text.
func joinKeys(surveys []*survey) (names []string) {
	type key struct {
		row   int64
		place int
	}
	first := map[string]key{}
	for _, s := range surveys {
		for i, name := range s.sample.format.(*jsonText).names[:len(s.sample.types)] {
			k := key{s.sample.offsets[i], i}
			if old, ok := first[name]; !ok || k.row < old.row {
				first[name] = k
			}
		}
	}
	return slices.SortedFunc(maps.Keys(first), func(a, b string) int {
		return cmp.Or(cmp.Compare(first[a].row, first[b].row), first[a].place-first[b].place)
	})
}
