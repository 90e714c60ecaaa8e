package jsonb

import (
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Action is what an Edit does at the end of its steps.
type Action uint8

// The actions. Those from Set on add a member that is missing, or an element at the nearer end.
const (
	Delete Action = iota
	Replace
	Set
	Assign // Assign also makes the objects and arrays on its way, and fills arrays with nulls
	InsertBefore
	InsertAfter
)

// Edit is a change of one part of a value.
type Edit struct {
	Action Action
	Steps  []string // names in JSON, or indexes from 0, which count from the end if negative
	Value  string
}

var (
	errScalar      = sqlstate.New(sqlstate.InvalidParameterValue, "a JSON scalar has no parts to change")
	errExists      = sqlstate.New(sqlstate.InvalidParameterValue, "the member exists; JSONB_SET replaces it")
	errNullStep    = sqlstate.New(sqlstate.NullValueNotAllowed, "a step of the path is NULL")
	errBeforeStart = sqlstate.New(sqlstate.InvalidParameterValue, "an index is before the start of its array")
	errLongGap     = sqlstate.New(sqlstate.ProgramLimitExceeded, "an index may be 10,000 beyond the end of its array")
)

// maxGap is the number of nulls that Assign may add to an array.
const maxGap = 10_000

// AppendEdited is Append for a value with a change. If a step before the last finds nothing, only
// Assign changes anything.
func (w *Writer) AppendEdited(dst []byte, value string, e Edit) (_ []byte, err error) {
	switch {
	case isScalar(value):
		return nil, errScalar
	case len(e.Steps) > maxDepth:
		return nil, errTooDeep
	case len(e.Steps) == 0, e.Action < Set && jsontext.First(value[1:]) == value[len(value)-1]: // the value is empty
		return w.Append(dst, value), nil
	}
	if w.edited, err = e.apply(w.edited[:0], value); err != nil {
		return nil, err
	}
	return w.Append(dst, view(w.edited)), nil
}

func view(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func (e Edit) apply(dst []byte, value string) ([]byte, error) {
	step := e.Steps[0]
	e.Steps = e.Steps[1:]
	switch {
	case step == "null":
		return nil, errNullStep
	case isObject(value):
		return e.applyToObject(dst, value, jsontext.Text(step))
	case !isArray(value) && e.Action == Assign:
		return nil, errScalar
	case !isArray(value):
		return append(dst, value...), nil
	}
	at, ok := indexIn(value, jsontext.Text(step))
	if !ok {
		return nil, sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%.100s is not an index of an array", step)
	}
	if at < 0 && e.Action == Assign {
		return nil, errBeforeStart
	}
	return e.applyToArray(dst, value, at)
}

// appendNew appends the value of an Assign within a new object or array for each step.
func (e Edit) appendNew(dst []byte) ([]byte, error) {
	if len(e.Steps) == 0 {
		return append(dst, e.Value...), nil
	}
	at, isIndex := indexIn("[]", jsontext.Text(e.Steps[0]))
	if !isIndex {
		return e.apply(dst, "{}")
	}
	e.Steps = e.Steps[1:]
	return e.applyToArray(dst, "[]", max(at, 0))
}

func (e Edit) adds() bool { return len(e.Steps) == 0 && e.Action >= Set }

func (e Edit) applyToObject(dst []byte, object, name string) (_ []byte, err error) {
	dst = append(dst, '{')
	old := ""
	for key, value := range jsontext.Members(object) {
		if jsontext.Text(key) == name {
			old = value
		} else {
			dst = append(appendKey(dst, object, key), value...)
		}
	}
	switch {
	case old == "" && e.Action == Assign:
		dst, err = e.appendNew(appendName(dst, name))
	case old == "" && !e.adds():
	case len(e.Steps) > 0:
		dst, err = e.apply(appendName(dst, name), old)
	case old != "" && e.Action >= InsertBefore:
		err = errExists
	case e.Action != Delete:
		dst = append(appendName(dst, name), e.Value...)
	}
	return append(dst, '}'), err
}

func (e Edit) applyToArray(dst []byte, array string, at int64) (_ []byte, err error) {
	dst = append(dst, '[')
	add := func(element string) { dst = append(separate(dst), element...) }
	if at < 0 && e.adds() {
		add(e.Value)
	}
	var i int64
	for _, element := range jsontext.Members(array) {
		switch {
		case i != at:
			add(element)
		case len(e.Steps) > 0:
			if dst, err = e.apply(separate(dst), element); err != nil {
				return nil, err
			}
		case e.Action == InsertBefore:
			add(e.Value)
			add(element)
		case e.Action == InsertAfter:
			add(element)
			add(e.Value)
		case e.Action != Delete:
			add(e.Value)
		}
		i++
	}
	switch {
	case at < i:
	case e.Action == Assign && at-i > maxGap:
		return nil, errLongGap
	case e.Action == Assign:
		for range at - i {
			add("null")
		}
		dst, err = e.appendNew(separate(dst))
	case e.adds():
		add(e.Value)
	}
	return append(dst, ']'), err
}

// indexIn returns the position in an array that a step names. It may be beyond either end.
func indexIn(array, step string) (at int64, ok bool) {
	at, err := strconv.ParseInt(strings.TrimLeft(step, " "), 10, 32)
	if at < 0 {
		at += jsontext.Len(array)
	}
	return at, err == nil
}

// Find returns the part of a value that the steps of an Edit lead to, or "".
func Find(value string, steps []string) string {
	for _, step := range steps {
		if value == "" || isScalar(value) || step == "null" {
			return ""
		}
		value = child(value, jsontext.Text(step))
	}
	return value
}

// child returns a member of an object or an element of an array, or "".
func child(container, step string) (found string) {
	if isObject(container) {
		for key, value := range jsontext.Members(container) {
			if jsontext.Text(key) == step {
				found = value
			}
		}
		return found
	}
	at, ok := indexIn(container, step)
	for _, element := range jsontext.Members(container) {
		if at == 0 && ok {
			return element
		}
		at--
	}
	return ""
}

// AppendWithout is Append for an object without the members that have one of some sorted names, or
// for an array without these strings.
func (w *Writer) AppendWithout(dst []byte, container string, names []string) ([]byte, error) {
	if isScalar(container) {
		return nil, errScalar
	}
	w.edited = append(w.edited[:0], container[0])
	for key, value := range jsontext.Members(container) {
		name := key
		if isArray(container) {
			name = value
		}
		if _, named := slices.BinarySearch(names, jsontext.Text(name)); !named || name[0] != '"' {
			w.edited = append(appendKey(w.edited, container, key), value...)
		}
	}
	w.edited = append(w.edited, container[len(container)-1])
	return w.Append(dst, view(w.edited)), nil
}

// AppendWithoutNulls appends a value without the members that are null, at any depth. The others
// keep their order.
func AppendWithoutNulls(dst []byte, value string) ([]byte, error) { return stripNulls(dst, value, 0) }

func stripNulls(dst []byte, value string, depth int) (_ []byte, err error) {
	if isScalar(value) {
		return append(dst, value...), nil
	} else if depth == maxDepth {
		return nil, errTooDeep
	}
	dst = append(dst, value[0])
	for key, part := range jsontext.Members(value) {
		if part == "null" && isObject(value) {
			continue
		}
		if dst, err = stripNulls(appendKey(dst, value, key), part, depth+1); err != nil {
			return nil, err
		}
	}
	return append(dst, value[len(value)-1]), nil
}
