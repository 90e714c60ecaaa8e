package frame

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Target is where a query will run.
type Target struct {
	Dialect syntax.Dialect
	// Local means that sql.BindSteps will bind the query, and apply its Steps.
	Local bool
	// Arg converts a Go value.
	Arg func(v any) (syntax.Arg, error)
	// Columns returns the names of the columns of a query.
	Columns func(*Query) ([]string, error)
	// Types returns their types.
	Types func(*Query) (sqltype.Schema, error)
	// Macro returns the statement that has created a macro, or "" if there is none.
	Macro func(name string) (string, error)
	// FileColumns is Columns for files whose later rows may have further columns. It may be nil.
	FileColumns func(*Query) ([]string, error)
}

// Generate returns the query for the rows of a step.
func Generate(last *Step, t Target) (*Query, error) {
	var w *writer
	var in *cte
	for keepsOrder := map[*Step]bool{}; w == nil || w.isStale && w.err == nil; {
		g := &generator{Target: t, owner: last.Owner(), done: map[*Step]*cte{}, keepsOrder: keepsOrder}
		w = &writer{generator: g, cte: new(cte)}
		in = w.result(last)
	}
	out := in.columns
	if !t.Local {
		out.ids = nil
		if len(out.names) == 0 {
			w.fail(errors.New("a DataFrame without columns needs an engine in this process"))
		}
		for _, name := range out.names {
			out.ids = append(out.ids, quote(name))
		}
	}
	if t.Local && len(out.ids) > 0 { // the same text, without the cost of an Expr for each column
		w.print("SELECT " + strings.Join(out.ids, ", "))
	} else {
		w.selectAs(in.all(), out)
	}
	w.print(" FROM ", in)
	if w.err != nil {
		return nil, w.err
	}
	q, err := render(w.cte, t.Dialect)
	if err != nil {
		return nil, err
	}
	q.Steps.Renames, q.Steps.Names = true, in.names
	q.IsOrdered = in.isOrdered
	if w.warning != "" {
		q.Warnings = []string{w.warning}
	}
	return q, nil
}

// Limits that keep the stack and the memory of the planner within bounds.
const (
	maxDepth      = 10_000  // the nesting of steps, and of operations, each of which nests up to three Exprs
	maxOperations = 1 << 17 // the operations of one step, counting each use of an expression
)

// generator is what the writers of a query share.
type generator struct {
	Target
	owner any
	done  map[*Step]*cte
	depth int   // the nesting of steps
	err   error // the first one; nothing is written after it

	keepsOrder map[*Step]bool // the sources whose order is read, and the steps before a rank
	isStale    bool           // keepsOrder has grown, so the steps must be written again

	warning   string
	hidden    int // the number of hidden columns
	shortcuts []shortcut
	macros    map[string]contents
	displaced []string        // see NoteDisplaced
	defaults  map[string]bool // the names that columns have got from their functions and operators
}

// cte is the query of a step.
type cte struct {
	columns
	method  string // errors name this method
	body    []piece
	renames bool // the CTE needs a list of its ids
	isLocal bool // the CTE is a Local or a Share, and so must see the scans of its input

	order
	isObserved bool // some rows or values of the result depend on the order
	// unsorted returns the same rows without their last sort, with its keys as positions, which may
	// stand anywhere among the columns. It may be nil.
	unsorted func() *cte

	// These are for readOrder.
	step                        *Step // nil unless the CTE is the last of its step
	isSource, isSort, isGrouped bool
	reorders                    bool        // the rows may leave in another order than they come
	readBy                      orderReader // one more than the greatest so far
}

// piece is a part of a query: a text, a parameter or the name of a CTE.
type piece struct {
	text  string
	param *param
	input *cte

	operands *[]string // the columns among the operands of the call that it belongs to; may be nil
	source   string    // the user's SQL that has the text, or ""
	offset   int       // the position in source
}

// param is the value of a parameter.
type param struct {
	value any
	arg   syntax.Arg
}

