package pgwire

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Limits of messages.
const (
	maxLoginMessage = 10_000
	maxMessage      = 64 << 20
	bufferBytes     = 64 << 10    // longer messages take memory from the budget
	messageTime     = time.Minute // the time for such a message to arrive
	watchAfter      = 100 * time.Millisecond
)

// stream reads and writes the messages of a connection.
type stream struct {
	net    net.Conn
	ctx    context.Context // ends with the connection; the cause says why
	end    context.CancelCauseFunc
	in     *bufio.Reader
	out    []byte // messages that have not been sent
	limit  int    // the greatest length of a message
	budget *exec.Memory

	body     []byte // the last short message
	reserved int64  // the memory of the last long message
	refused  int    // bytes of the last message that were not read

	watcher  *time.Timer   // starts watch if the answer to a message takes long
	watching bool          // watcher is set, or has fired
	watched  chan struct{} // watch has ended
}

// watch ends the connection, and so its statement, if the client goes away.
func (s *stream) watch() {
	var err error
	for err == nil {
		_, err = s.in.Peek(s.in.Buffered() + 1)
	}
	if err != bufio.ErrBufferFull && !errors.Is(err, os.ErrDeadlineExceeded) {
		s.end(io.EOF)
	}
	s.watched <- struct{}{}
}

// pause takes the reader back from watch, until resume.
func (s *stream) pause() {
	if s.watching && !s.watcher.Stop() {
		s.net.SetReadDeadline(time.Now())
		<-s.watched
		s.net.SetReadDeadline(time.Time{})
	}
	s.watching = false
}

func (s *stream) resume() {
	if s.watching = s.watcher != nil; s.watching {
		s.watcher.Reset(watchAfter)
	}
}

// lost ends the connection if reading or writing has failed. It returns why it has ended, or nil.
func (s *stream) lost(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		s.end(errorf(sqlstate.ProtocolViolation, "the login or a message has taken too long"))
	} else if err != nil {
		s.end(io.EOF)
	}
	return context.Cause(s.ctx)
}

// header waits for the type and the length of the next message. The watcher must be paused.
func (s *stream) header() (kind byte, length int, err error) {
	if err = s.lost(nil); err == nil {
		_, err = s.in.Discard(s.refused)
	}
	var h []byte
	s.refused = 0
	if err == nil {
		h, err = s.in.Peek(5)
	}
	if err := s.lost(err); err != nil {
		return 0, 0, err
	}
	return h[0], int(int32(binary.BigEndian.Uint32(h[1:]))) - 4, nil
}

// syncFollows reports whether the next message is Sync, apart from a Flush that is sent with it.
func (s *stream) syncFollows() bool {
	s.pause()
	defer s.resume()
	kind, _, _ := s.header()
	next, _ := s.in.Peek(min(s.in.Buffered(), 6))
	return kind == 'S' || kind == 'H' && len(next) == 6 && next[5] == 'S'
}

// read returns the next message, which is valid until the next call. After an error the connection
// can go on, unless its context has ended.
func (s *stream) read() (kind byte, body []byte, err error) {
	s.pause()
	defer s.resume()
	s.budget.Shrink(s.reserved)
	s.reserved = 0
	kind, n, err := s.header()
	if err == nil && n < 0 {
		s.end(errorf(sqlstate.ProtocolViolation, "a message has an invalid length"))
	}
	if err := s.lost(nil); err != nil {
		return 0, nil, err
	}
	s.in.Discard(5)
	s.refused = n
	switch {
	case n > s.limit:
		return kind, nil, errorf(sqlstate.ProgramLimitExceeded, "a message has %d bytes, and may have %d", n, s.limit)
	case n <= bufferBytes:
		s.body = slices.Grow(s.body[:0], n)
		body = s.body[:n]
	default:
		if err := s.budget.Grow(int64(n), "a message of the client"); err != nil {
			return kind, nil, err
		}
		body, s.reserved = make([]byte, n), int64(n)
		s.net.SetReadDeadline(time.Now().Add(messageTime))
		defer s.net.SetReadDeadline(time.Time{})
	}
	s.refused = 0
	_, err = io.ReadFull(s.in, body)
	return kind, body, s.lost(err)
}

// messages makes the messages that a client may send after the login.
var messages = map[byte]func() pgproto3.FrontendMessage{
	'Q': message[pgproto3.Query], 'P': message[pgproto3.Parse], 'B': message[pgproto3.Bind], 'D': message[pgproto3.Describe],
	'E': message[pgproto3.Execute], 'C': message[pgproto3.Close], 'H': message[pgproto3.Flush], 'S': message[pgproto3.Sync],
	'd': message[pgproto3.CopyData], 'c': message[pgproto3.CopyDone], 'f': message[pgproto3.CopyFail],
	'F': message[pgproto3.FunctionCall], 'X': message[pgproto3.Terminate],
}

func message[M any]() pgproto3.FrontendMessage { return any(new(M)).(pgproto3.FrontendMessage) }

// receive is read, and decodes the message.
func (s *stream) receive() (kind byte, m pgproto3.FrontendMessage, err error) {
	kind, body, err := s.read()
	if messages[kind] == nil {
		s.end(errorf(sqlstate.ProtocolViolation, "a message has the unknown type %q", kind))
		return kind, nil, s.lost(nil)
	}
	if m = messages[kind](); err == nil && m.Decode(body) != nil {
		err = errorf(sqlstate.ProtocolViolation, "a message of the type %q is malformed", kind)
	}
	return kind, m, err
}

// send appends a message to those that flush sends.
func (s *stream) send(m pgproto3.BackendMessage) {
	if out, err := m.Encode(s.out); err == nil {
		s.out = out
	} else {
		s.end(errorf(sqlstate.ProgramLimitExceeded, "an answer does not fit in a message: %w", err))
	}
}

// flush waits until the client has taken the messages.
func (s *stream) flush() (err error) {
	if len(s.out) > 0 {
		_, err = s.net.Write(s.out)
	}
	if s.out = s.out[:0]; cap(s.out) > 16*bufferBytes {
		s.out = nil
	}
	return s.lost(err)
}
