package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// pathSearch is the kernel of a function with the arguments (json[, path]).
type pathSearch struct {
	// set computes a row from the part at the path, which is "" if there is none.
	set    func(out *vector.Vec, i int, part string, broken bool) error
	paths  formatCache[jsontext.Path]
	shared sharedSearch
	finder nested.Finder
}

func (p *pathSearch) eval(args []*vector.Vec, out *vector.Vec) error {
	docs := args[0]
	var path jsontext.Path
	constant := len(args) > 1 && args[1].Const && out.Len() > 0
	if constant {
		var err error
		path, err = p.paths.get(args[1].Text(0))
		constant = err == nil // else only a row that is not NULL fails
	}
	if docs.IsNested() {
		if constant && len(path) > 0 {
			return p.inChildren(docs.Nested, path, out)
		}
		if err := out.Take(int(docs.Weight())); err != nil {
			return err
		}
	}
	if constant {
		found, stride, err := p.shared.find(path, docs.Strings(), out)
		if err != nil {
			return err
		}
		if found != nil {
			return eachRow(out, func(i int) error { return p.set(out, i, found[i*stride].Part, found[i*stride].Broken) })
		}
	}
	texts := docs.Strings()
	return eachRow(out, func(i int) (err error) {
		if len(args) > 1 && !constant {
			if path, err = p.paths.get(args[1].Text(i)); err != nil {
				return err
			}
		}
		part, _, broken := path.Search(texts[i])
		return p.set(out, i, part, broken)
	})
}

// inChildren finds the parts of nested values without their texts. Children do not say whether a
// part is null or missing, so it formats the rows that have either.
func (p *pathSearch) inChildren(docs vector.Nested, path jsontext.Path, out *vector.Vec) error {
	p.finder.Begin(docs.Array, docs.Rows, out.Null)
	p.finder.Follow(path)
	parts, err := p.finder.Texts(out)
	if err != nil {
		return err
	}
	out.Borrowed = out.Type == column.String
	var formatter *column.Formatter
	var doc []byte
	return eachRow(out, func(i int) error {
		if parts[i] != "" {
			return p.set(out, i, parts[i], false)
		}
		if formatter == nil {
			formatter = column.NewFormatter(docs.Array)
		}
		doc = formatter.Append(doc[:0], int(docs.Rows[i]))
		part, _, broken := path.Search(stringOf(doc))
		return p.set(out, i, strings.Clone(part), broken)
	})
}