// writer writes the query of one step.
type writer struct {
	*generator
	*cte
	current    *Step     // nil in the writer of a further CTE
	scope      columns   // the columns that expressions can use
	used       []int     // the columns that expressions have used
	hasSQL     bool      // SQL text may have used other columns
	operands   *[]string // see piece
	nesting    int       // the depth of the current expression
	operations int

	source     *cte   // the first input; nil for a source
	stage      *cte   // see staged; may be nil
	sortsStage bool   // see inOrder
	isDry      bool   // see dryRun
	ties       []Expr // the last keys of the windows that take positions
	peers      []Expr // the keys of the ranks whose windows have none
	isSample   bool   // the step gives the same rows for any order
	traits     traits
	setting    setting
	expansion  *expansion // nil where an expression must be one column
	selections map[any]selection
}

// fail notes an error of the step, unless it is nil or there is one already.
func (w *writer) fail(err error) {
	if err != nil && w.err == nil {
		w.err = inMethod(w.method, err)
	}
}

// ErrEmpty is the error of a Step that is nil or has no owner.
var ErrEmpty = errors.New("an empty DataFrame: FromTable and its like make one of a Querier")

// input returns the query of another step. After an error it has no columns.
func (w *writer) input(s *Step) *cte {
	switch {
	case s.Owner() == nil:
		w.fail(ErrEmpty)
	case !sameOwner(s.owner, w.owner):
		w.fail(errors.New("the DataFrames are of two engines, connections or transactions; " +
			"FromRows copies the rows of one into a table of the other"))
	case w.depth > maxDepth:
		w.fail(sqlstate.Errorf(sqlstate.StatementTooComplex, "more than %d steps in a row: Save a part", maxDepth))
	}
	if w.err == nil && w.done[s] == nil {
		own := &writer{generator: w.generator, cte: &cte{method: s.method}, current: s}
		w.depth++
		s.write(own)
		w.depth--
		own.cte.step, own.cte.reorders = cmp.Or(own.cte.step, s), own.cte.reorders || own.traits.reorders
		w.done[s] = own.cte
	}
	if w.err != nil {
		return new(cte)
	}
	return w.done[s]
}

// sameOwner is a == b, also for types on which that panics.
func sameOwner(a, b any) bool {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	if x.Comparable() {
		return a == b
	}
	return x == y || reflect.DeepEqual(a, b)
}

// read is input for the step whose columns the expressions use.
func (w *writer) read(s *Step) *cte {
	in := w.input(s)
	w.scope, w.source = in.columns, in
	return in
}

// over returns the writer of a further CTE of the step, which reads in and has its columns.
func (w *writer) over(in *cte) *writer {
	c := &cte{columns: in.columns, method: w.method}
	return &writer{generator: w.generator, cte: c, scope: in.columns, source: in}
}

// subquery ends the query that w has written, and begins one that reads it.
func (w *writer) subquery() *cte {
	in := w.cte
	w.cte, w.scope = &cte{method: in.method}, in.columns
	return in
}

// describe asks the target for the columns of what w has written.
func (w *writer) describe() []string { return ask(w, w.Columns) }

// ask calls a function of the target with what w has written.
func ask[T any](w *writer, question func(*Query) (T, error)) (answer T) {
	if w.err != nil {
		return answer
	}
	q, err := render(&cte{body: []piece{{text: "SELECT * FROM "}, {input: w.cte}}}, w.Dialect)
	if err == nil {
		answer, err = question(q)
		err = q.Locate(err)
	}
	w.err = err
	return answer
}

// rename gives names to the columns of what w has written, by their positions.
func (w *writer) rename(names []string) { w.columns, w.renames = columnsCalled(names), true }

// print writes strings of SQL, expressions, lists of them, and the names of CTEs.
func (w *writer) print(parts ...any) {
	for _, part := range parts {
		switch part := part.(type) {
		case string:
			w.add(piece{text: part})
		case *cte:
			w.add(piece{input: part})
		case Expr:
			w.expr(part)
		case []Expr:
			for i, e := range part {
				w.print(comma(i), e)
			}
		default:
			panic(fmt.Sprintf("frame: cannot print %T", part))
		}
	}
}

// comma returns what stands before element i of a list.
func comma(i int) string {
	if i == 0 {
		return ""
	}
	return ", "
}

