package function

import (
	"slices"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/jsonb"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

var jsonbEdits = []*Func{
	postgresFunc("POSTGRES JSON", ofDocument((*document).unchanged)),
	postgresFunc("JSONB", prepared(normalJSONB)),
	postgresFunc("JSONB_SET",
		ofDocument(editing(jsonb.Replace, jsonb.Set), column.String, column.String, column.Bool)),
	postgresFunc("JSONB_INSERT",
		ofDocument(editing(jsonb.InsertBefore, jsonb.InsertAfter), column.String, column.String, column.Bool)),
	postgresFunc("JSONB_ASSIGN", ofDocument((*document).assigned, column.String, column.String)),
	postgresFunc("JSONB_DELETE_PATH", ofDocument((*document).withoutPath, column.String)),
	postgresFunc("JSONB_DELETE", ofDocument((*document).withoutName, column.String),
		ofDocument((*document).withoutElement, column.Int)),
	postgresFunc("JSONB_DELETE_ALL", ofDocument((*document).withoutNames, column.String)),
	postgresFunc("JSON_STRIP_NULLS", ofDocument((*document).withoutNulls)),
	postgresFunc("JSON_EXTRACT_PATH", ofDocument((*document).part, column.String)),
	postgresFunc("JSON_MEMBERS", ofDocument((*document).members)),
	postgresFunc("JSON_RECORDS", ofDocument((*document).records, column.Bool)),
}

// normalJSONB returns JSON as PostgreSQL prints a jsonb, and any other text as it is.
func normalJSONB() Overload {
	var w jsonb.Writer
	return text1(func(dst []byte, s string) ([]byte, error) {
		if !jsontext.Valid(s) {
			return append(dst, s...), nil
		}
		return w.Append(dst, jsontext.Trim(s)), nil
	})
}

// document is the first argument of a function of jsonb in one row, and the memory of its kernel.
type document struct {
	text string // valid JSON
	args []*vector.Vec
	out  *vector.Vec
	row  int

	writer   jsonb.Writer
	elements []string
}

// ofDocument returns an overload that takes a JSON value and further arguments. f appends its
// result.
func ofDocument(f func(d *document, dst []byte) ([]byte, error), further ...column.Type) Overload {
	prepare := func() Kernel {
		d := &document{}
		return func(args []*vector.Vec, out *vector.Vec) error {
			d.args, d.out = args, out
			return eachString(out, func(dst []byte, row int) (_ []byte, err error) {
				d.row = row
				if d.text, err = checkedJSON(d.arg(0)); err != nil {
					return nil, err
				}
				return f(d, dst)
			})
		}
	}
	return Overload{Args: append([]column.Type{column.String}, further...), Result: column.String, Prepare: prepare}
}

func (d *document) arg(i int) string { return d.args[i].Strings()[d.row] }

// list returns the elements of the second argument, as JSON.
func (d *document) list() []string {
	d.elements = d.elements[:0]
	for _, element := range jsontext.Members(d.arg(1)) {
		d.elements = append(d.elements, element)
	}
	return d.elements
}

// editing returns a function of a path, a value, and a flag that chooses among two actions.
func editing(ifFalse, ifTrue jsonb.Action) func(*document, []byte) ([]byte, error) {
	return func(d *document, dst []byte) ([]byte, error) {
		if d.args[3].Bool[d.row] {
			return d.edited(dst, ifTrue)
		}
		return d.edited(dst, ifFalse)
	}
}

// edited applies an action with the path and the value that the arguments have.
func (d *document) edited(dst []byte, action jsonb.Action) ([]byte, error) {
	value, err := checkedJSON(d.arg(2))
	if err != nil {
		return nil, err
	}
	return d.writer.AppendEdited(dst, d.text, jsonb.Edit{Action: action, Steps: d.list(), Value: value})
}

func (d *document) assigned(dst []byte) ([]byte, error) { return d.edited(dst, jsonb.Assign) }

func (d *document) unchanged(dst []byte) ([]byte, error) { return append(dst, d.arg(0)...), nil }

func (d *document) withoutPath(dst []byte) ([]byte, error) {
	return d.writer.AppendEdited(dst, d.text, jsonb.Edit{Action: jsonb.Delete, Steps: d.list()})
}

func (d *document) withoutElement(dst []byte) ([]byte, error) {
	if d.text[0] == '{' {
		return nil, sqlstate.New(sqlstate.InvalidParameterValue,
			"a member of an object is deleted by its name, and not by a number")
	}
	d.elements = append(d.elements[:0], strconv.FormatInt(d.args[1].Int[d.row], 10))
	return d.writer.AppendEdited(dst, d.text, jsonb.Edit{Action: jsonb.Delete, Steps: d.elements})
}

func (d *document) withoutName(dst []byte) ([]byte, error) {
	return d.writer.AppendWithout(dst, d.text, []string{d.arg(1)})
}

func (d *document) withoutNames(dst []byte) ([]byte, error) {
	names := slices.DeleteFunc(d.list(), func(name string) bool { return name == "null" })
	for i, name := range names {
		names[i] = jsontext.Text(name)
	}
	slices.Sort(names)
	return d.writer.AppendWithout(dst, d.text, names)
}

func (d *document) withoutNulls(dst []byte) ([]byte, error) {
	return jsonb.AppendWithoutNulls(dst, d.text)
}

func (d *document) part(dst []byte) ([]byte, error) {
	part := jsonb.Find(d.text, d.list())
	if part == "" {
		d.out.SetNull(d.row)
	}
	return append(dst, part...), nil
}

// members appends a list with a struct for each member: its key, and its value as text.
func (d *document) members(dst []byte) ([]byte, error) {
	if d.text[0] != '{' {
		return nil, sqlstate.Errorf(sqlstate.InvalidParameterValue, "%.100s is not an object", d.text)
	}
	dst = append(dst, '[')
	separator := ""
	for key, value := range jsontext.Members(d.text) {
		dst = append(append(append(dst, separator...), `{"key":`...), key...)
		dst = append(dst, `,"value":`...)
		if value[0] == '"' || value == "null" {
			dst = append(dst, value...)
		} else {
			dst = jsontext.AppendBytes(dst, value)
		}
		dst, separator = append(dst, '}'), ","
	}
	return append(dst, ']'), nil
}

// records appends a list of objects. The second argument says whether the document is such a list,
// or its only element.
func (d *document) records(dst []byte) ([]byte, error) {
	start := len(dst)
	switch {
	case !d.args[1].Bool[d.row]:
		dst = append(append(append(dst, '['), d.text...), ']')
	case d.text[0] == '[':
		dst = append(dst, d.text...)
	default:
		return nil, sqlstate.Errorf(sqlstate.InvalidParameterValue, "%.100s is not an array", d.text)
	}
	for _, record := range jsontext.Members(stringOf(dst[start:])) {
		if record[0] != '{' {
			return nil, sqlstate.Errorf(sqlstate.InvalidParameterValue, "%.100s is not an object", record)
		}
	}
	return dst, nil
}
