package wire

import (
	"context"
	"errors"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/internal/tables/access"
)

// authenticator is a handler of HandleFlight that knows users with passwords.
type authenticator interface {
	// Authenticate checks the header authorization of a call. It returns the context for the
	// handler, and the caller's right.
	Authenticate(ctx context.Context, authorization string) (context.Context, Right, error)
	// WrongToken is told of a call that was refused for its token.
	WrongToken(ctx context.Context)
}

// userHeader returns the header with a user's password or bearer token, or "" if a call has none,
// or if its secret is a token of the node.
func userHeader(ctx context.Context, secret string) string {
	if strings.HasPrefix(secret, access.UserBearer) {
		return secret
	} else if secret != "" {
		return ""
	}
	for _, header := range metadata.ValueFromIncomingContext(ctx, "authorization") {
		if scheme, rest, _ := strings.Cut(header, " "); strings.EqualFold(scheme+" ", access.Basic) {
			return access.Basic + rest
		}
	}
	return ""
}

// admitUser returns the stream of a call with the right of its user, if it has one.
func (s *Server) admitUser(stream grpc.ServerStream) (grpc.ServerStream, error) {
	ctx := stream.Context()
	users, ok := s.flight.(authenticator)
	header, _ := ctx.Value(userHeaderKey{}).(string)
	if !ok || header == "" {
		return stream, nil
	}
	ctx, right, err := users.Authenticate(ctx, header)
	if err == nil {
		return userStream{stream, context.WithValue(ctx, rightKey{}, min(right, RightWrite))}, nil
	}
	trailer, _ := statusOf(err)
	stream.SetTrailer(trailer)
	if errors.Is(err, ErrDenied) {
		return nil, status.Error(codes.Unauthenticated, CutStatus(err.Error()))
	}
	return nil, s.status(err)
}

type userHeaderKey struct{}

// userStream is a stream with the context that an authenticator has returned.
type userStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s userStream) Context() context.Context { return s.ctx }
