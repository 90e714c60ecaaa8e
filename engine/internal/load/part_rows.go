package load

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// rowsRequest asks a node to write its share of the result of a query.
type rowsRequest struct {
	partRequest
	Rows      []byte // the argument for distribute.Runner.ReadShare
	Names     []string
	Types     [][]byte // the types of the columns, and then of the new rows; see Writer.From
	Details   []string // the details of each of the Types
	ChunkText int
	// Expected is about the number of rows. It is 0 if the coordinator ignores partResult.Unused.
	Expected int64 `json:",omitempty"`
	// Seeds has the digests of the dictionaries that the coordinator has.
	Seeds    []string `json:",omitempty"`
	Verbatim bool     `json:",omitempty"` // see Writer.verbatim
}

// ChunkRows implements distribute.Consumer.
func (t *Writer) ChunkRows() int { return min(cmp.Or(t.chunkRows, column.ChunkRows), column.ChunkRows) }

// Members implements distribute.Consumer.
func (t *Writer) Members() []cluster.Member { return t.w.Members() }

// Restart implements distribute.Consumer.
func (t *Writer) Restart(ctx context.Context) error {
	t.release()
	t.begin(t.background.team)
	return t.w.Restart(ctx)
}

// Consume implements distribute.Consumer: each node writes its share as one of the parts. Call it
// before any row is added.
func (t *Writer) Consume(ctx context.Context, shares []distribute.Share, dicts []distribute.SourceDict) error {
	s, err := t.loader.newParts(ctx, t.w, len(shares), t.dicts)
	if err != nil {
		return err
	}
	defer s.close()
	q := t.rowsRequest(s, shares, dicts)
	g, gctx := task.WithContext(ctx)
	for i, share := range shares {
		q := q
		q.Index, q.Rows, q.Expected = i, share.Request, share.Rows
		g.Go(func() error { return s.receive(gctx, i, share.Node, kindRows, q, func(partNote) error { return nil }) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return t.addParts(ctx, s)
}

// rowsRequest returns what the requests for all parts have in common.
func (t *Writer) rowsRequest(s *parts, shares []distribute.Share, dicts []distribute.SourceDict) rowsRequest {
	q := rowsRequest{partRequest: s.request, ChunkText: t.chunkText, Verbatim: t.verbatim}
	q.ChunkRows = t.chunkRows
	if !t.verbatim {
		q.Seeds = s.offer(dicts, shares)
	}
	for _, kinds := range []sqltype.Kinds{t.Kinds(), t.conformer.Sources()} {
		for col, f := range t.fields {
			typ := sqltype.NewType(f.Type, kinds.At(col))
			q.Types, q.Details = append(q.Types, []byte(typ.Encode())), append(q.Details, typ.Details())
		}
	}
	for _, f := range t.fields {
		q.Names = append(q.Names, f.Name)
	}
	return q
}

// addParts adds the rows and warnings of all parts, which have ended.
func (t *Writer) addParts(ctx context.Context, s *parts) error {
	var losses loss.Tally
	for _, p := range s.all {
		if err := t.conformer.Add(p.result.Conformed); err != nil {
			return err
		}
		losses.Sum(p.result.Losses...)
		t.chunk, t.written = t.chunk+p.result.Chunks, t.written+p.result.Rows
	}
	if t.chunk > 0 {
		close(t.begun)
	}
	t.packed = s.packedSeeds(ctx)
	loss.From(ctx).Merge(losses.Take()...)
	return nil
}

// serveRows writes this node's share of the result of a query.
func (l *Loader) serveRows(ctx context.Context, request []byte, out func([]byte) error) (err error) {
	var q rowsRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	ctx, end := l.Runner.JoinShare(ctx, q.Rows)
	defer end()
	p, err := l.newRowsPart(ctx, q)
	if err != nil {
		return err
	}
	defer p.close(&err)
	push := func(position uint64, b *vector.Batch) error { return p.addBatch(ctx, position, b) }
	if err := l.Runner.ReadShare(loss.With(ctx, &p.losses), q.Rows, p.writer.fields, push); err != nil {
		return err
	}
	return p.respond(ctx, out)
}

// rowsPart is a part whose chunks a Writer makes.
type rowsPart struct {
	part    *partWriter
	writer  *Writer
	request rowsRequest
	result  partResult
	losses  loss.Tally
}

// newRowsPart begins a part. The caller must call close.
func (l *Loader) newRowsPart(ctx context.Context, q rowsRequest) (*rowsPart, error) {
	var all sqltype.Schema
	for i, text := range q.Types {
		t, err := sqltype.DecodeType(string(text))
		if err != nil || len(q.Types) != 2*len(q.Names) || i >= len(q.Details) {
			return nil, cluster.ErrGarbled
		}
		all.Add(q.Names[i%len(q.Names)], sqltype.NewType(t.Storage, t.WithDetails(q.Details[i])))
	}
	p, err := l.newPartWriter(ctx, q.partRequest)
	if err != nil {
		return nil, err
	}
	fields := slices.Clip(all.Columns[:len(all.Columns)/2])
	t := l.writer(ctx, p.Buffer(fields, all.Kinds[:min(len(all.Kinds), len(fields))], p.add), fields)
	t.chunkRows, t.chunkText, p.memory = q.ChunkRows, q.ChunkText, t.memory
	if q.Verbatim {
		t.copyVerbatim()
	}
	for col := range fields {
		t.From(col, all.Kinds.At(len(fields)+col))
	}
	return &rowsPart{part: p, writer: t, request: q}, nil
}

// close adds its error to *err.
func (p *rowsPart) close(err *error) {
	_ = p.writer.Abort() // it has stored nothing
	p.part.close(err)
}

// addBatch adds rows to the run at a position.
func (p *rowsPart) addBatch(ctx context.Context, position uint64, b *vector.Batch) error {
	if p.result.Runs == nil && !p.writer.verbatim {
		p.part.seed(p.writer, b, p.request.Expected)
	}
	if err := p.moveTo(ctx, position); err != nil {
		return err
	}
	return p.writer.Batch(ctx, b)
}

// moveTo begins a run at a position, unless the current one has that. Positions must ascend.
func (p *rowsPart) moveTo(ctx context.Context, position uint64) error {
	if last := len(p.result.Runs) - 1; last >= 0 && p.result.Runs[last].Position == position {
		return nil
	}
	err := p.endRun(ctx)
	p.result.Runs = append(p.result.Runs, chunkRun{Position: position})
	return err
}

func (p *rowsPart) endRun(ctx context.Context) error {
	t, result := p.writer, &p.result
	err := t.flush(ctx)
	if last := len(result.Runs) - 1; last >= 0 {
		result.Runs[last].Chunks, result.Chunks = t.chunk-result.Chunks, t.chunk
	}
	return err
}

// respond is partWriter.finish for the rows that were added.
func (p *rowsPart) respond(ctx context.Context, out func([]byte) error) error {
	t, result := p.writer, &p.result
	if err := cmp.Or(p.endRun(ctx), t.background.wait(ctx)); err != nil {
		return err
	}
	leaves, leafDicts := t.w.Leaves()
	result.Rows, result.Leaves = t.written, leaves
	result.Losses, result.Conformed = p.losses.Take(), t.conformer.Result()
	dicts := dictionaries(t.dicts)
	result.Seeds = p.part.unchangedSeeds(dicts, p.request.Seeds)
	return p.part.finish(ctx, result, t.fields, append(dicts, leafDicts...), out)
}
