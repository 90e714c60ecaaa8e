package fragment

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Resolve finds a table. Decode calls it once for each Scan.
type Resolve func(ref TableRef) (plan.Table, error)

// Decode reads a plan that Encode wrote. It checks everything that a binder guarantees, against the
// tables that resolve returns.
func Decode(b []byte, resolve Resolve) (plan.Node, error) { return DecodeMarked(b, nil, resolve) }

// DecodeMarked is Decode for the results of EncodeMarked.
func DecodeMarked(b []byte, marks *Marks, resolve Resolve) (plan.Node, error) {
	d := newPlanDecoder(b, marks, resolve)
	n := d.node()
	if err := d.End(); err != nil {
		return nil, fmt.Errorf("decode a fragment: %w", err)
	}
	return n, nil
}

// planDecoder reads operators.
type planDecoder struct {
	*decoder
	resolve Resolve
	nodes   int // the number of the query's nodes; 0 outside a stage
}

func newPlanDecoder(b []byte, marks *Marks, resolve Resolve) planDecoder {
	d := newDecoder(b)
	if marks != nil {
		d.marks = *marks
	}
	return planDecoder{decoder: d, resolve: resolve}
}

// invalidNode replaces an operator that could not be read.
var invalidNode = &plan.Values{}

func (d planDecoder) node() plan.Node {
	if !d.down() {
		return invalidNode
	}
	defer d.up()
	var n plan.Node
	switch kind := d.Byte(); kind {
	case nodeScan:
		n = d.scan()
	case nodeValues:
		n = d.values()
	case nodeFilter:
		f := &plan.Filter{Input: d.node()}
		f.Cond = d.cond(f.Input.Fields())
		n = f
	case nodeProject:
		p := &plan.Project{Input: d.node()}
		p.Exprs = d.exprs(p.Input.Fields())
		p.Names = d.names(len(p.Exprs))
		n = p
	case nodeFlatMap:
		n = d.flatMap()
	case nodeUnnest:
		n = d.unnest()
	case nodeAggregate:
		n = d.aggregate()
	case nodePartial:
		n = d.partial()
	case nodeArrayPartial:
		n = d.arrayPartial()
	case nodeMerge:
		n = d.merge(d.partial)
	case nodeArrayMerge:
		n = d.merge(d.arrayPartial)
	case nodeRemote:
		n = d.remote()
	case nodeJoin, nodeRuntimeFilter:
		n = d.join(kind == nodeRuntimeFilter)
	case nodeExchange:
		n = d.exchange()
	case nodeColocated:
		n = d.colocated()
	case nodeWindow:
		n = d.window()
	case nodeSort:
		s := &plan.Sort{Input: d.node()}
		s.Keys = d.order(s.Input.Fields())
		s.Limit, s.Offset = d.limits()
		n = s
	case nodeTop:
		t := &plan.Top{Input: d.node()}
		t.Keys, t.K = d.order(t.Input.Fields()), d.Varint()
		if t.K < 1 {
			d.Failf("the first %d rows", t.K)
		}
		n = t
	case nodeLimit:
		l := &plan.Limit{Input: d.node()}
		l.Limit, l.Offset = d.limits()
		n = l
	case nodeUnion:
		n = d.union()
	default:
		d.Failf("no operator has number %d"+newer, kind)
	}
	if d.Err != nil {
		return invalidNode
	}
	return n
}

func (d planDecoder) scan() plan.Node {
	ref := TableRef{ID: d.shared(), Name: d.shared()}
	if d.Err != nil {
		return invalidNode
	}
	t, err := d.resolve(ref)
	if err != nil {
		d.Fail(err)
		return invalidNode
	}
	s := &plan.Scan{Table: t, Cols: []int{}}
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		s.Cols = append(s.Cols, d.index(plan.ColumnCount(t), "column"))
	}
	if d.Flag() {
		s.Views = d.views(len(s.Cols))
	}
	if d.Flag() {
		s.Chunks = d.chunkList(t.Chunks())
	}
	if d.Flag() && d.Err == nil {
		s.Filter = d.cond(s.Fields())
	}
	if d.Flag() && d.Err == nil {
		s.RuntimeFilter = d.cond(s.Fields())
	}
	return s.Memoized()
}

// viewOfScale precedes the scale of a column. A column without one has a 0 in its place.
const viewOfScale = 255

// views reads how a scan reads each column.
func (d planDecoder) views(columns int) []plan.View {
	views := make([]plan.View, columns)
	for i := 0; i < columns && d.Err == nil; i++ {
		switch f := d.Byte(); {
		case f == viewOfScale:
			s, err := times.DecodeScale(d.shared())
			views[i] = plan.View{Scale: s, Codes: d.Flag()}
			if err != nil {
				d.Fail(err)
			}
		case f != 0:
			d.Failf("no time has the form %d", f)
		}
	}
	return views
}

func (d planDecoder) chunkList(limit int) []int {
	list, next := []int{}, 0
	for runs := d.count(); runs > 0 && d.Err == nil; runs-- {
		from := next + d.index(limit-next, "chunk")
		n := d.index(limit-from+1, "length of a run of chunks")
		if d.chunks += n; d.chunks > maxChunks || n == 0 {
			d.Failf("a run of %d chunks", n)
			return nil
		}
		for c := range n {
			list = append(list, from+c)
		}
		next = from + n
	}
	return list
}

