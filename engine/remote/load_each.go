package remote

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/sor"
)

// For a LOAD with once or by_name, the client sends the list of its files, whose length in bytes is
// the Size of the query. The node then asks for one file at a time, by its index, so it gets only
// files that the client has listed. Each comes in frames: a kind, four bytes of length, and bytes.
const (
	frameData = iota
	frameEnd  // its bytes are the error of the file, if there is one

	frameHeader   = 5
	maxFrameBytes = 512 << 10
)

// loadEach runs such a LOAD.
func (c *Client) loadEach(ctx context.Context, st *syntax.Load, q query) (*statement.Result, error) {
	text := string(q.Text)
	finding, forget := context.WithCancel(ctx)
	defer forget()
	files, warnings, err := input.List(finding, nil, st.Path.Name)
	if err != nil {
		return nil, atPlace(ctx, text, st.Path, err)
	}
	list := encodeListing(files)
	q.Size = int64(len(list))
	wanted, progress := make(chan note, 1), passProgress(ctx)
	put, err := c.conn.Put(ctx, nameLoadEach+q.suffix, cluster.Encode(q), func(b []byte) {
		var n note
		if cluster.Decode(b, &n) != nil || n.Fetch == nil {
			progress(b)
			return
		}
		select {
		case wanted <- n:
		default: // a node waits for each file
		}
	})
	if err != nil {
		return nil, c.refine(ctx, err, text)
	}
	defer put.Abort()
	sendWanted(ctx, put, list, files, wanted)
	r, err := c.finishUpload(ctx, put, text)
	if errors.Is(err, wire.ErrNoHandler) {
		return nil, fmt.Errorf("the node is too old for once and by_name: upgrade all nodes: %w", wire.ErrNoHandler)
	} else if err == nil {
		r.Warnings = append(warnings, r.Warnings...)
	}
	return r, err
}

// sendWanted sends a list and the wanted files, until the put ends. Finish then says why.
func sendWanted(ctx context.Context, put *wire.Put, list []byte, files []input.Listed, wanted <-chan note) {
	for part := range slices.Chunk(list, maxFrameBytes) {
		if put.Block(part, nil) != nil {
			return
		}
	}
	var window objstore.Window
	for {
		select {
		case <-put.Done():
			return
		case n := <-wanted:
			i := *n.Fetch
			if i >= uint(len(files)) {
				return
			}
			if n.Prefetch != nil {
				input.Prefetch(&window, files, n.Prefetch)
			}
			err := sendListed(ctx, put, files[i])
			if err != nil && fileset.PathOf(err) == "" {
				err = fileset.Wrap("read", files[i].Name, err)
			}
			end := append(make([]byte, frameHeader), errorText(err)...)
			if sendFrame(put, frameEnd, end) != nil {
				return
			}
		}
	}
}

// sendListed sends the data of a file, and fails if that has changed since it was listed.
func sendListed(ctx context.Context, put *wire.Put, f input.Listed) error {
	if f.Err != nil {
		return f.Err
	}
	raw, err := sor.OpenRaw(f.Path)
	if err != nil {
		return err
	}
	defer raw.Close()
	r := raw.Reader(ctx)
	for left := raw.Size; left > 0; left -= maxFrameBytes {
		frame := make([]byte, frameHeader+min(left, maxFrameBytes))
		if _, err := io.ReadFull(r, frame[frameHeader:]); err != nil {
			return err
		} else if err := sendFrame(put, frameData, frame); err != nil {
			return err
		}
	}
	return f.CheckUnchanged()
}

// sendFrame fills in the header of a frame, and sends it.
func sendFrame(put *wire.Put, kind byte, frame []byte) error {
	frame[0] = kind
	binary.LittleEndian.PutUint32(frame[1:], uint32(len(frame)-frameHeader))
	return put.Block(frame, nil)
}

// maxFileErrorBytes is how much a node keeps of the error of a client's file.
const maxFileErrorBytes = 1024

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// errorOfText undoes errorText.
func errorOfText(text []byte) error {
	if len(text) == 0 {
		return nil
	}
	return errors.New(string(text[:min(len(text), maxFileErrorBytes)]))
}

func encodeListing(files []input.Listed) (b []byte) {
	for _, f := range files {
		b = f.Version.Append(codec.AppendText(codec.AppendText(b, f.Name), f.ID))
		b = codec.AppendText(codec.AppendFlag(b, f.IsMember), errorText(f.Err))
	}
	return b
}

