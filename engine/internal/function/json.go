package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const classJSON = "json"

var jsonFunctions = []*Func{
	{Name: "JSON_EXTRACT", Class: classJSON, JSON: JSONTraits{Extracts: PartAsJSON},
		Usage:     "JSON_EXTRACT(json, path) or json -> path",
		Doc:       "the part of a JSON string at a path such as $.name.list[0], or a name alone; NULL if there is none",
		Overloads: overloads(ofJSON(column.String, 0, func(out *vector.Vec, i int, part string) error { out.Str[i] = part; return nil }))},
	{Name: "JSON_EXTRACT_STRING", Aliases: []string{"JSON_VALUE", "JSON_EXTRACT_SCALAR"}, Class: classJSON,
		JSON: JSONTraits{Extracts: PartAsText}, Usage: "JSON_EXTRACT_STRING(json, path) or json ->> path",
		Doc:       "the same part, a string without its quotes, and null as NULL",
		Overloads: overloads(ofJSON(column.String, 0, jsonString))},
	{Name: "JSON_ARRAY_LENGTH", Aliases: []string{"JSON_LENGTH"}, Class: classJSON,
		Usage: "JSON_ARRAY_LENGTH(json[, path])", Doc: "the number of members of an array or object",
		Overloads: overloads(ofJSON(column.Int, 1, jsonLength))},
	{Name: "JSON", Class: classJSON, Shape: sqltype.AnyJSON, Usage: "JSON(s)", Doc: "s as JSON without white space", Overloads: allSafe(text1(compactJSON))},
	{Name: "JSON_CONTAINS", Class: classJSON, JSON: JSONTraits{NoPath: true}, Usage: "JSON_CONTAINS(json, part)",
		Doc:       "whether some value in json equals the JSON part, or has all its members or elements",
		Overloads: allSafe(Overload{Args: []column.Type{column.String, column.String}, AsText: true, Result: column.Bool, Eval: jsonContains})},
	{Name: "JSON_EXISTS", Class: classJSON, Usage: "JSON_EXISTS(json, path)", Doc: "whether there is a value at the path, even null",
		Overloads: overloads(ofJSON(column.Bool, 0, func(out *vector.Vec, i int, _ string) error { out.Bool[i] = true; return nil }))},
	{Name: "JSON_STRUCTURE", Class: classJSON, Shape: sqltype.AnyJSON, Usage: "JSON_STRUCTURE(json)",
		Doc: "the types in a value, as FROM_JSON takes them", Overloads: overloads(prepared(jsonStructure))},
	{Name: "JSON_MERGE_PATCH", Class: classJSON, JSON: JSONTraits{NoPath: true}, Shape: sqltype.AnyJSON,
		Usage: "JSON_MERGE_PATCH(json, patch, ...)", Doc: "json with the members of each patch, at any depth; a null removes a member (RFC 7396)",
		Overloads: overloads(mergePatches)},
	{Name: "JSON_PRETTY", Class: classJSON, Usage: "JSON_PRETTY(json)", Doc: "json with a line for each member and element, indented by four spaces",
		Overloads: allSafe(text1(prettyJSON))},
	{Name: "JSON_KEYS", Class: classJSON, Shape: listOfStrings, Usage: "JSON_KEYS(json[, path])",
		Doc: "the names of the members of an object, as a list", Overloads: overloads(ofJSON(column.String, 1, jsonKeys))},
	{Name: "JSON_TYPE", Class: classJSON, Usage: "JSON_TYPE(json[, path])",
		Doc: "OBJECT, ARRAY, STRING, INTEGER, DOUBLE, BOOLEAN or NULL", Overloads: overloads(ofJSON(column.String, 1, jsonType))},
	{Name: "JSON_VALID", Class: classJSON, Usage: "JSON_VALID(s)", Doc: "whether s is valid JSON",
		Overloads: overloads(fn1(jsontext.Valid))},
	{Name: "TO_JSON", Aliases: []string{"JSON_QUOTE"}, Class: classJSON, Time: TimeTraits{Zone: WritesOffset},
		Usage: "TO_JSON(x)", Doc: "x in JSON: a number, a string in double quotes, true, false, null, or a nested value as it is",
		Overloads: overloads(toJSON(column.Bool), toJSON(column.Int), toJSON(column.Float), toJSON(column.String))},
}

func jsonLength(out *vector.Vec, i int, part string) error {
	if part[0] != '[' && part[0] != '{' && !jsontext.Valid(part) {
		return errNull
	}
	out.Int[i] = jsontext.Len(part)
	return nil
}

// ofJSON returns an overload with the arguments (json, path). f computes a row from the JSON value
// at the path. Rows without that value are NULL, or false.
func ofJSON(result column.Type, optional int, f func(out *vector.Vec, i int, part string) error) Overload {
	set := func(out *vector.Vec, i int, part string, broken bool) error {
		switch {
		case broken:
			return errNull
		case part != "":
			return f(out, i, part)
		case result == column.Bool:
			out.Bool[i] = false
			return nil
		}
		return errAbsent
	}
	return Overload{Args: []column.Type{column.String, column.String}, Optional: optional, Result: result, Nested: true, Prepare: func() Kernel {
		search := pathSearch{paths: formatCache[jsontext.Path]{compile: jsontext.ParsePath}, set: set}
		return search.eval
	}}.safeIf(pathAt(1))
}

func jsonString(out *vector.Vec, i int, part string) error {
	if part == "null" {
		return errAbsent
	}
	out.Str[i] = part
	if part[0] != '"' {
		return nil
	}
	if strings.IndexByte(part, '\\') < 0 {
		out.Str[i] = part[1 : len(part)-1]
	} else if text, ok := jsontext.AppendText(out.Tail(), part); ok {
		out.SetTail(i, text)
	}
	return nil
}

func jsonKeys(out *vector.Vec, i int, part string) error {
	if part[0] != '{' {
		return errAbsent
	}
	b := append(out.Tail(), '[')
	for key := range jsontext.Members(part) {
		if len(b) > 1 {
			b = append(b, ", "...)
		}
		b = append(b, key...)
	}
	out.SetTail(i, append(b, ']'))
	return nil
}

func jsonType(out *vector.Vec, i int, part string) error {
	_, number := ParseFloat(part)
	switch {
	case part[0] == '{':
		out.Str[i] = "OBJECT"
	case part[0] == '[':
		out.Str[i] = "ARRAY"
	case part[0] == '"':
		out.Str[i] = "STRING"
	case part == "true" || part == "false":
		out.Str[i] = "BOOLEAN"
	case part == "null":
		out.Str[i] = "NULL"
	case number && strings.ContainsAny(part, ".eE"):
		out.Str[i] = "DOUBLE"
	case number:
		out.Str[i] = "INTEGER"
	default:
		return errNull
	}
	return nil
}

func toJSON(t column.Type) Overload {
	return Overload{Args: []column.Type{t}, Result: column.String, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			v := args[0].Value(i)
			switch {
			case !v.Valid:
				return append(dst, "null"...), nil
			case t == column.String:
				return jsontext.AppendString(dst, v.Str), nil
			}
			return v.Append(dst), nil
		})
	}}.safe()
}
