package load

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/sor"
)

// serveRange reads a range of a file for the coordinator, and writes its chunks to the table; see
// rangeLoad.
func (l *Loader) serveRange(ctx context.Context, request []byte, out func([]byte) error) (err error) {
	var q rangeRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	if q.Schema == nil {
		return cluster.ErrGarbled
	}
	in, err := q.open(ctx, l.Folders)
	if err != nil {
		return err
	}
	defer in.Close()
	p, err := l.newPartWriter(ctx, q.partRequest)
	if err != nil {
		return err
	}
	defer p.close(&err)

	o := sor.Options{
		OnError: q.OnError, OnMismatch: q.OnMismatch, From: q.Slice.From, Len: q.Slice.Len, Schema: q.Schema,
		Threads: l.Runner.Threads, ChunkRows: q.ChunkRows, Memory: l.Runner.Memory, Kept: l.Dir == "",
	}
	o.SQL.Casts, o.Types, o.Dates = q.Casts, q.Types, q.Dates
	o = l.withConverters(o)
	if q.Progress {
		// If out fails, the request has ended, and ends the read.
		o.Progress = func(p sor.Progress) { _ = out(cluster.Encode(partNote{Progress: &p})) }
	}
	report, dicts, err := in.Read(ctx, o, func(c sor.Chunk) error { return p.add(c.Seq, c.Arrays) })
	if errors.Is(err, sor.ErrWider) {
		return out(cluster.Encode(partNote{Read: &partResult{Wider: true}}))
	}
	if row := (*sor.RowError)(nil); errors.As(err, &row) {
		return out(cluster.Encode(partNote{Read: &partResult{Failed: &row.Problem}}))
	}
	if err != nil {
		return err
	}
	return p.finish(ctx, &partResult{Rows: report.Rows, Report: report}, q.Schema.Fields, dicts, out)
}

// open opens the file, and returns an error if it is not the file that the coordinator sees.
func (q *rangeRequest) open(ctx context.Context, f Folders) (*sor.Input, error) {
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
