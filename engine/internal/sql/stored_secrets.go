package sql

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// RedactStored returns the text of a view or macro with *** for the secrets in the names of its
// files. A URL that is only a value stays. lookUp returns the text that is stored under a
// MacroName, or "".
func RedactStored(text string, lookUp func(name string) string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	finder := fileFinder{lookUp: lookUp, reads: map[string]bool{}}
	q, files := finder.find(text)
	if q == nil {
		return objstore.Redact(text)
	}
	hidden := map[int]string{}
	for _, file := range files {
		redactFile(file, hidden)
	}
	if len(hidden) == 0 {
		return text
	}
	var edits []syntax.Edit
	for at, value := range hidden {
		edits = append(edits, q.Replacing(at, at, syntax.QuoteString(value)))
	}
	return q.EditedViewText(edits)
}

// redactFile adds the redacted values of those tokens of a file's name that have secrets. A URL may
// be made of several strings.
func redactFile(file []ast.Literal, hidden map[int]string) {
	before := ""
	for _, part := range file {
		if strings.Contains(part.Text, "://") {
			before = ""
		}
		quoted := strings.ReplaceAll(part.Text, "'", "''")
		redacted, at := objstore.RedactAt("'"+before+quoted, 1+len(before))
		if redacted[at:] != quoted {
			hidden[part.Lo] = strings.ReplaceAll(redacted[at:], "''", "'")
		}
		before += quoted
	}
}

// fileFinder finds the names of files in stored SQL.
type fileFinder struct {
	lookUp func(name string) string
	reads  map[string]bool // whether a macro reads files
}

// find returns the query of a view or macro, and its FileNames. It returns nil if it cannot parse
// the text.
func (f *fileFinder) find(text string) (q *syntax.Query, files [][]ast.Literal) {
	if q, err := ParseView(text); err == nil {
		return q, q.FileNames(nil, f.takesFiles)
	} else if macro, err := ParseMacro(text); err == nil {
		return macro.Query, macro.Query.FileNames(macro, f.takesFiles)
	}
	return nil, nil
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
		f.reads[name] = true // the macro may use itself
		q, files := f.find(text)
		f.reads[name] = q == nil || len(files) > 0
	}
	return f.reads[name]
}