func (d planDecoder) values() plan.Node {
	v := plan.NewValues(d.fields())
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		d.Flag()
		row := make([]column.Value, 0, len(v.Columns))
		for _, f := range v.Columns {
			if d.Err != nil {
				return invalidNode
			}
			row = append(row, d.value(f.Type))
		}
		v.Rows = append(v.Rows, row)
	}
	return v
}

func (d planDecoder) union() plan.Node {
	u := &plan.Union{}
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		u.Ins = append(u.Ins, d.node())
	}
	if d.Err != nil {
		return invalidNode
	}
	if len(u.Ins) == 0 {
		d.Failf("a union of nothing")
		return invalidNode
	}
	for i, in := range u.Ins {
		if !sameTypes(in.Fields(), u.Fields()) {
			d.Failf("input %d of a union has other types than the first", i)
		}
	}
	return u
}

func sameTypes(a, b []column.Field) bool {
	return slices.EqualFunc(a, b, func(x, y column.Field) bool { return x.Type == y.Type })
}

func (d planDecoder) limits() (limit, offset int64) {
	limit, offset = d.Varint(), d.Varint()
	if offset < 0 {
		d.Failf("an offset of %d", offset)
	}
	return limit, offset
}

func (d planDecoder) cond(fields []column.Field) plan.Expr {
	e := d.expr(fields)
	if e.Type() != column.Bool {
		d.Failf("a condition of type %s", e.Type())
	}
	return e
}

func (d planDecoder) keys(fields []column.Field) []plan.SortKey {
	var ks []plan.SortKey
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		ks = append(ks, plan.SortKey{Expr: d.expr(fields), Desc: d.Flag(), Tie: d.nodes > 0 && d.Flag()})
	}
	return ks
}

// order reads the keys of a sort. There must be at least one.
func (d planDecoder) order(fields []column.Field) []plan.SortKey {
	ks := d.keys(fields)
	if len(ks) == 0 {
		d.Failf("a sort without keys")
	}
	return ks
}

func (d planDecoder) aggregate() plan.Node {
	a := &plan.Aggregate{Input: d.node()}
	fields := a.Input.Fields()
	a.Keys = d.exprs(fields)
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		a.Aggs = append(a.Aggs, d.agg(fields, false))
	}
	a.Names = d.names(len(a.Keys) + len(a.Aggs))
	return a
}

// flatMap reads a call of a function.Flat. Older nodes send their program with a built-in one, too.
func (d planDecoder) flatMap() plan.Node {
	input, program, name := d.node(), d.shared(), d.shared()
	f, ok := function.Flats.Lookup(name)
	if !ok || f.User {
		d.requireProgram(program)
	}
	if d.Err == nil && !ok {
		d.Failf("FlatMap %q: %w", name, function.ErrUnknown)
	}
	n := &plan.FlatMap{Input: input, Func: f, Name: d.shared(), Kinds: sqltype.OfBytes([]byte(d.shared()))}
	if d.Err == nil && f.With != nil {
		n.Func = f.With([]byte(d.shared()))
	}
	return n
}

// agg reads an aggregate, or with onlyOver one of aggregate.Windows.
func (d planDecoder) agg(fields []column.Field, onlyOver bool) plan.Agg {
	name := d.shared()
	f, ok := function.LookupAggregate(name)
	if onlyOver {
		f = aggregate.LookupWindow(strings.TrimSuffix(name, ownOrder))
		ok = f != nil
	}
	if !ok {
		d.Fail(fmt.Errorf("aggregate %q: %w", name, function.ErrUnknown))
		return plan.Agg{}
	}
	if f.User {
		d.requireProgram(d.shared())
	}
	a := plan.Agg{Func: f, Label: d.aggLabel()}
	a.Args, a.Distinct = d.exprs(fields), d.Flag()
	a.Param, a.K = math.Float64frombits(d.Uint64()), int(d.Varint())
	a.Separator, a.OrderBy = d.shared(), d.keys(fields)
	if d.Err != nil {
		return a
	}
	made, err := plan.NewAgg(a)
	if err != nil {
		d.Fail(err)
		return a
	}
	for i, x := range made.Args {
		if x != a.Args[i] {
			d.Failf("argument %d of %s is of type %s", i, a, a.Args[i].Type())
		}
	}
	return made
}

func (d planDecoder) partial() plan.Node {
	a, ok := d.aggregate().(*plan.Aggregate)
	if !ok || d.Err != nil {
		return invalidNode
	}
	p, err := group.PartialOf(a)
	if err != nil {
		d.Fail(err)
		return invalidNode
	}
	return p
}

// merge reads a Merge. partial reads the first half of its aggregate.
func (d planDecoder) merge(partial func() plan.Node) plan.Node {
	m := &plan.Merge{Input: d.node()}
	p, ok := partial().(*plan.Partial)
	if !ok || d.Err != nil {
		return invalidNode
	}
	if !slices.Equal(m.Input.Fields(), p.Schema) {
		d.Failf("a merge of other columns than the state of its aggregate has")
	}
	m.Aggregate, m.Domains = p.Aggregate, p.Domains
	return m
}

func (d planDecoder) remote() plan.Node {
	n := d.node()
	if len(plan.Leaves[*plan.Scan](n)) != 1 {
		d.Failf("a remote without a scan, or with several")
	}
	return &plan.Remote{Fragment: n}
}
