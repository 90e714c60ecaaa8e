package wire

import (
	"errors"
	"fmt"
	"io"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/cluster"
)

// Message is a message of a stream. The receiver may retain it.
type Message struct {
	Schema   *arrow.Schema     // the columns of the records that follow, or nil
	Record   arrow.RecordBatch // a record whose values are checked and safe to read, or nil
	Block    []byte            // other bytes; the memory is aligned to 64
	Metadata []byte
}

// Receiver is the receiving end of a stream. Only one goroutine may use it.
type Receiver struct {
	recv  func(*frame) error
	close func()
	ipc   *ipc.Reader // nil before the columns are known
	queue []*ipc.Message
	err   error

	spare []byte // a block that nobody reads any more
}

// maxDictionaries is the number of dictionaries that may come before a record.
const maxDictionaries = 1 << 12

func newReceiver(recv func(*frame) error, closed func()) *Receiver {
	return &Receiver{recv: recv, close: closed}
}

// Next waits for the next message and returns it. If the sender has finished without an error, Next
// returns io.EOF after the last message.
func (r *Receiver) Next() (*Message, error) {
	for r.err == nil {
		m, err := r.next()
		if err != nil {
			r.err = err
			break
		}
		if m != nil {
			return m, nil
		}
	}
	return nil, r.err
}

// next reads a frame. It returns nil for a frame that needs the next one to be useful.
func (r *Receiver) next() (m *Message, err error) {
	f := frame{spare: r.spare}
	r.spare = nil
	if err := r.recv(&f); err != nil {
		return nil, err
	}
	if f.err != nil {
		return nil, f.err
	}
	m = &Message{Metadata: f.metadata}
	var body []byte
	if len(f.body) > 0 {
		body = f.body[0]
	}
	if len(f.header) == 0 {
		m.Block = body
		return m, nil
	}
	defer func() {
		if p := recover(); p != nil {
			m, err = nil, fmt.Errorf("%w: an Arrow message that cannot be read: %v", cluster.ErrGarbled, p)
		}
	}()
	if err := checkHeader(f.header); err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	msg := ipc.NewMessage(memory.NewBufferBytes(f.header), memory.NewBufferBytes(body))
	r.queue = append(r.queue, msg)
	switch msg.Type() {
	case ipc.MessageSchema:
		if len(r.queue) > 1 {
			return nil, fmt.Errorf("%w: dictionaries without a record", cluster.ErrGarbled)
		}
		r.ipc, err = ipc.NewReaderFromMessageReader((*messages)(r))
		if err != nil {
			return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
		}
		m.Schema = r.ipc.Schema()
		return m, nil
	case ipc.MessageDictionaryBatch:
		if len(r.queue) > maxDictionaries {
			return nil, fmt.Errorf("%w: more than %d dictionaries", cluster.ErrGarbled, maxDictionaries)
		}
		return nil, nil
	}
	if r.ipc == nil {
		return nil, fmt.Errorf("%w: a record before its columns are known", cluster.ErrGarbled)
	}
	rec, err := r.ipc.Read()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	if err := checkRecord(rec); err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	rec.Retain() // the reader releases it before it reads the next record
	m.Record = rec
	return m, nil
}

// Close ends the stream, even if not all of it was read.
func (r *Receiver) Close() {
	if r.err == nil {
		r.err = ErrClosed
	}
	r.close()
}

// Reader returns a reader of the remaining blocks of the stream. Records are an error.
func (r *Receiver) Reader() io.Reader { return &blockReader{r: r} }

type blockReader struct {
	r           *Receiver
	block, rest []byte
}

func (b *blockReader) Read(p []byte) (int, error) {
	for len(b.rest) == 0 {
		if err := b.next(); err != nil {
			return 0, err
		}
	}
	n := copy(p, b.rest)
	b.rest = b.rest[n:]
	return n, nil
}

// WriteTo lets io.Copy write the blocks without another copy.
func (b *blockReader) WriteTo(w io.Writer) (n int64, err error) {
	for {
		if len(b.rest) > 0 {
			written, err := w.Write(b.rest)
			n, b.rest = n+int64(written), b.rest[written:]
			if err != nil {
				return n, err
			}
		}
		if err := b.next(); err == io.EOF {
			return n, nil
		} else if err != nil {
			return n, err
		}
	}
}

// next receives the next block.
func (b *blockReader) next() error {
	b.r.spare, b.block = b.block, nil // fresh memory would cost a page fault for every 4 KiB
	m, err := b.r.Next()
	if err != nil {
		return err
	}
	if m.Schema != nil || m.Record != nil {
		return fmt.Errorf("%w: a record in place of bytes", cluster.ErrGarbled)
	}
	b.block, b.rest = m.Block, m.Block
	return nil
}

// messages is the Receiver as the source of an ipc.Reader, which gets the queued messages.
type messages Receiver

var errNoMessage = errors.New("a message is missing")

func (m *messages) Message() (*ipc.Message, error) {
	if len(m.queue) == 0 {
		return nil, errNoMessage
	}
	msg := m.queue[0]
	m.queue = m.queue[1:]
	return msg, nil
}

func (m *messages) Retain()  {}
func (m *messages) Release() {}
