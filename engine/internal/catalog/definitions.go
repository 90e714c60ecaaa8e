package catalog

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Definition is an object that is stored as a view.
type Definition interface {
	// Encode returns the text and the columns of that view.
	Encode() (text string, columns []column.Field)
}

func encode(object any) (string, []column.Field) {
	text, _ := json.Marshal(object) // the types of this package cannot fail
	return string(text), []column.Field{{Name: "object"}}
}

func decode[T any](text string) (object T, ok bool) {
	err := json.Unmarshal([]byte(text), &object)
	return object, err == nil
}

// Schema is the marker that makes a schema exist while it has no objects.
type Schema struct{}

// Encode implements Definition.
func (s Schema) Encode() (string, []column.Field) { return encode(s) }

// Enum is a type whose values are some texts, in their order.
type Enum struct{ Labels []string }

// Encode implements Definition.
func (e Enum) Encode() (string, []column.Field) { return encode(e) }

// With returns e with the labels that only other has, each after its predecessor there.
func (e Enum) With(other Enum) Enum {
	known := map[string]bool{}
	for _, label := range e.Labels {
		known[label] = true
	}
	labels := slices.Clone(e.Labels)
	for i, label := range other.Labels {
		if known[label] {
			continue
		}
		at := 0
		if i > 0 {
			at = slices.Index(labels, other.Labels[i-1]) + 1
		}
		labels = slices.Insert(labels, at, label)
	}
	return Enum{labels}
}

// Extends reports whether e has all labels of another enum, in their order.
func (e Enum) Extends(other Enum) bool {
	rest := other.Labels
	for _, label := range e.Labels {
		if len(rest) > 0 && rest[0] == label {
			rest = rest[1:]
		}
	}
	return len(rest) == 0
}

// DecodeEnum undoes Encode. ok is false for other texts, such as "".
func DecodeEnum(text string) (e Enum, ok bool) { return decode[Enum](text) }

// Macro is a function in SQL.
type Macro struct {
	Statement string // the CREATE MACRO, after the name of its dialect unless that is the standard one
}

// Encode implements Definition.
func (m Macro) Encode() (string, []column.Field) { return m.Statement, []column.Field{{Name: "macro"}} }

// View is a named query.
type View struct {
	Query    string // the SQL, after the name of its dialect, unless that is the standard one
	Comments Comments
	Columns  []column.Field // Encode returns the columns beside the text
}

// Comments are those of a view.
type Comments struct {
	View    string            `json:",omitempty"`
	Columns map[string]string `json:",omitempty"`
}

// commentsMark begins the last line of a view with comments. To a parser that is a comment of SQL.
const commentsMark = "\n-- comments: "

// Encode implements Definition.
func (v View) Encode() (string, []column.Field) {
	if v.Comments.View == "" && len(v.Comments.Columns) == 0 {
		return v.Query, v.Columns
	}
	comments, _ := encode(v.Comments)
	return v.Query + commentsMark + comments, v.Columns
}

// DecodeView undoes Encode.
func DecodeView(text string) View {
	if at := strings.LastIndex(text, commentsMark); at >= 0 {
		if c, ok := decode[Comments](text[at+len(commentsMark):]); ok {
			return View{Query: text[:at], Comments: c}
		}
	}
	return View{Query: text}
}
