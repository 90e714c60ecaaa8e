package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow/flight"
	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/bandwidth"
	"github.com/eau2db/eau2/internal/system/task"
)

// Put is the sending end of a stream that ends with a reply. Call Finish or Abort.
type Put struct {
	*Sender
	call  putCall
	addr  string
	done  chan struct{} // closed when reply and err are set
	reply []byte
	err   error
}

// Put opens a stream to the handler with that name. It calls back, which may be nil, with each
// message that the handler sends before its reply.
func (c *Conn) Put(ctx context.Context, name string, request []byte, back func(metadata []byte)) (*Put, error) {
	k, err := c.openPut(ctx, name, request)
	if err != nil {
		return nil, err
	}
	p := &Put{call: k, addr: c.addr, done: make(chan struct{})}
	p.Sender = newSender(p.send, maxMessageOut)
	if back == nil {
		back = func([]byte) {}
	}
	task.Go(new(sync.WaitGroup), func() (err error) {
		p.reply, err = p.answer(back)
		return err
	}, func(err error) {
		p.err = err
		k.close()
		close(p.done)
	})
	return p, nil
}

// send sends a frame. If the handler has failed, send returns its error.
func (p *Put) send(f *frame) error {
	if err := p.call.put(f); err != io.EOF {
		return err
	}
	<-p.done
	if p.err != nil {
		return p.err
	}
	return errHandlerDone
}

// errHandlerDone is returned if the handler has replied without reading everything.
var errHandlerDone = errors.New("the handler reads no more")

// answer reads the messages of the handler up to its reply.
func (p *Put) answer(back func([]byte)) ([]byte, error) {
	for {
		result, err := p.call.result()
		switch {
		case err == io.EOF:
			return nil, &ConnError{Addr: p.addr, Err: fmt.Errorf("%w: no reply", cluster.ErrGarbled)}
		case err != nil:
			return nil, err
		case len(result) == 0:
			return nil, &ConnError{Addr: p.addr, Err: fmt.Errorf("%w: an empty reply", cluster.ErrGarbled)}
		case result[0] == 'r':
			return result[1:], nil
		}
		back(result[1:])
	}
}

// Done returns a channel that is closed when the handler has replied, or the stream has ended.
func (p *Put) Done() <-chan struct{} { return p.done }

// Finish ends the stream and returns the reply of the handler.
func (p *Put) Finish() ([]byte, error) {
	p.call.finish()
	<-p.done
	return p.reply, p.err
}

// Abort ends the stream and cancels the context of the handler. After Finish it does nothing.
func (p *Put) Abort() {
	p.call.close()
	<-p.done
}

// putCall carries a put, over gRPC or on a link.
type putCall interface {
	// put sends a message. It returns io.EOF if the call has ended; result then says why.
	put(*frame) error
	// finish follows the last message. The handler never takes a cancelled call for a finished one.
	finish()
	// result reads a note or the reply.
	result() ([]byte, error)
	close()
}

func (c *Conn) openPut(ctx context.Context, name string, request []byte) (putCall, error) {
	if l := c.linkFor(ctx, request); l != nil && l.putLimit > 0 {
		return linkPut{c.callOn(ctx, l, packetPut, address(name, request))}, nil
	}
	offers := c.meter.Load() != nil
	if offers {
		ctx = metadata.AppendToOutgoingContext(ctx, compressionKey, "1")
	}
	k, err := c.open(ctx, methodDoPut)
	if err != nil {
		return nil, err
	}
	return &grpcPut{call: k, hasOffered: offers}, k.sendFirst(&frame{command: address(name, request)})
}

type grpcPut struct {
	*call
	hasOffered bool                            // compression, and has no answer yet
	meter      atomic.Pointer[bandwidth.Meter] // nil until the server has accepted compression
}

func (k *grpcPut) close() { k.end() }

func (k *grpcPut) put(f *frame) error {
	sent := f.compressedFor(k.meter.Load())
	if err := k.stream.SendMsg(&sent); err != nil {
		return k.fail(err, nil)
	}
	return nil
}

func (k *grpcPut) finish() {
	if k.ctx.Err() != nil {
		k.end()
		return
	}
	k.stream.CloseSend() // errors come with the result
}

func (k *grpcPut) result() ([]byte, error) {
	if k.hasOffered {
		k.hasOffered = false
		k.awaitAcceptance()
	}
	var r flight.PutResult
	err := k.receive(&r)
	return r.AppMetadata, err
}

// awaitAcceptance reads the server's answer to the offer of compression.
func (k *grpcPut) awaitAcceptance() {
	k.conn.waiting.Add(1)
	defer k.conn.waiting.Add(-1)
	if header, _ := k.stream.Header(); header[compressionKey] != nil { // the next read has any error
		k.meter.Store(k.conn.meter.Load())
	}
}

type linkPut struct{ *linkCall }

func (k linkPut) finish() { k.end(nil) }

func (k linkPut) put(f *frame) error {
	const framing = 32
	if uint64(f.size()+framing) > k.link.putLimit { // the server would close the link
		k.close()
		return fmt.Errorf("send %d bytes: %w of %d", f.size(), ErrTooLarge, k.link.putLimit)
	}
	if k.send(f) != nil {
		return io.EOF
	}
	return nil
}

func (k linkPut) result() ([]byte, error) {
	var f frame
	err := k.next(&f)
	return f.metadata, err
}
