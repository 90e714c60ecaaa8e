package remote

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/netip"
	"strings"
	"sync"

	"github.com/apache/arrow-go/v18/arrow/flight"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// A call has a user's password in its header authorization, or the bearer token that Handshake has
// exchanged it for. eau2's own client always sends the password, so that it can connect again at
// any time. The node checks that once for each connection.

// flightWithUsers is the handler of Flight SQL, and also authenticates users for package wire.
type flightWithUsers struct {
	flight.FlightServer
	*service
}

// logins are the users of one connection.
type logins struct {
	mu       sync.Mutex                           // a connection tries one password at a time
	verified map[catalog.RoleID][sha256.Size]byte // the hash of the last header with the right password
	sessions map[catalog.RoleID]*server.Conn
}

type (
	loginsKey  struct{} // under which a connection stores its *logins
	sessionKey struct{} // under which the context of a user's call has their *server.Conn
)

func loginsOf(ctx context.Context) *logins {
	stored, ok := wire.Settings(ctx).Load(loginsKey{})
	if !ok {
		empty := &logins{verified: map[catalog.RoleID][sha256.Size]byte{}, sessions: map[catalog.RoleID]*server.Conn{}}
		stored, _ = wire.Settings(ctx).LoadOrStore(loginsKey{}, empty)
	}
	return stored.(*logins)
}

// Authenticate checks the password or the bearer token of a call.
func (s *service) Authenticate(ctx context.Context, header string) (_ context.Context, _ wire.Right, err error) {
	name, password, isBasic := parseBasic(header)
	defer func() {
		if err != nil {
			s.LogLogin(wire.CallerOf(ctx).Addr, name, err)
		}
	}()
	if err := s.WaitReady(ctx); err != nil {
		return nil, wire.RightNone, err
	}
	l := loginsOf(ctx)
	l.mu.Lock()
	defer l.mu.Unlock()
	id, right := l.userOf(ctx, header), wire.RightWrite
	if !isBasic {
		id, err = s.UserOfBearer(header)
	} else if id == 0 {
		id, right, err = s.checkPassword(ctx, name, password)
	}
	if err != nil || id == 0 {
		return ctx, right, err
	}
	if isBasic {
		l.verified[id] = sha256.Sum256([]byte(header))
	}
	session, err := s.sessionOf(ctx, l, id)
	return context.WithValue(ctx, sessionKey{}, session), right, err
}

// WrongToken logs a refusal.
func (s *service) WrongToken(ctx context.Context) {
	s.LogLogin(wire.CallerOf(ctx).Addr, "", sqlstate.New(sqlstate.InvalidPassword, "wrong token"))
}

// userOf returns the user who has logged in with a header, or 0. A Handshake always logs in anew.
func (l *logins) userOf(ctx context.Context, header string) catalog.RoleID {
	hash := sha256.Sum256([]byte(header))
	for id, known := range l.verified {
		if known == hash && !isHandshake(ctx) {
			return id
		}
	}
	return 0
}

func isHandshake(ctx context.Context) bool {
	method, _ := grpc.Method(ctx)
	return strings.HasSuffix(method, "/Handshake")
}

var errClearPassword = sqlstate.Errorf(sqlstate.InvalidAuthorization,
	"%w: a password needs TLS, or an address of loopback", access.ErrDenied)

// checkPassword returns the user who has a name and a password, or 0 if the password is a token.
func (s *service) checkPassword(ctx context.Context, name, password string) (catalog.RoleID, wire.Right, error) {
	caller := wire.CallerOf(ctx)
	user, isUser := s.User(name)
	switch {
	case ctx.Err() != nil:
		return 0, wire.RightNone, ctx.Err()
	case s.NoTokens && !s.Core.Roles(ctx).Any(): // some drivers send a name whether they have one or not
		return 0, caller.Right, nil
	case !s.encrypted && !isLocal(caller.Addr):
		return 0, wire.RightNone, errClearPassword
	case isUser && s.NoTokens && user.Verifier == "", s.Verifier(name, user).Matches(password):
		return user.ID, wire.RightWrite, offerBearer(ctx, s.NewBearer(user))
	}
	isPassword := func(token string) bool { return hmac.Equal([]byte(token), []byte(password)) }
	if token := s.transport.FindToken(caller.Addr, isPassword); token != "" {
		return 0, s.transport.RightOf(token), offerBearer(ctx, token)
	}
	return 0, wire.RightNone, s.WrongPassword(name)
}

// offerBearer tells the client of a Handshake which token to send from now on.
func offerBearer(ctx context.Context, token string) error {
	if !isHandshake(ctx) {
		return nil
	}
	return grpc.SetHeader(ctx, metadata.Pairs("authorization", "Bearer "+token))
}

// sessionOf returns the session that a user has on a connection. The caller holds l.mu.
func (s *service) sessionOf(ctx context.Context, l *logins, id catalog.RoleID) (*server.Conn, error) {
	if c := l.sessions[id]; c != nil {
		_, err := s.ActiveUser(id)
		return c, err
	}
	c := s.NewConn(wire.CallerOf(ctx).Addr, wire.Closer(ctx))
	if err := c.LogIn(ctx, id); err != nil {
		return nil, err
	}
	l.sessions[id] = c
	wire.OnClose(ctx, c.Close)
	s.LogLogin(c.Client.Addr, c.LoggedUser(), nil)
	return c, nil
}

// isLocal reports whether an address is that of loopback, or not one of a network.
func isLocal(addr string) bool {
	parsed, err := netip.ParseAddrPort(addr)
	return err != nil || parsed.Addr().IsLoopback()
}

func basicHeader(name, password string) string {
	return access.Basic + base64.StdEncoding.EncodeToString([]byte(name+":"+password))
}

// parseBasic undoes basicHeader. Some clients leave out the padding.
func parseBasic(header string) (name, password string, isBasic bool) {
	encoded, isBasic := strings.CutPrefix(header, access.Basic)
	decoded, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(encoded, "="))
	name, password, hasBoth := strings.Cut(string(decoded), ":")
	if err != nil || !hasBoth {
		return "", "", isBasic
	}
	return name, password, isBasic
}
