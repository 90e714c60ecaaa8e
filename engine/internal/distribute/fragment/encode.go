package fragment

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/codec"
)

// maxDepth limits the nesting of operators and expressions. The binder allows less, and the stack
// holds far more.
const maxDepth = 10_000

// ErrNotPortable means that a plan uses something that other processes do not have.
var ErrNotPortable = errors.New("it can only run in this process")

// TableRef identifies a table in another process.
type TableRef struct{ ID, Name string }

// The codes of operators and expressions.
const (
	nodeScan = iota + 1
	nodeValues
	nodeFilter
	nodeProject
	nodeAggregate
	nodePartial
	nodeSort
	nodeTop
	nodeLimit
	nodeUnion
	nodeMerge
	nodeRemote
	_
	nodeFlatMap
	nodeJoin
	_
	nodeWindow
	nodeUnnest
	nodeExchange
	nodeColocated
	nodeRuntimeFilter
	nodeArrayPartial
	nodeArrayMerge
)

const (
	exprColumn = iota + 1
	exprConst
	exprCall
	exprCast
	exprLogic
	exprNot
	exprIsNull
	exprCase
	exprIn
	exprUser // a call of a function that the program has registered
	exprText // a STRING constant as a shared text; only after the hash of the program
)

// Encode returns n as bytes. Decode reads them.
func Encode(n plan.Node) ([]byte, error) {
	b, _, err := EncodeMarked(n)
	return b, err
}

// EncodeMarked is Encode, and also returns the marks of n. They are nil if n cannot lose values,
// and has no labels.
func EncodeMarked(n plan.Node) ([]byte, *Marks, error) {
	return encode(func(e *encoder) { e.node(n) })
}

func encode(write func(*encoder)) ([]byte, *Marks, error) {
	e := newEncoder()
	write(e)
	if e.err != nil {
		return nil, nil, fmt.Errorf("encode a fragment: %w", e.err)
	}
	if !e.lossy && e.labels == nil {
		return e.b, nil, nil
	}
	return e.b, &e.marks, nil
}

// encoder appends to b. Numbers are varints. A string is written only once: after that, its number
// is written.
type encoder struct {
	staged bool // the plan is that of a Stage, whose sorts and windows have more fields
	b      []byte
	texts  map[string]int
	depth  int
	err    error // the first error

	hasProgram bool // the hash of the program is written, so no other build reads further

	marks  Marks
	marked int  // Casts and Calls so far
	lossy  bool // one of them, or the scan of a file, may lose values

	labels     map[*plan.Label]int // the number of each; may be nil
	markedAggs int
}

func newEncoder() *encoder { return &encoder{texts: map[string]int{}} }

func (e *encoder) fail(err error) {
	if e.err == nil {
		e.err = err
	}
}

// down counts the nesting. It returns false if that is too deep, or after an earlier error.
func (e *encoder) down() bool {
	if e.depth++; e.depth > maxDepth {
		e.fail(fmt.Errorf("%w: it is nested more than %d deep", ErrNotPortable, maxDepth))
	}
	return e.err == nil
}

func (e *encoder) up() { e.depth-- }

func (e *encoder) byte(b byte)    { e.b = append(e.b, b) }
func (e *encoder) count(n int)    { e.b = binary.AppendUvarint(e.b, uint64(n)) }
func (e *encoder) number(n int64) { e.b = binary.AppendVarint(e.b, n) }
func (e *encoder) word(w uint64)  { e.b = binary.LittleEndian.AppendUint64(e.b, w) }
func (e *encoder) flag(f bool)    { e.b = codec.AppendFlag(e.b, f) }
func (e *encoder) text(s string)  { e.b = codec.AppendText(e.b, s) }

// shared writes 0, length and bytes of a new string, or the number, from 1, of an old one.
func (e *encoder) shared(s string) {
	if n := e.texts[s]; n > 0 {
		e.count(n)
		return
	}
	e.texts[s] = len(e.texts) + 1
	e.byte(0)
	e.text(s)
}

// maxName is the number of bytes at which name cuts.
const maxName = 1024

// name writes the name of a column, which other nodes need only for messages. That of a computed
// column is its expression, and would repeat a long constant.
func (e *encoder) name(s string) {
	if len(s) > maxName {
		s = strings.ToValidUTF8(s[:maxName], "") + "…"
	}
	e.shared(s)
}

// value writes a value whose type is known.
func (e *encoder) value(v column.Value) {
	e.flag(v.Valid)
	if v.Valid {
		e.valid(v)
	}
}

func (e *encoder) valid(v column.Value) {
	switch v.Type {
	case column.Bool:
		e.flag(v.Bool())
	case column.Int:
		e.number(v.Int)
	case column.Float:
		e.word(math.Float64bits(v.Float))
	default:
		e.text(v.Str)
	}
}

func (e *encoder) fields(fs []column.Field) {
	e.count(len(fs))
	for _, f := range fs {
		e.name(f.Name)
		e.byte(byte(f.Type))
	}
}

// names writes the names of n columns.
func (e *encoder) names(names []string, n int) {
	if len(names) != n {
		e.fail(fmt.Errorf("%d names for %d columns", len(names), n))
	}
	for _, s := range names {
		e.name(s)
	}
}

