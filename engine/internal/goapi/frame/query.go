package frame

import (
	"cmp"
	"math"
	"sort"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/codec"
)

// Query is the SQL of a DataFrame.
type Query struct {
	Dialect syntax.Dialect
	Text    string
	Comment string       // ends the statement that has Text: see sql.StepComment
	Values  []any        // the values of the parameters
	Args    []syntax.Arg // the same, converted
	Steps   sql.Steps

	IsOrdered bool // a sort gives the rows their order
	Warnings  []string

	places []place // sorted in the order of Text
}

// place says where a piece is in the text of a query.
type place struct {
	*piece
	pos    int
	method string
}

// render returns the text of a query, with the CTEs that it needs.
func render(last *cte, d syntax.Dialect) (*Query, error) {
	r := renderer{Query: Query{Dialect: d}, graph: graph{nodes: map[*cte]*node{}}}
	r.visit(last)
	if err := r.chooseMaterialized(); err != nil {
		return nil, err
	}
	r.prefix = r.freePrefix()
	r.reserve()
	before := "WITH "
	for _, c := range r.order[:len(r.order)-1] {
		r.text.WriteString(before + r.nameOf(c))
		if c.renames {
			r.text.WriteString(idList(c.ids))
		}
		r.text.WriteString(" AS (")
		r.body(c)
		r.Steps.Materialized, before = append(r.Steps.Materialized, r.nodes[c].materialized), "),\n"
	}
	r.text.WriteString(")\n")
	r.body(last)
	r.Text, r.Comment = r.text.String(), r.comment()
	return &r.Query, nil
}

type renderer struct {
	Query
	graph
	text   strings.Builder
	prefix string // the names of all CTEs start with this
}

// reserve makes room for the text and its places.
func (r *renderer) reserve() {
	const aroundCTE = 32 // a guess, in bytes
	pieces, size := 0, aroundCTE*len(r.order)
	for _, c := range r.order {
		pieces += len(c.body)
		for _, p := range c.body {
			size += len(p.text)
		}
	}
	r.places = make([]place, 0, pieces)
	r.text.Grow(size)
}

func (r *renderer) nameOf(c *cte) string { return r.prefix + strconv.Itoa(r.nodes[c].number) }

func (r *renderer) comment() string {
	methods := make([]string, len(r.order)-1)
	for i := range methods {
		methods[i], _, _ = strings.Cut(cmp.Or(r.order[i].method, "FromTable"), " ") // without the user's words
	}
	return sql.StepComment(r.prefix, methods)
}

// freePrefix returns a word that is nowhere in the text, so that the CTEs hide no table.
func (r *renderer) freePrefix() string {
	prefix, folded := "step", "STEP"
	for _, c := range r.order {
		for _, p := range c.body {
			// For these letters, ToUpper is the same as the slower names.Fold.
			for len(p.text) > len(prefix) && strings.Contains(strings.ToUpper(p.text), folded) {
				prefix, folded = prefix+"_", folded+"_"
			}
		}
	}
	return prefix
}

func (r *renderer) body(c *cte) {
	for i, p := range c.body {
		r.places = append(r.places, place{&c.body[i], r.text.Len(), c.method})
		switch {
		case p.input != nil:
			r.text.WriteString(r.nameOf(p.input))
		case p.param != nil:
			r.Values, r.Args = append(r.Values, p.param.value), append(r.Args, p.param.arg)
			r.text.WriteString("$" + strconv.Itoa(len(r.Args)))
		default:
			r.text.WriteString(p.text)
		}
	}
}

// Key returns a text that is the same only for queries with the same text, names and values. Of an
// open value it has only the type. It is "" if it would have more than limit bytes, and if the
// query has a set, Go code or Go rows.
func (q *Query) Key(limit int, isOpen func(arg int) bool) string {
	key := make([]byte, 0, 1024) // most keys fit, and need no heap
	key = codec.AppendText(codec.AppendText(key, q.Text), q.Comment)
	key = strconv.AppendBool(key, q.Steps.Renames)
	for _, name := range q.Steps.Names {
		key = codec.AppendText(append(key, ','), name)
	}
	for i, a := range q.Args {
		if a.Code != nil {
			if _, onlyChecks := a.Code.Value.(sql.Condition); !onlyChecks {
				return ""
			}
		}
		if a.Set == nil && isOpen(i) {
			key = strconv.AppendBool(append(key, '?', byte(a.Value.Type)), a.Value.Valid)
			continue
		}
		if a.Set != nil || len(key)+len(a.List)+len(a.Value.Str) > limit {
			return ""
		}
		key = codec.AppendFlag(append(key, ';', a.Kind.Byte()), a.List != nil)
		key = codec.AppendText(codec.AppendText(key, a.Kind.Arg().Str), a.Kind.Details())
		key = appendValue(codec.AppendText(key, string(a.Go.Encode())), a.Value)
		for _, v := range a.List {
			key = appendValue(key, v)
		}
	}
	if len(key) > limit {
		return ""
	}
	return string(key)
}

// appendValue appends all fields of v to a key.
func appendValue(key []byte, v column.Value) []byte {
	key = codec.AppendFlag(append(key, ',', byte(v.Type)), v.Valid)
	key = append(strconv.AppendInt(key, v.Int, 16), ' ')
	key = append(strconv.AppendUint(key, math.Float64bits(v.Float), 16), ' ')
	return codec.AppendText(key, v.Str)
}

// Locate returns an error of a statement that has the text of q, with the method and the columns
// that caused it in place of its position. It keeps a position only within the user's own SQL.
func (q *Query) Locate(err error) error {
	e, ok := err.(*syntax.Error)
	if !ok || e.Pos < 0 {
		return err
	}
	pos := e.Pos - strings.Index(e.Statement, q.Text)
	if pos > e.Pos { // another statement
		return err
	}
	i := sort.Search(len(q.places), func(i int) bool { return q.places[i].pos > pos })
	if i == 0 {
		return syntax.NewCodedError(e.Code, "", -1, e.Msg, e.Hint, e.Err)
	}
	at, msg, inSource := q.places[i-1], e.Msg, -1
	if at.source != "" {
		inSource = at.offset + min(pos-at.pos, len(at.text))
	} else if at.operands != nil && *at.operands != nil {
		msg += " (at " + strings.Join(*at.operands, ", ") + ")"
	}
	return inMethod(at.method, syntax.NewCodedError(e.Code, at.source, inSource, msg, e.Hint, e.Err))
}
