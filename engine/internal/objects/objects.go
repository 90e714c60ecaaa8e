package objects

import (
	"encoding/json"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Fields are the columns of a view that stands for another object.
var Fields = []column.Field{{Name: "object"}}

// Enum is a type whose values are some texts, in their order.
type Enum struct{ Labels []string }

// Encode returns the text of the view for an object.
func Encode[T Sequence | Enum | Comments](object T) string {
	text, _ := json.Marshal(object) // these types cannot fail
	return string(text)
}

// Decode returns the object that Encode has written. ok is false for other texts, such as "".
func Decode[T Sequence | Enum | Comments](text string) (object T, ok bool) {
	err := json.Unmarshal([]byte(text), &object)
	return object, err == nil
}

// Comments are those of a view.
type Comments struct {
	View    string            `json:",omitempty"`
	Columns map[string]string `json:",omitempty"`
}

// commentsMark begins the last line of a view with comments. To a parser that is a comment of SQL.
const commentsMark = "\n-- comments: "

// SplitView returns the query in the text of a view, and its comments.
func SplitView(text string) (query string, _ Comments) {
	if at := strings.LastIndex(text, commentsMark); at >= 0 {
		if c, ok := Decode[Comments](text[at+len(commentsMark):]); ok {
			return text[:at], c
		}
	}
	return text, Comments{}
}

// JoinView undoes SplitView.
func JoinView(query string, c Comments) string {
	if c.View == "" && len(c.Columns) == 0 {
		return query
	}
	return query + commentsMark + Encode(c)
}
