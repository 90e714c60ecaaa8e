package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/jsonb"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// These take a value, a path of SQL/JSON, its variables, and whether a mismatch is silent.
var jsonbPaths = []*Func{
	postgresFunc("JSONB_PATH_QUERY_ARRAY", ofJSONPath(column.String, (*pathQuery).all)),
	postgresFunc("JSONB_PATH_EXISTS", ofJSONPath(column.Bool, (*pathQuery).exists)),
	postgresFunc("JSONB_PATH_MATCH", ofJSONPath(column.Bool, (*pathQuery).matches)),
}

// pathQuery has what a path finds in one row, and the memory of its kernel.
type pathQuery struct {
	items          []string
	silent, failed bool

	paths  formatCache[*jsonb.Path]
	writer jsonb.Writer
}

func ofJSONPath(result column.Type, set func(q *pathQuery, out *vector.Vec, row int) error) Overload {
	prepare := func() Kernel {
		q := &pathQuery{paths: formatCache[*jsonb.Path]{compile: jsonb.ParsePath}}
		return func(args []*vector.Vec, out *vector.Vec) error {
			docs, paths, vars := args[0].Strings(), args[1].Strings(), args[2].Strings()
			return eachRow(out, func(row int) error {
				q.silent = args[3].Bool[row]
				if err := q.run(docs[row], paths[row], vars[row], out.Stop); err != nil {
					return err
				}
				return set(q, out, row)
			})
		}
	}
	const text = column.String
	return Overload{Args: []column.Type{text, text, text, column.Bool}, Result: result, Prepare: prepare}
}

func (q *pathQuery) run(doc, path, vars string, stop func() error) error {
	p, err := q.paths.get(path)
	if err != nil {
		return err
	}
	for _, text := range [...]*string{&doc, &vars} {
		valid, err := checkedJSON(*text)
		if err != nil {
			return err
		}
		*text = stringOf(q.writer.Append(make([]byte, 0, len(valid)*5/4), valid)) // an error may keep it
	}
	q.items, err = p.Query(doc, vars, stop)
	q.failed = err != nil
	if q.silent && jsonb.IsMismatch(err) {
		return nil
	}
	return err
}

func (q *pathQuery) all(out *vector.Vec, row int) error {
	array := append(out.Tail(), '[')
	for i, item := range q.items {
		if i > 0 {
			array = append(array, ", "...)
		}
		array = append(array, item...)
		if len(array) > vector.MaxString {
			return vector.ErrTooLong
		}
	}
	out.SetTail(row, append(array, ']'))
	return out.Take(len(array))
}

func (q *pathQuery) exists(out *vector.Vec, row int) error {
	if q.failed {
		return errAbsent
	}
	out.Bool[row] = len(q.items) > 0
	return nil
}

func (q *pathQuery) matches(out *vector.Vec, row int) error {
	item := ""
	if len(q.items) == 1 {
		item = q.items[0]
	}
	switch {
	case item == "true", item == "false":
		out.Bool[row] = item == "true"
		return nil
	case item == "null", q.silent:
		return errAbsent
	}
	return sqlstate.New(sqlstate.SingletonJSONItemRequired, "the JSON path must give one truth value")
}
