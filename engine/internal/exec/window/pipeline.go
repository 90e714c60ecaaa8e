package window

import (
	"fmt"
	"slices"
	"sort"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Pipelines reports whether a Pipeline can compute n: it needs no sort, and each call needs only
// the number of a row, a nearby row, the first, or a running total.
func Pipelines(n *plan.Window) bool {
	return len(n.Partition)+len(n.Order)+len(n.Ties) == 0 && !slices.ContainsFunc(n.Calls, func(c plan.WindowCall) bool {
		switch c.Func {
		case aggregate.RowNumber, aggregate.Rank, aggregate.DenseRank, aggregate.PercentRank, aggregate.CumeDist:
			return false
		case aggregate.FirstValue:
			f := c.Frame
			return c.Only != nil || len(c.OrderBy) > 0 || f.From != plan.DefaultFrame.From || f.To.Offset < 0 || f.Exclude != plan.NoOthers
		}
		by, ok := fixedOffset(&c)
		return !isRunningTotal(&c) && (!ok || max(by, -by) > vector.Size)
	})
}

// Pipeline computes a window while its rows pass. Workers collect pieces, and take turns to call
// Advance, which only numbers and adds them. Then each computes its own Stretch.
type Pipeline struct {
	node          *plan.Window // rewritten so that all expressions are constants or batch columns
	width         int          // columns of the input, which come first
	behind, ahead int64        // how many rows before and after a row the calls read

	written  []plan.WindowCall    // the original calls, for error messages
	summands []aggregate.Summands // one for each call; used by running totals

	rows   int64
	totals []runningTotal // one for each call
	firsts []column.Value // each call's argument in the first row
	kept   []Piece        // pieces that later stretches need
	passed int            // how many of kept have been in a Stretch
	buffer vector.Vec
}

// NewPipeline returns a Pipeline, and the expressions over the input of n that it wants as columns.
func NewPipeline(n *plan.Window) (*Pipeline, []plan.Expr) {
	own := plan.ColumnsOf(n.Input)
	plain, columns := plan.OverColumns(n, own)
	p := &Pipeline{node: plain.(*plan.Window), width: len(own), written: n.Calls}
	p.summands, p.totals = make([]aggregate.Summands, len(n.Calls)), make([]runningTotal, len(n.Calls))
	for i := range n.Calls {
		by, _ := fixedOffset(&n.Calls[i])
		p.behind, p.ahead = max(p.behind, -by), max(p.ahead, by)
		if c := &n.Calls[i]; isRunningTotal(c) && c.T == column.Float {
			p.summands[i] = plan.SummandsOf(n.Input, &c.Agg)
		}
	}
	return p, columns.Exprs
}

// Piece is a retained batch.
type Piece struct {
	Bytes  int64
	extent // among all rows
	batch  *vector.Batch
	args   []argument // one for each call; unlike batch, safe for concurrent reads
}

// argument is a range of an array from row lo on, a vector, or a constant.
type argument struct {
	array    *column.Array
	vec      *vector.Vec // set if array is nil
	lo       int
	constant *plan.Const
	before   runningTotal // the total of the rows before the piece
}

// Retain returns the rows of b, which must not be empty. Workers may call it at the same time.
func (p *Pipeline) Retain(b *vector.Batch) Piece {
	b = b.Retain()
	piece := Piece{Bytes: int64(keptBytes(b, p.node)) + 512, batch: b, args: make([]argument, len(p.node.Calls))}
	for i, c := range p.node.Calls {
		if len(c.Args) == 0 {
			continue
		}
		arg := &piece.args[i]
		if col, ok := c.Args[0].(*plan.Column); !ok {
			arg.constant = c.Args[0].(*plan.Const)
		} else if a, lo, _, stored := b.Array(col.Index); stored {
			arg.array, arg.lo = a, lo
		} else {
			arg.vec = &vector.Vec{}
			arg.vec.Slice(b.Col(col.Index), 0, b.Len())
		}
	}
	return piece
}

// rows returns the rows from lo up to hi, perhaps in the memory of buffer. It returns nil for a
// call without arguments.
func (a *argument) rows(buffer *vector.Vec, lo, hi int) *vector.Vec {
	if a.constant != nil {
		buffer.Fill(a.constant.Value, hi-lo)
		return buffer
	}
	if a.array != nil {
		vector.Load(buffer, a.array, a.lo+lo, hi-lo, nil)
		return buffer
	}
	if a.vec == nil {
		return nil
	}
	v := &vector.Vec{}
	v.Slice(a.vec, lo, hi)
	return v
}

// Stretch is some consecutive pieces whose results can be computed.
type Stretch struct {
	own    []Piece
	around []Piece // own, and those that their calls read
}

// Advance takes the next pieces of the input, which ends after them if last is true. The pieces for
// which LEAD lacks rows wait for a later Stretch.
func (p *Pipeline) Advance(pieces []Piece, last bool) Stretch {
	if p.rows == 0 && len(pieces) > 0 {
		p.firsts = make([]column.Value, len(p.node.Calls))
		for i, c := range p.node.Calls {
			if c.Func == aggregate.FirstValue {
				p.firsts[i] = pieces[0].args[i].rows(&vector.Vec{}, 0, 1).Owned().Value(0)
			}
		}
	}
	for i := range pieces {
		pieces[i].extent = extent{p.rows, p.rows + int64(pieces[i].batch.Len())}
		p.rows = pieces[i].hi
		p.addToTotals(pieces[i])
	}
	all := slices.Concat(p.kept, pieces)
	end, next := len(all), p.rows // the first piece that waits, and its first row
	for !last && end > p.passed && all[end-1].hi+p.ahead > p.rows {
		end--
		next = all[end].lo
	}
	s, needed := Stretch{all[p.passed:end], all}, pieceOf(all, next-p.behind)
	p.kept, p.passed = slices.Clone(all[needed:]), end-needed
	return s
}

func (p *Pipeline) addToTotals(piece Piece) {
	for i := range p.node.Calls {
		if c, arg := &p.node.Calls[i], &piece.args[i]; isRunningTotal(c) {
			n := piece.batch.Len()
			arg.before = p.totals[i]
			_ = p.totals[i].add(c, nil, arg.rows(&p.buffer, 0, n), n, nil) // only results can fail
		}
	}
}

// Waits reports whether some rows have not been in a Stretch yet.
func (p *Pipeline) Waits() bool { return p.passed < len(p.kept) }

// pieceOf returns the index of the first piece that ends after a row.
func pieceOf(pieces []Piece, row int64) int {
	return sort.Search(len(pieces), func(i int) bool { return pieces[i].hi > row })
}

// Bytes returns the memory that p keeps, beyond that of a batch on each side of the current row.
func (p *Pipeline) Bytes() (n int64) {
	for i := 1; i < len(p.kept)-1; i++ {
		n += p.kept[i].Bytes
	}
	return n
}

// Reader computes stretches, for one worker.
type Reader struct {
	p      *Pipeline
	cols   []*vector.Vec
	from   []int
	buffer vector.Vec
	out    vector.Batch
}

// NewReader returns a Reader.
func (p *Pipeline) NewReader() *Reader {
	r := &Reader{p: p}
	r.cols, r.from = resultColumns(p.width, len(p.node.Calls))
	return r
}

// Read passes on the rows of s with the results of the calls.
func (r *Reader) Read(s Stretch, push func(*vector.Batch) error) error {
	for _, piece := range s.own {
		n := piece.batch.Len()
		for i, v := range r.cols[r.p.width:] {
			switch c := &r.p.node.Calls[i]; c.Func {
			case aggregate.RowNumber:
				v.Reset(column.Int, n)
				numbers := v.Int
				for k := range numbers {
					numbers[k] = piece.lo + 1 + int64(k)
				}
			case aggregate.Rank, aggregate.DenseRank: // all rows are peers
				v.Fill(column.IntValue(1), n)
			case aggregate.PercentRank:
				v.Fill(column.FloatValue(0), n)
			case aggregate.CumeDist:
				v.Fill(column.FloatValue(1), n)
			case aggregate.FirstValue:
				v.Fill(r.p.firsts[i], n)
			case aggregate.Count, aggregate.Sum, aggregate.SumLow, aggregate.SumHigh, aggregate.Avg:
				total, values := piece.args[i].before, piece.args[i].rows(&r.buffer, 0, n)
				if err := total.add(c, &r.p.summands[i], values, n, v); err != nil {
					return r.p.written[i].Label.Wrap(fmt.Errorf("%s: %w", r.p.written[i].Agg, err))
				}
			default:
				by, _ := fixedOffset(c)
				r.shift(v, i, s.around, extent{piece.lo + by, piece.hi + by})
			}
		}
		r.out.Project(piece.batch, r.cols, r.from)
		if err := push(&r.out); err != nil {
			return err
		}
	}
	return nil
}

// shift sets v to the argument of a call in some rows. Those that pieces lack are NULL.
func (r *Reader) shift(v *vector.Vec, call int, pieces []Piece, rows extent) {
	n, t := int(rows.hi-rows.lo), r.p.node.Calls[call].T
	complete := pieces[0].lo <= rows.lo && rows.hi <= pieces[len(pieces)-1].hi
	pieces = pieces[pieceOf(pieces, rows.lo):]
	pieces = pieces[:sort.Search(len(pieces), func(i int) bool { return pieces[i].lo >= rows.hi })]
	if !complete {
		v.Fill(column.Null(t), n)
		v.Const = false
	} else if d := commonDict(pieces, call); d != nil {
		v.SetDict(d, n)
	} else {
		v.Reset(t, n)
	}
	for _, piece := range pieces {
		lo, hi := max(piece.lo, rows.lo), min(piece.hi, rows.hi)
		copyRows(v, int(lo-rows.lo), piece.args[call].rows(&r.buffer, int(lo-piece.lo), int(hi-piece.lo)))
	}
}

// commonDict returns the dictionary that the argument of a call has in all pieces, or nil.
func commonDict(pieces []Piece, call int) (common *column.Dict) {
	for i, piece := range pieces {
		var d *column.Dict
		if arg := piece.args[call]; arg.array != nil {
			d = arg.array.Dict
		} else if arg.vec != nil {
			d = arg.vec.Dict
		}
		if i > 0 && d != common {
			return nil
		}
		common = d
	}
	return common
}

// copyRows copies src to the rows of dst from at on. If dst has a dictionary, src has the same.
func copyRows(dst *vector.Vec, at int, src *vector.Vec) {
	switch {
	case dst.Type == column.Bool:
		copy(dst.Bool[at:], src.Bool)
	case dst.Type == column.Int:
		copy(dst.Int[at:], src.Int)
	case dst.Type == column.Float:
		copy(dst.Float[at:], src.Float)
	case dst.Dict != nil:
		copy(dst.Code[at:], src.Code)
	default:
		copy(dst.Str[at:], src.Strings())
		dst.Borrowed = dst.Borrowed || src.Borrowed
	}
	if src.Null != nil {
		copy(dst.Nulls()[at:], src.Null)
	} else if dst.Null != nil {
		clear(dst.Null[at:][:src.Len()])
	}
}
