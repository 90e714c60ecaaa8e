package statement

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// FileSink takes the bytes of the file of a COPY whose rows the nodes encode.
type FileSink interface {
	// Append adds bytes, which it may keep.
	Append([]byte) error
	// Reset drops all bytes so far.
	Reset() error
}

// sharedExport is a distribute.Consumer for a COPY. The nodes that compute the rows encode each run
// of them as a format.Part (see serveEncode), and the coordinator joins these in order.
type sharedExport struct {
	core    *Core
	format  *format.Format
	columns []column.Field
	options format.Options
	request encodeRequest
	sink    FileSink

	isTried  bool
	rows     int64 // the rows of the file, once it is complete
	warnings []string
}

// newSharedExport returns nil if other nodes cannot encode the rows of p. sink may be nil.
func (s *statement) newSharedExport(st *syntax.Copy, p resultPlan, sink FileSink) *sharedExport {
	e := &sharedExport{core: s.core, format: st.Format, columns: p.schema.Columns, options: st.Options, sink: sink}
	if sink == nil || len(e.Members()) < 2 {
		return nil
	}
	isSmall := plan.MaxRows(p.root) < 2*int64(e.ChunkRows())
	if isSmall || !hasParts(st) || plan.Has[*plan.Read](p.root) { // a pipe could not be read again
		return nil
	}
	r := &Result{Schema: p.schema, narrow: p.narrowColumns(), nanos: plan.NanoColumns(p.root)}
	if c := s.session.Client; c != nil { // the file must be the one that the client makes of rows
		wide := r.WideColumns()
		r = &Result{Schema: sqltype.Schema{Columns: e.columns, Kinds: sqltype.OfBytes(r.Kinds.Bytes())}}
		r.DeclareWide(wide)
		e.options.Typing, p.numerics = c.CopyTyping, nil
	}
	r.SetDialect(s.session.Settings().Dialect)
	e.options.Converter = r.Converter(e.options.Typing)
	r.Kinds = e.options.Kinds
	e.options.Warn = func(text string) { e.warnings = append(e.warnings, text) }
	e.request = encodeRequest{
		Format: st.Format.Name, Options: e.options, Schema: r.Schema, Quota: exec.MemoryOf(s.ctx, nil).Quota(),
		Computed: p.root.Fields(), Wide: p.wide, Highs: p.highs, Numerics: p.numerics, StaysWide: p.staysWide,
	}
	e.request.Options.Parquet.Metadata, e.request.Options.Parquet.FieldIDs = nil, nil // only the footer has them
	if !load.HasValidStrings(e.request) {
		return nil
	}
	return e
}

func hasParts(st *syntax.Copy) bool { return !st.IsDirectory && st.Format.HasParts(st.Options) }

// start is planner.start, but waits for the first rows. If the nodes have encoded all, the Result
// has only their number, in Affected. If they fail, the plan runs again without them: that needs
// less memory, and gives an error of the data its usual words.
func (e *sharedExport) start(ctx context.Context, pl *planner, p resultPlan, end func()) (*Result, error) {
	var called atomic.Bool
	endAtSecondCall := func() {
		if called.Swap(true) {
			end()
		}
	}
	r := pl.startWith(ctx, p, e.core.Runner.OptionsFor(ctx, e), endAtSecondCall)
	first, err := r.Batches.Next()
	hasFailed := err != nil && err != io.EOF && ctx.Err() == nil
	if hasFailed && (e.isTried || errors.Is(err, exec.ErrOutOfMemory)) {
		r.Batches.Close()
		if err := e.Restart(ctx); err != nil {
			return nil, err
		}
		return pl.start(ctx, p, end), nil
	}
	endAtSecondCall()
	r.Batches = &peekedBatches{r.Batches, first, err}
	r.Affected, r.returned, r.Warnings = e.rows, e.rows, e.warnings
	return r, nil
}

// peekedBatches are Batches whose first Next has been called.
type peekedBatches struct {
	Batches
	first *vector.Batch
	err   error
}

func (p *peekedBatches) Next() (b *vector.Batch, _ error) {
	if p.first == nil && p.err == nil {
		return p.Batches.Next()
	}
	b, p.first = p.first, nil
	return b, p.err
}

// ChunkRows implements distribute.Consumer.
func (e *sharedExport) ChunkRows() int { return cmp.Or(e.core.loader.ChunkRows, column.ChunkRows) }

