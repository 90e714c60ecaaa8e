package jsonb

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Path is a parsed query. Any number of goroutines may use it.
type Path struct {
	strict bool
	expr   expr
}

// expr computes a sequence of items, which are JSON texts. current is the item that @ stands for,
// or the one that an accessor such as .name applies to.
type expr func(q *query, current string) ([]string, error)

// query is one run of a Path.
type query struct {
	strict     bool // arrays are not unwrapped
	forgiving  bool // a missing part is no error
	root, vars string
	last       int // the last index of the innermost array with a subscript
	items      int // all that were computed
	stop       func() error
}

// maxItems limits the memory of a query.
const maxItems = 1 << 22

var errManyItems = sqlstate.New(sqlstate.ProgramLimitExceeded, "a JSON path can visit up to 4 million items of a value")

// Query returns the items that p finds in a value. vars is an object with the variables. Both must
// be in normal form. stop may be nil; if it returns an error, the query ends.
func (p *Path) Query(value, vars string, stop func() error) ([]string, error) {
	if !isObject(vars) {
		return nil, sqlstate.New(sqlstate.InvalidParameterValue, "the variables of a JSON path must be an object")
	}
	return p.expr(&query{strict: p.strict, forgiving: !p.strict, root: value, vars: vars, stop: stop}, value)
}

// mismatch is the error of an item that does not have the type or the parts that a path needs.
type mismatch struct{ code, needs, item string }

func (m *mismatch) Error() string {
	return fmt.Sprintf("the JSON path needs %s, and finds %.100s", m.needs, m.item)
}

// SQLState returns PostgreSQL's code of the error.
func (m *mismatch) SQLState() string { return m.code }

// IsMismatch reports whether err says that a value does not fit a path. Such an error refers to the
// memory of the value.
func IsMismatch(err error) bool {
	_, ok := errors.AsType[*mismatch](err)
	return ok
}

// missing returns the error for an item that lacks a part, if that is one.
func (q *query) missing(code, needs, item string) error {
	if q.forgiving {
		return nil
	}
	return &mismatch{code, needs, item}
}

// count adds to the items of q, and returns an error if it should end.
func (q *query) count(n int) error {
	q.items += n
	if q.items > maxItems {
		return errManyItems
	} else if q.stop != nil {
		return q.stop()
	}
	return nil
}

// then applies an accessor to each item of x. With an error, it returns the items before that.
func (x expr) then(accessor expr) expr {
	return func(q *query, current string) (all []string, _ error) {
		items, err := x(q, current)
		for _, item := range items {
			found, err := accessor(q, item)
			all = append(all, found...)
			if err == nil {
				err = q.count(len(found))
			}
			if err != nil {
				return all, err
			}
		}
		return all, err
	}
}

// unwrapped replaces the arrays among the items of x by their elements, unless the path is strict.
func (x expr) unwrapped() expr {
	return x.then(func(q *query, item string) ([]string, error) {
		if isArray(item) && !q.strict {
			return partsOf(item), nil
		}
		return []string{item}, nil
	})
}

func partsOf(container string) (parts []string) {
	for _, part := range jsontext.Members(container) {
		parts = append(parts, part)
	}
	return parts
}

func constant(item string) expr {
	return func(*query, string) ([]string, error) { return []string{item}, nil }
}

func variable(name string) expr {
	return func(q *query, _ string) ([]string, error) {
		if value := child(q.vars, name); value != "" {
			return []string{value}, nil
		}
		return nil, sqlstate.Errorf(sqlstate.UndefinedObject, "the JSON path has no variable %.100s", name)
	}
}

func memberNamed(name string) expr {
	needs := fmt.Sprintf("the member %.100q", name)
	return func(q *query, item string) ([]string, error) {
		if isObject(item) {
			if value := child(item, name); value != "" {
				return []string{value}, nil
			}
		}
		return nil, q.missing(sqlstate.JSONMemberNotFound, needs, item)
	}
}

func allMembers(q *query, item string) ([]string, error) {
	if !isObject(item) {
		return nil, q.missing(sqlstate.JSONObjectNotFound, "an object", item)
	}
	return partsOf(item), nil
}

func allElements(q *query, item string) ([]string, error) {
	if isArray(item) {
		return partsOf(item), nil
	} else if q.strict {
		return nil, q.missing(sqlstate.JSONArrayNotFound, "an array", item)
	}
	return []string{item}, nil
}

// descendants is the accessor .**, which finds an item and its parts at all levels.
func descendants(q *query, item string) ([]string, error) {
	if isScalar(item) {
		return []string{item}, nil
	}
	parts := expr(func(*query, string) ([]string, error) { return partsOf(item), nil })
	below, err := parts.then(descendants)(q, item)
	return append([]string{item}, below...), err
}

// forgiven returns x without errors for missing parts.
func (x expr) forgiven() expr {
	return func(q *query, item string) ([]string, error) {
		defer func(before bool) { q.forgiving = before }(q.forgiving)
		q.forgiving = true
		return x(q, item)
	}
}

// subscript is a range of indexes, with both ends.
type subscript struct{ from, to expr }

// subscripted is x[…]. In the subscripts, @ keeps its meaning.
func (x expr) subscripted(subscripts []subscript) expr {
	return func(q *query, current string) ([]string, error) {
		return x.then(func(q *query, item string) (found []string, _ error) {
			defer func(before int) { q.last = before }(q.last)
			elements, err := allElements(q, item)
			q.last = len(elements) - 1
			for i := 0; i < len(subscripts) && err == nil; i++ {
				var from, end int
				from, end, err = subscripts[i].bounds(q, current, item)
				found = append(found, elements[from:end]...)
			}
			return found, err
		})(q, current)
	}
}

// bounds returns the part of an array that s selects, which is empty after an error.
func (s subscript) bounds(q *query, current, array string) (from, end int, _ error) {
	var ends [2]int
	for i, x := range [...]expr{s.from, s.to} {
		n, err := x.number(q, current, sqlstate.InvalidJSONSubscript)
		if err != nil {
			return 0, 0, err
		}
		ends[i] = int(max(-1, min(n.Nearest(), float64(q.last+1))))
	}
	isOutside := ends[0] < 0 || ends[0] > ends[1] || ends[1] > q.last
	if isOutside && !q.forgiving {
		return 0, 0, &mismatch{sqlstate.InvalidJSONSubscript, "an element at each subscript", array}
	}
	from = max(ends[0], 0)
	end = max(from, min(ends[1], q.last)+1)
	return from, end, q.count(end - from)
}

// number returns the only item of x, which must be a number.
func (x expr) number(q *query, current, code string) (n decimal.Number, _ error) {
	items, err := x(q, current)
	if err != nil {
		return n, err
	} else if len(items) != 1 {
		return n, &mismatch{code, "one number", fmt.Sprint(len(items), " items")}
	}
	return numberOf(items[0], code)
}
