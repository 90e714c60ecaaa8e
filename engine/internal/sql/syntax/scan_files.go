package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// FileNames returns the strings and URLs in each expression that may name a file. It reads the
// tokens, because the tree does not have the options of readers. macro is the statement, if that
// defines one. takesFiles reports whether the arguments of a call may be the names of files.
func (s *Tokens) FileNames(macro *CreateMacro, takesFiles func(name string, inFrom bool) bool) (all [][]ast.Literal) {
	for _, file := range s.fileRanges(macro, takesFiles) {
		var parts []ast.Literal
		for i := file.start; i < file.end; i++ {
			if text := s.value(i); s.kind(i) == stringToken || strings.Contains(text, "://") {
				parts = append(parts, ast.Literal{Span: ast.Span{Lo: i, Hi: i}, Kind: ast.String, Text: text})
			}
		}
		all = append(all, parts)
	}
	return all
}

// tokenRange is the tokens from start up to end.
type tokenRange struct{ start, end int }

func (s *Tokens) fileRanges(macro *CreateMacro, takesFiles func(string, bool) bool) (files []tokenRange) {
	for _, t := range s.sources {
		if at := t.Of.Place().Lo; strings.Contains(s.value(at), "://") {
			files = append(files, tokenRange{at, at + 1})
		}
	}
	for i := range s.all {
		inFrom := slices.Contains(s.fileSources, i)
		isCall := s.isName(i) && s.kind(i+1) == openToken
		isDefined := macro != nil && s.Pos(i) == macro.Name.Pos
		switch {
		case inFrom && s.isFile(i):
			files = append(files, tokenRange{i, i + 1})
		case isCall && !isDefined && takesFiles(s.value(i), inFrom):
			files = append(files, listElements(s, i+1)...)
		}
	}
	for m := macro; m != nil; m = m.Next {
		for _, p := range m.Params {
			if p.X != nil && mentions(s, files, p.Name) {
				files = append(files, listElement(s, p.X.Place().Lo))
			}
		}
	}
	return files
}

// listElements returns the elements of the list whose parenthesis is token i.
func listElements(s *Tokens, i int) (all []tokenRange) {
	for end := s.mate(i); i < end; i = all[len(all)-1].end {
		all = append(all, listElement(s, i+1))
	}
	return all
}

// listElement returns the element of a list that begins at token i.
func listElement(s *Tokens, i int) tokenRange {
	end := i
	for s.kind(end) != commaToken && s.kind(end) != closeToken && s.kind(end) != eofToken {
		end = s.skip(end)
	}
	return tokenRange{i, end}
}

// mentions reports whether some ranges of tokens have a name.
func mentions(s *Tokens, ranges []tokenRange, name string) bool {
	for _, r := range ranges {
		for i := r.start; i < r.end; i++ {
			if s.isName(i) && strings.EqualFold(s.value(i), name) {
				return true
			}
		}
	}
	return false
}
