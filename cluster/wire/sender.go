package wire

import (
	"fmt"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// copyBelow is the size below which pieces of a record are copied together. Larger pieces are sent
// without copying.
const copyBelow = 1 << 10

// Sender is the sending end of a stream. Its methods may be called by several goroutines, and
// return an error when the stream has ended. They block while the receiver is behind.
type Sender struct {
	limit int // the most bytes of a message
	mu    sync.Mutex
	send  func(*frame) error
	ipc   *ipc.Writer // nil before Start
	skip  bool        // the schema has been sent already

	metadata []byte // sent with the next record
}

func newSender(send func(*frame) error, limit int) *Sender { return &Sender{send: send, limit: limit} }

// Start sends the columns of the records that follow, and metadata, which may be nil. Call it again
// to change the columns.
func (s *Sender) Start(schema *arrow.Schema, metadata []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := ipc.GetSchemaPayload(schema, memory.DefaultAllocator)
	defer p.Release()
	s.metadata = metadata
	if err := (*payloads)(s).pass(p); err != nil {
		return err
	}
	s.ipc, s.skip = ipc.NewWriterWithPayloadWriter((*payloads)(s), ipc.WithSchema(schema)), true
	return nil
}

// Record sends a record with the columns of Start, and metadata, which may be nil. The memory of
// the record must not change any more.
func (s *Sender) Record(r arrow.RecordBatch, metadata []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ipc == nil {
		return fmt.Errorf("send a record: the stream has not been started with its columns")
	}
	s.metadata = metadata
	return s.ipc.Write(r)
}

// Block sends bytes, and metadata, which may be nil. They must be Go memory, not that of a mapped
// file, and must not change any more.
func (s *Sender) Block(b, metadata []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.write(&frame{metadata: metadata, body: [][]byte{b}})
}

// Lend is Block without metadata, for long blocks whose memory the caller wants to reuse. It may
// do so when returned is closed, which never happens for a short block.
func (s *Sender) Lend(b []byte) (returned <-chan struct{}, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := &frame{body: [][]byte{b}, gone: make(gone)}
	return f.gone, s.write(f)
}

// Metadata sends a message that has only metadata.
func (s *Sender) Metadata(metadata []byte) error { return s.Block(nil, metadata) }

// write sends a frame. s.mu must be held.
func (s *Sender) write(f *frame) error {
	if n := f.size(); n > s.limit {
		return fmt.Errorf("send %d bytes: %w of %d", n, ErrTooLarge, s.limit)
	}
	return s.send(f)
}

// payloads is the Sender as the target of an ipc.Writer.
type payloads Sender

func (p *payloads) Start() error { return nil }
func (p *payloads) Close() error { return nil }

// WritePayload sends a message of the writer.
func (p *payloads) WritePayload(payload ipc.Payload) error {
	if p.skip {
		p.skip = false // the first message of the writer is the schema
		return nil
	}
	return p.pass(payload)
}

func (p *payloads) pass(payload ipc.Payload) error {
	meta := payload.Meta()
	defer meta.Release()
	f := frame{header: meta.Bytes()}
	empty := memory.NewBufferBytes(nil)
	// Metadata belongs to the record, not to its dictionaries, which are sent first.
	if m := ipc.NewMessage(meta, empty); m.Type() != ipc.MessageDictionaryBatch {
		f.metadata, p.metadata = p.metadata, nil
	}
	var body gather
	if err := payload.SerializeBody(&body); err != nil {
		return err
	}
	f.body = body.pieces
	return (*Sender)(p).write(&f)
}

// gather is a writer that keeps what is written. It copies small pieces together, and keeps large
// ones as they are.
type gather struct {
	pieces [][]byte
	open   bool // the last piece is a copy, so that more can be appended
}

func (g *gather) Write(p []byte) (int, error) {
	if len(p) >= copyBelow {
		g.pieces, g.open = append(g.pieces, p), false
		return len(p), nil
	}
	if !g.open {
		g.pieces, g.open = append(g.pieces, make([]byte, 0, 2*copyBelow)), true
	}
	last := &g.pieces[len(g.pieces)-1]
	*last = append(*last, p...)
	return len(p), nil
}