// Members implements distribute.Consumer.
func (e *sharedExport) Members() []cluster.Member { return e.core.Node.Members() }

// Restart implements distribute.Consumer.
func (e *sharedExport) Restart(context.Context) error {
	e.rows, e.warnings = 0, nil
	return e.sink.Reset()
}

// Consume implements distribute.Consumer. It holds one block of each node.
func (e *sharedExport) Consume(ctx context.Context, shares []distribute.Share, _ []distribute.SourceDict) error {
	e.isTried = true
	if err := e.Restart(ctx); err != nil {
		return err
	}
	g, gctx := task.WithContext(ctx)
	var sources []*encodedShare
	for _, share := range shares {
		s, q := &encodedShare{blocks: make(chan []byte)}, e.request
		sources, q.Rows = append(sources, s), share.Request
		g.Go(func() error {
			err := e.fetch(gctx, share.Node, q, func(block []byte) error { return sendOn(gctx, s.blocks, block) })
			if err == nil {
				close(s.blocks)
			}
			return err
		})
	}
	var losses loss.Tally
	g.Go(func() error { return e.join(gctx, sources, &losses) })
	if err := g.Wait(); err != nil {
		return err
	}
	loss.From(ctx).Merge(losses.Take()...)
	return nil
}

func (e *sharedExport) fetch(ctx context.Context, node cluster.Member, q encodeRequest, f func([]byte) error) error {
	if node.ID == e.core.Node.ID() {
		return e.core.serveEncode(ctx, cluster.Encode(q), f)
	}
	return e.core.Node.Fetch(ctx, node, kindEncode, cluster.Encode(q), f)
}

// join writes the parts in the order of their positions, and then of the shares.
func (e *sharedExport) join(ctx context.Context, sources []*encodedShare, losses *loss.Tally) error {
	j, err := e.format.NewJoiner(e.sink.Append, e.columns, e.options)
	for i := 0; i < len(sources) && err == nil; i++ {
		err = sources[i].advance(ctx, nil)
	}
	for err == nil && len(sources) > 0 {
		s := slices.MinFunc(sources, func(a, b *encodedShare) int { return cmp.Compare(a.Position, b.Position) })
		if !s.IsEnd {
			err = s.copyPart(ctx, j)
			continue
		}
		losses.Sum(s.Losses...)
		sources = slices.DeleteFunc(sources, func(o *encodedShare) bool { return o == s })
		if _, more, _ := receiveFrom(ctx, s.blocks); more {
			err = cluster.ErrGarbled
		}
	}
	if err != nil || j.Rows == 0 {
		return err
	}
	e.rows = j.Rows
	return j.Close()
}

// encodedShare is the response of a node, with its latest note.
type encodedShare struct {
	encodeNote
	blocks chan []byte
}

// advance reads the next note. It passes the bytes before it to use, or refuses them if use is nil.
func (s *encodedShare) advance(ctx context.Context, use func([]byte) error) error {
	for {
		block, _, err := receiveFrom(ctx, s.blocks)
		if err != nil || len(block) == 0 {
			return cmp.Or(err, cluster.ErrGarbled)
		}
		if block[0] != bytesBlock || use == nil {
			s.encodeNote = encodeNote{}
			return cluster.Decode(block, &s.encodeNote)
		}
		if err := use(block[1:]); err != nil {
			return err
		}
	}
}

// copyPart passes the next part to j, unless it is for another place in the file.
func (s *encodedShare) copyPart(ctx context.Context, j *format.Joiner) (err error) {
	if s.Place != anywhere && (s.Place == onlyFirst) != (j.Rows == 0) {
		err = s.advance(ctx, func([]byte) error { return nil })
	} else if err = j.Begin(); err == nil {
		if err = s.advance(ctx, j.Append); err == nil {
			err = j.End(s.Part)
		}
	}
	if err != nil {
		return err
	}
	return s.advance(ctx, nil)
}

func sendOn[T any](ctx context.Context, c chan<- T, x T) error {
	select {
	case c <- x:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func receiveFrom[T any](ctx context.Context, c <-chan T) (x T, ok bool, err error) {
	select {
	case x, ok = <-c:
		return x, ok, nil
	case <-ctx.Done():
		return x, false, ctx.Err()
	}
}
