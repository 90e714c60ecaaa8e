package catalog

import (
	"encoding/json"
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
