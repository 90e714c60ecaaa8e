package wire

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/tables/access"
)

// Errors of calls and streams.
var (
	// ErrUnavailable means that the other node did not answer: it refused the connection, the
	// connection broke, or there is no node. The request may have had its effect. See [ConnError].
	ErrUnavailable = errors.New("unavailable")
	ErrDenied      = access.ErrDenied                // the token or certificate is missing or wrong
	ErrTooLarge    = errors.New("larger than limit") // a message is too large
	ErrNoHandler   = errors.New("the other node does not know this call")
	ErrClosed      = errors.New("closed") // this side has closed the connection, stream or pool
	ErrNotLocal    = errors.New("not a loopback address")
)

// ErrUnavailable is not registered. If a node cannot reach a third one, only that one is
// unavailable.
func init() {
	cluster.RegisterError("denied", ErrDenied)
	cluster.RegisterError("too large", ErrTooLarge)
	cluster.RegisterError("no handler", ErrNoHandler)
}

// ConnError is the error of a call that no handler has answered. It wraps ErrUnavailable or one of
// the other errors above.
type ConnError struct {
	Addr string
	Err  error
}

// Error names the address and the cause.
func (e *ConnError) Error() string { return fmt.Sprintf("node %s: %v", e.Addr, e.Err) }

// Unwrap returns the cause.
func (e *ConnError) Unwrap() error { return e.Err }

// unavailable returns an ErrUnavailable with the cause.
func unavailable(addr string, cause error) error {
	if errors.Is(cause, context.DeadlineExceeded) || errors.Is(cause, context.Canceled) {
		cause = errors.New(cause.Error()) // the context was the dialler's, not the caller's
	}
	return &ConnError{Addr: addr, Err: fmt.Errorf("%w: %w", ErrUnavailable, cause)}
}

// errorTrailer is the key of the trailer with the error of a handler, encoded by
// cluster.EncodeError. Errors without this trailer come from gRPC.
const errorTrailer = "eau2-error-bin"

// statusOf returns the trailer and the status for the error of a handler. Clients that do not know
// the trailer read the status.
func statusOf(err error) (metadata.MD, error) {
	code := codes.Unknown
	var d interface{ Detail() string }
	message := err.Error()
	switch {
	case errors.Is(err, context.Canceled):
		code = codes.Canceled
	case errors.Is(err, context.DeadlineExceeded):
		code = codes.DeadlineExceeded
	case errors.Is(err, ErrDenied):
		code = codes.PermissionDenied
	case errors.Is(err, ErrTooLarge):
		code = codes.ResourceExhausted
	case errors.Is(err, ErrNoHandler):
		code = codes.Unimplemented
	case errors.As(err, &d):
		code, message = codes.InvalidArgument, d.Detail()
	}
	return metadata.Pairs(errorTrailer, string(cluster.EncodeError(err))), status.Error(code, CutStatus(message))
}

// maxStatus limits the length of the message in a status, as it is sent. Clients in C++ and Java
// drop a response with more than 8 KiB of trailers, and a status may contain the message twice.
const maxStatus = 3 << 10

// CutStatus returns a message for a status, cut to what all clients accept. Other characters than
// those of ASCII take three bytes for each of theirs.
func CutStatus(message string) string {
	size := 0
	for i, r := range message {
		size++
		if r < ' ' || r > '~' || r == '%' {
			size += 3*utf8.RuneLen(r) - 1
		}
		if size > maxStatus {
			return message[:i] + "…"
		}
	}
	return message
}

// failure returns the error that a caller should see for an error of gRPC. connecting is the error
// of the last attempt to connect, or nil.
func failure(ctx context.Context, addr string, trailer metadata.MD, connecting, err error) error {
	if b := trailer.Get(errorTrailer); len(b) > 0 {
		return cluster.DecodeError([]byte(b[0]))
	}
	if ctx.Err() != nil {
		return fmt.Errorf("node %s: %w", addr, ctx.Err())
	}
	st, ok := status.FromError(err)
	if !ok {
		return &ConnError{Addr: addr, Err: err}
	}
	switch st.Code() {
	case codes.Unauthenticated, codes.PermissionDenied:
		return &ConnError{Addr: addr, Err: fmt.Errorf("%w: %s", ErrDenied, st.Message())}
	case codes.ResourceExhausted:
		return &ConnError{Addr: addr, Err: fmt.Errorf("%w: %s", ErrTooLarge, st.Message())}
	case codes.Unimplemented:
		return &ConnError{Addr: addr, Err: fmt.Errorf("%w: %s", ErrNoHandler, st.Message())}
	case codes.DeadlineExceeded:
		// The timers of both sides may differ a little.
		if d, ok := ctx.Deadline(); ok && !d.IsZero() {
			return fmt.Errorf("node %s: %w", addr, context.DeadlineExceeded)
		}
	}
	if connecting != nil {
		return unavailable(addr, connecting)
	}
	return unavailable(addr, errors.New(plain(st.Message())))
}

// plain returns the cause in a message of gRPC. gRPC gives every failure of a connection the code
// Unavailable, and keeps nothing of its cause but the text. TestMessagesOfGRPCBecomePlain fails if
// a new release words it otherwise.
func plain(message string) string {
	if strings.Contains(message, "error reading server preface") {
		return "it closes connections without a greeting: " +
			"it may be a port for gossip, or want TLS, whose authority this side has to know"
	}
	for {
		_, inner, ok := strings.Cut(message, `desc = "`)
		if !ok {
			return message
		}
		message = strings.TrimSuffix(inner, `"`)
	}
}