// decodeListing reads what encodeListing wrote. It calls reserve with the memory for each file.
func decodeListing(b []byte, reserve func(bytes int64) error) (files []input.Listed, _ error) {
	const listedBytes = 256 // a input.Listed, in a slice that doubles
	r := &codec.Reader{B: b}
	for len(r.B) > 0 && r.Err == nil {
		before := len(r.B)
		f := input.Listed{Name: r.Text(), ID: r.Text(), Version: loaded.ReadVersion(r), IsMember: r.Flag()}
		f.Err = errorOfText(r.Bytes())
		if f.Name == "" || f.ID == "" && f.Err == nil {
			r.Failf("a file has no name")
		} else if err := reserve(int64(listedBytes + before - len(r.B))); err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	return files, nil
}

// loadEach answers Client.loadEach.
func (s *service) loadEach(
	ctx context.Context, request []byte, in *wire.Receiver, back func([]byte) error,
) (_ []byte, err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure(refusedText(request), err)
	}
	defer func() { end(err) }()
	q, st, params, release, err := parse(ctx, &c.Session, request)
	defer release()
	if err != nil {
		return nil, c.LogFailure(string(q.Text), err)
	}
	if _, ok := st.(*syntax.Load); !ok {
		return nil, errors.New("only LOAD can have a list of files, not " + st.Properties().Kind)
	}
	source := &clientSource{listBytes: q.Size, back: back, memory: exec.MemoryOf(ctx, s.Core.Memory)}
	source.open = func(ctx context.Context) io.Reader { return s.file(ctx, in) }
	defer func() { source.memory.Shrink(source.reserved) }()
	if q.Progress {
		var stop func()
		ctx, stop = sendProgress(ctx, source.send)
		defer stop()
	}
	client := *c.Client
	client.Source = source
	c.Client = &client
	r, err := c.Run(ctx, st, string(q.Text), params)
	if err != nil {
		return nil, err
	}
	return cluster.Encode(outcomeOf(r)), r.Close()
}

// clientSource is the statement.FileSource of a client.
type clientSource struct {
	listBytes int64
	open      func(context.Context) io.Reader
	in        io.Reader
	broken    error // the stream is no longer at the start of a file
	memory    *exec.Memory
	reserved  int64

	mu   sync.Mutex // progress is sent, too
	back func([]byte) error

	files    []input.Listed // the result of List
	prefetch []int          // goes with the next Fetch
}

func (s *clientSource) send(b []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.back(b)
}

func (s *clientSource) reserve(bytes int64) error {
	err := s.memory.Grow(bytes, "the files of a client")
	if err == nil {
		s.reserved += bytes
	}
	return err
}

func (s *clientSource) List(ctx context.Context) ([]input.Listed, error) {
	if s.listBytes < 0 || s.listBytes > math.MaxInt32 {
		return nil, cluster.ErrGarbled
	} else if err := s.reserve(s.listBytes + maxFrameBytes); err != nil {
		return nil, err
	}
	s.in = s.open(ctx)
	list := make([]byte, s.listBytes)
	if _, err := io.ReadFull(s.in, list); err != nil {
		return nil, unexpectedEnd(err)
	}
	files, err := decodeListing(list, s.reserve)
	s.files = files
	return files, err
}

func (s *clientSource) Prefetch(indexes []int) { s.prefetch = indexes }

func (s *clientSource) Fetch(index int, to io.Writer) (failed error) {
	if s.broken == nil {
		s.broken = s.send(cluster.Encode(note{Fetch: new(uint(index)), Prefetch: s.prefetch}))
		s.prefetch = nil
	}
	var kind byte
	var data []byte
	for s.broken == nil {
		kind, data, s.broken = readFrame(s.in, data)
		switch {
		case s.broken != nil:
		case kind == frameEnd && len(data) > 0:
			return cmp.Or(failed, fileset.Named(s.files[index].Name, errorOfText(data)))
		case kind == frameEnd:
			return failed
		case failed == nil: // otherwise the rest of the file is skipped
			_, failed = to.Write(data)
		}
	}
	return unexpectedEnd(s.broken)
}

// readFrame reads the next frame. It reuses the memory of buffer.
func readFrame(in io.Reader, buffer []byte) (kind byte, data []byte, _ error) {
	var head [frameHeader]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return 0, nil, err
	}
	size := binary.LittleEndian.Uint32(head[1:])
	if head[0] > frameEnd || size > maxFrameBytes {
		return 0, nil, cluster.ErrGarbled
	}
	data = slices.Grow(buffer[:0], int(size))[:size]
	_, err := io.ReadFull(in, data)
	return head[0], data, err
}