func (e *encoder) node(n plan.Node) {
	if !e.down() {
		return
	}
	defer e.up()
	switch n := n.(type) {
	case *plan.Scan:
		e.byte(nodeScan)
		e.scan(n)
	case *plan.Values:
		e.byte(nodeValues)
		e.fields(n.Columns)
		e.count(len(n.Rows))
		for _, row := range n.Rows {
			e.byte(0) // each row needs at least one byte
			e.row(n.Columns, row)
		}
	case *plan.Filter:
		e.byte(nodeFilter)
		e.node(n.Input)
		e.expr(n.Cond)
	case *plan.Project:
		e.byte(nodeProject)
		e.node(n.Input)
		e.exprs(n.Exprs)
		e.names(n.Names, len(n.Exprs))
	case *plan.FlatMap:
		if n.Func == nil {
			e.byte(nodeUnnest)
			e.unnest(n)
			break
		}
		e.byte(nodeFlatMap)
		e.node(n.Input)
		if n.Func.User {
			e.program()
		} else {
			e.shared("") // any program will do
		}
		e.shared(n.Func.Name)
		e.shared(n.Name)
		e.shared(string(n.Kinds.Bytes()))
		if n.Func.With != nil {
			e.shared(string(n.Func.Arg))
		}
	case *plan.Aggregate:
		e.byte(nodeAggregate)
		e.aggregate(n)
	case *plan.Partial:
		e.partial(n)
	case *plan.Merge:
		e.merge(n)
	case *plan.Remote:
		e.byte(nodeRemote)
		e.node(n.Fragment)
	case *plan.Join:
		if n.OnlyFilters {
			e.byte(nodeRuntimeFilter)
		} else {
			e.byte(nodeJoin)
		}
		e.join(n)
	case *plan.Window:
		e.byte(nodeWindow)
		e.window(n)
	case *plan.Exchange:
		e.byte(nodeExchange)
		e.exchange(n)
	case *plan.Colocated:
		e.byte(nodeColocated)
		e.colocated(n)
	case *plan.Sort:
		e.byte(nodeSort)
		e.node(n.Input)
		e.keys(n.Keys)
		e.number(n.Limit)
		e.number(n.Offset)
	case *plan.Top:
		e.byte(nodeTop)
		e.node(n.Input)
		e.keys(n.Keys)
		e.number(n.K)
	case *plan.Limit:
		e.byte(nodeLimit)
		e.node(n.Input)
		e.number(n.Limit)
		e.number(n.Offset)
	case *plan.Union:
		e.byte(nodeUnion)
		e.count(len(n.Ins))
		for _, in := range n.Ins {
			e.node(in)
		}
	default:
		e.fail(fmt.Errorf("%w: %T", ErrNotPortable, n))
	}
}

func (e *encoder) row(schema []column.Field, row []column.Value) {
	if len(row) != len(schema) {
		e.fail(fmt.Errorf("a row of %d values for %d columns", len(row), len(schema)))
		return
	}
	for i, v := range row {
		if v.Valid && v.Type != schema[i].Type {
			e.fail(fmt.Errorf("a %s in column %s, which is %s", v.Type, schema[i].Name, schema[i].Type))
		}
		e.value(v)
	}
}

func (e *encoder) scan(n *plan.Scan) {
	id := n.Table.Traits().ID
	if id == "" {
		e.fail(fmt.Errorf("table %s: %w", n.Table.Name(), ErrNotPortable))
		return
	}
	e.lossy = e.lossy || n.Table.Traits().ReadsFile
	e.shared(id)
	e.shared(n.Table.Name())
	e.count(len(n.Cols))
	for _, c := range n.Cols {
		e.count(c)
	}
	scaled := slices.ContainsFunc(n.Views, func(v plan.View) bool { return v.Scale != nil })
	e.flag(scaled)
	for i := 0; scaled && i < len(n.Views); i++ {
		if v := n.Views[i]; v.Scale == nil {
			e.byte(0)
		} else {
			e.byte(viewOfScale)
			e.shared(v.Scale.Encode())
			e.flag(v.Codes)
		}
	}
	e.flag(n.Chunks != nil)
	if n.Chunks != nil {
		e.chunks(n.Chunks)
	}
	e.flag(n.Filter != nil)
	if n.Filter != nil {
		e.expr(n.Filter)
	}
	e.flag(n.RuntimeFilter != nil)
	if n.RuntimeFilter != nil {
		e.expr(n.RuntimeFilter)
	}
}

// chunks writes ascending numbers as runs: for each run the gap before it, and its length.
func (e *encoder) chunks(list []int) {
	var runs [][2]int
	next := 0
	for _, c := range list {
		if c < next {
			e.fail(fmt.Errorf("the chunks of a scan do not ascend at %d", c))
			return
		}
		if k := len(runs); k > 0 && c == next {
			runs[k-1][1]++
		} else {
			runs = append(runs, [2]int{c - next, 1})
		}
		next = c + 1
	}
	e.count(len(runs))
	for _, r := range runs {
		e.count(r[0])
		e.count(r[1])
	}
}

func (e *encoder) aggregate(n *plan.Aggregate) {
	e.node(n.Input)
	e.exprs(n.Keys)
	e.count(len(n.Aggs))
	for _, a := range n.Aggs {
		e.agg(a)
	}
	e.names(n.Names, len(n.Keys)+len(n.Aggs))
}

func (e *encoder) agg(a plan.Agg) {
	e.markAgg(a)
	name := a.Func.Name
	if a.Func.WindowOnly() && len(a.OrderBy) > 0 {
		name += ownOrder
	}
	e.shared(name)
	if a.Func.User {
		e.program()
	}
	e.exprs(a.Args)
	e.flag(a.Distinct)
	e.word(math.Float64bits(a.Param))
	e.number(int64(a.K))
	e.shared(a.Separator)
	e.keys(a.OrderBy)
}

func (e *encoder) keys(ks []plan.SortKey) {
	e.count(len(ks))
	for _, k := range ks {
		e.expr(k.Expr)
		e.flag(k.Desc)
		if e.staged {
			e.flag(k.Tie)
		}
	}
}
