package load

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// serveRange parses ranges of a text for the coordinator, and writes their chunks to the table; see
// rangeLoad.
func (l *Loader) serveRange(ctx context.Context, request []byte, out func([]byte) error) (err error) {
	var q rangeRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	if q.Setup == nil {
		return cluster.ErrGarbled
	}
	in, err := l.inputOf(ctx, &q)
	if err != nil {
		return err
	}
	defer in.Close()
	p, err := l.newPartWriter(ctx, q.partRequest)
	if err != nil {
		return err
	}
	defer p.close(&err)
	p.memory = l.Runner.Memory.Capped(q.Caps).For(ctx)
	ctx = exec.WithMemory(ctx, p.memory)
	o := sor.Options{
		OnError: q.OnError, OnMismatch: q.OnMismatch, Types: q.Types, Dates: q.Dates,
		Threads: l.Runner.ThreadsFor(ctx), ChunkRows: q.ChunkRows, Memory: p.memory,
	}
	o.SQL.Casts = q.Casts
	if err = q.readDealt(ctx, in, conform.WithConverters(l.BindCast, o), p, out); errors.Is(err, sor.ErrWider) {
		return out(cluster.Encode(partNote{Read: &partResult{Wider: true}}))
	}
	return err
}

// inputOf returns the file of a request, or an empty one if the coordinator sends the bytes.
func (l *Loader) inputOf(ctx context.Context, q *rangeRequest) (*sor.Input, error) {
	if q.Path == nil {
		return sor.FromSource("the text", strings.NewReader("")), nil
	}
	if d, ok := l.deals.Load(q.Load); ok && d.(*rangeDeal).own != nil { // it may be outside of the Folders
		return d.(*rangeDeal).own.Borrow(), nil
	}
	return q.open(ctx, l.Folders)
}

// readDealt reads the ranges that the coordinator deals. Each chunk is a run, whose position is the
// number of its range.
func (q *rangeRequest) readDealt(
	ctx context.Context, in *sor.Input, o sor.Options, p *partWriter, out func([]byte) error,
) error {
	if !HasValidShapes(q.Table) {
		return cluster.ErrGarbled
	}
	w := p.Buffer(q.Table.Columns, q.Table.Kinds, p.add)
	defer w.Abort()
	var mu sync.Mutex
	var runs []chunkRun
	parsed := func(number, chunks int, tally []byte) error {
		mu.Lock()
		defer mu.Unlock()
		for range chunks {
			runs = append(runs, chunkRun{Position: uint64(number), Chunks: 1})
		}
		return out(cluster.Encode(partNote{Range: number, Tally: tally}))
	}
	o.ForTable, o.LendsNested = true, true
	o.SQL.Hooks.Hand = &readoptions.Hand{Setup: q.Setup, Next: p.fetchText, Parsed: parsed}
	report, dicts, err := in.Read(ctx, o, func(chunk sor.Chunk) error {
		c := conform.NewForFile(w, &o, (*Subset)(nil).lacks)
		err := writeChunk(ctx, w, c, nil, chunk, nil)
		mu.Lock()
		defer mu.Unlock()
		runs[chunk.Seq].Conformed = c.Result()
		return err
	})
	if err != nil {
		return err
	}
	leaves, leafDicts := w.Leaves()
	result := &partResult{Rows: report.Rows, Runs: runs, Leaves: leaves}
	return p.finish(ctx, result, report.Fields, append(dicts, leafDicts...), out)
}

// open opens the file, and returns an error if it is not the file that the coordinator sees.
func (q *rangeRequest) open(ctx context.Context, f input.Folders) (*sor.Input, error) {
	path := objstore.Parse(string(q.Path))
	in, err := f.Open(ctx, path)
	if err != nil {
		return nil, err
	}
	print, sliced, err := in.Fingerprint(ctx)
	switch {
	case err != nil:
	case !sliced:
		err = fmt.Errorf("%s is not a plain file here", path)
	case print.Size != q.Print.Size:
		err = fmt.Errorf("%s has %d bytes here, and %d at node %s: all nodes must see the same file", path, print.Size, q.Print.Size, q.Name)
	case print != q.Print:
		err = fmt.Errorf("%s has other contents here than at node %s: all nodes must see the same file", path, q.Name)
	}
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	return in, nil
}
