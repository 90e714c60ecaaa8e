package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/objstore"
)

// RedactStored returns the text of a view or macro with *** for the secrets in the names of its
// files. A URL that is only a value stays. lookUp returns the text that is stored under a
// MacroName, or "".
func RedactStored(text string, lookUp func(name string) string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	finder := fileFinder{lookUp: lookUp, reads: map[string]bool{}}
	s, files := finder.find(text)
	if s == nil {
		return objstore.Redact(text)
	}
	hidden := map[int]string{}
	for _, file := range files {
		redactFile(s, file, hidden)
	}
	if len(hidden) == 0 {
		return text
	}
	var out strings.Builder
	if s.Dialect != syntax.Standard {
		out.WriteString(s.Dialect.String() + " ")
	}
	copied := 0
	for i := range s.List {
		if value, ok := hidden[i]; ok && s.Pos(i) >= copied {
			out.WriteString(s.Source[copied:s.Pos(i)] + syntax.QuoteString(value))
			copied = int(s.Token(i).End)
		}
	}
	return out.String() + s.Source[copied:]
}

// redactFile adds the redacted values of those tokens of a file's name that have secrets. A URL may
// be made of several strings.
func redactFile(s *syntax.Tokens, file tokenRange, hidden map[int]string) {
	before := ""
	for i := file.start; i < file.end; i++ {
		value := s.Value(i)
		if strings.Contains(value, "://") {
			before = ""
		} else if s.Kind(i) != syntax.StringToken {
			continue
		}
		quoted := strings.ReplaceAll(value, "'", "''")
		redacted, at := objstore.RedactAt("'"+before+quoted, 1+len(before))
		if redacted[at:] != quoted {
			hidden[i] = strings.ReplaceAll(redacted[at:], "''", "'")
		}
		before += quoted
	}
}

// tokenRange is the tokens from start up to end.
type tokenRange struct{ start, end int }

// fileFinder finds the names of files in stored SQL.
type fileFinder struct {
	lookUp func(name string) string
	reads  map[string]bool // whether a macro reads files
}

// find returns the tokens of a view or macro, and those ranges of them that may name files. It
// returns nil if it cannot parse the text.
func (f *fileFinder) find(text string) (s *syntax.Tokens, files []tokenRange) {
	var macro *syntax.CreateMacro
	if q, err := ParseView(text); err == nil {
		s = q.Tokens
	} else if macro, err = ParseMacro(text); err == nil {
		s = macro.Query.Tokens
	} else {
		return nil, nil
	}
	for _, t := range s.Sources {
		if at := start(t.Of); strings.Contains(s.Value(at), "://") {
			files = append(files, tokenRange{at, at + 1})
		}
	}
	for i := range s.List {
		inFrom := slices.Contains(s.FileSources, i)
		isCall := s.IsName(i) && s.Kind(i+1) == syntax.OpenToken
		isDefined := macro != nil && s.Pos(i) == macro.Name.Pos
		switch {
		case inFrom && s.IsFile(i):
			files = append(files, tokenRange{i, i + 1})
		case isCall && !isDefined && f.takesFiles(s.Value(i), inFrom):
			files = append(files, listElements(s, i+1)...)
		}
	}
	for m := macro; m != nil; m = m.Next {
		for _, p := range m.Params {
			if p.X != nil && mentions(s, files, p.Name) {
				files = append(files, listElement(s, start(p.X)))
			}
		}
	}
	return s, files
}

// takesFiles reports whether the arguments of a function or macro may be the names of files.
func (f *fileFinder) takesFiles(name string, inFrom bool) bool {
	name = strings.ToLower(name)
	text := f.lookUp(syntax.MacroName(name))
	if text == "" { // an unknown name in FROM may be that of a dropped macro
		makesRows := listTables[name] || syntax.KeywordIn(name, "generate_series", "range")
		isScalar := !isTableFunction(name) && isNeverMacro(strings.ToUpper(name))
		return inFrom && !makesRows && !isScalar
	}
	if _, known := f.reads[name]; !known {
		f.reads[name] = true // if it uses itself
		s, files := f.find(text)
		f.reads[name] = s == nil || len(files) > 0
	}
	return f.reads[name]
}

// listElements returns the elements of the list whose parenthesis is token i.
func listElements(s *syntax.Tokens, i int) (all []tokenRange) {
	for end := s.Mate(i); i < end; i = all[len(all)-1].end {
		all = append(all, listElement(s, i+1))
	}
	return all
}

// listElement returns the element of a list that begins at token i.
func listElement(s *syntax.Tokens, i int) tokenRange {
	end := i
	for s.Kind(end) != syntax.CommaToken && s.Kind(end) != syntax.CloseToken && s.Kind(end) != syntax.EOFToken {
		end = s.Skip(end)
	}
	return tokenRange{i, end}
}

// mentions reports whether some ranges of tokens have a name.
func mentions(s *syntax.Tokens, ranges []tokenRange, name string) bool {
	for _, r := range ranges {
		for i := r.start; i < r.end; i++ {
			if s.IsName(i) && strings.EqualFold(s.Value(i), name) {
				return true
			}
		}
	}
	return false
}