func (w *writer) add(p piece) {
	if w.isDry {
		return
	}
	p.operands = w.operands
	w.body = append(w.body, p)
}

func (w *writer) expr(e Expr) {
	switch {
	case w.err != nil:
	case e.write == nil:
		w.fail(errors.New("an empty Expr: make one with Col, Lit or Call"))
	case w.nesting > 3*maxDepth || w.operations > maxOperations:
		w.fail(sqlstate.New(sqlstate.StatementTooComplex, "an expression is too large: name its parts in With"))
	default:
		w.nesting++
		e.write(w)
		w.nesting--
	}
}

// column writes column i of the scope.
func (w *writer) column(i int) {
	w.used = append(w.used, i)
	if name := w.scope.names[i]; w.operands != nil && !slices.Contains(*w.operands, name) {
		*w.operands = append(*w.operands, name)
	}
	w.notePerRow()
	w.qualify(i)
	w.print(w.scope.ids[i])
}

// qualify writes the input of column i of the scope, where SQL text may capture its name.
func (w *writer) qualify(i int) {
	switch {
	case !w.setting.isShadowed:
	case i < len(w.source.names):
		w.traits.needsAlias = true
		w.print(inputAlias + ".")
	default:
		w.print(rightAlias + ".")
	}
}

// The names of the inputs of a step, by which a subquery or a lambda cannot capture their columns.
const inputAlias, rightAlias = "`" + hiddenPrefix + "input`", "`right`"

// from writes the FROM of the step.
func (w *writer) from(in *cte) { w.print(" FROM ", in, w.alias()) }

func (w *writer) alias() string {
	if w.traits.needsAlias {
		return " AS " + inputAlias
	}
	return ""
}

// find returns the index of a column of the scope. If there is none, the step fails.
func (w *writer) find(name string) (i int, ok bool) {
	i, err := w.scope.find(name)
	w.fail(err)
	return i, err == nil
}

// project writes a SELECT of some expressions, which become the columns of the step. It keeps the
// order of from.
func (w *writer) project(items []Expr, from *cte) {
	w.selectInOrder(items, from.order)
	w.keepUnsorted(from, len(w.body))
	w.from(from)
}

// selectInOrder writes a SELECT list with the positions of an order, if there are any items.
func (w *writer) selectInOrder(items []Expr, o order) {
	w.selectAs(items, columnsCalled(namesOf(items)))
	w.noteDefaults(items)
	if len(items) > 0 {
		w.order = o
	}
	if len(w.positions) > 0 {
		w.print(w.moreItems())
	}
}

// extend is project for all columns of the scope, which from has, and then some expressions. Its
// text does not grow with the number of those columns.
func (w *writer) extend(added []Expr, from *cte) {
	width := len(w.scope.names)
	if width == 0 || w.hasHidden(from) {
		w.project(append(w.scope.all(), added...), from)
		return
	}
	w.columns, w.order = w.scope, from.order
	if len(added) > 0 {
		w.columns = columnsCalled(slices.Concat(w.scope.names, namesOf(added)))
		w.noteDefaults(added)
	}
	w.keepUnsorted(from, 0)
	w.print("SELECT *")
	for i, e := range added {
		w.print(", ", e.whole(), " AS "+w.ids[width+i])
	}
	w.from(from)
}

// selectAs writes a SELECT list for some columns. For none it has one that no step refers to.
func (w *writer) selectAs(items []Expr, as columns) {
	w.columns = as
	w.print("SELECT ")
	for i, e := range items {
		w.print(comma(i), e.whole())
		if w.body[len(w.body)-1].text != as.ids[i] || e.form != isColumn {
			w.print(" AS " + as.ids[i])
		}
	}
	if len(items) == 0 {
		w.print("0 AS " + noColumn)
	}
}

const noColumn = "`no column`"

// inMethod returns an error with the name of a method before its message.
func inMethod(method string, err error) error {
	e, ok := err.(*syntax.Error)
	if !ok {
		e = &syntax.Error{Pos: -1, Msg: err.Error(), Err: err}
	}
	named := *e
	if method != "" {
		named.Msg = method + ": " + e.Msg
	}
	return &named
}
