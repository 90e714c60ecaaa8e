package server

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/scram"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// User returns the role that a client logs in with if it gives a name. Other names are for tokens.
func (s *Server) User(name string) (_ catalog.Role, ok bool) {
	user, ok := s.roles().ByName(name)
	if !ok || user.ID.IsBuiltIn() {
		return catalog.Role{}, false
	}
	return user, true
}

func (s *Server) roles() *catalog.Roles { return s.Core.Roles(context.Background()) }

// Verifier returns that of the password of a user, which may be the zero value. Without a valid
// password it accepts nothing, but looks alike, so that clients cannot tell which names are users.
func (s *Server) Verifier(name string, user catalog.Role) scram.Verifier {
	v, err := scram.Parse(user.Verifier)
	if err != nil || hasExpired(user) {
		return scram.Verifier{Iterations: scram.Iterations, Salt: s.sign("salt", name)[:scram.SaltBytes]}
	}
	return v
}

func hasExpired(user catalog.Role) bool {
	return !user.ValidUntil.IsZero() && time.Now().After(user.ValidUntil)
}

// WrongPassword returns the error for a client that has proved neither a password nor a token.
func (s *Server) WrongPassword(name string) error {
	switch {
	case s.roles().Any():
		return loginError(sqlstate.InvalidPassword, "password authentication failed for user %.100q", name)
	case !s.isReady(): // the node may not have heard of the user yet
		return ErrStarting
	}
	return loginError(sqlstate.InvalidPassword,
		"password authentication failed: the password must be a token of the node")
}

func (s *Server) isReady() bool {
	select {
	case <-s.Ready:
		return true
	default:
		return s.Ready == nil
	}
}

func loginError(code, format string, args ...any) error {
	return &syntax.Error{Pos: -1, Code: code, Msg: fmt.Sprintf(format, args...), Err: access.ErrDenied}
}

// ActiveUser returns the role of a client that has logged in, unless it has been locked out since.
func (s *Server) ActiveUser(id catalog.RoleID) (catalog.Role, error) {
	user, ok := s.roles().ByID(id)
	if !ok {
		return user, loginError(sqlstate.InvalidAuthorization, "the role of this connection has been dropped")
	} else if !user.Login {
		return user, loginError(sqlstate.InvalidAuthorization, "role %q is not permitted to log in", user.Name)
	}
	return user, nil
}

// LogIn makes a new connection that of a user whom the protocol has authenticated. It counts as one
// of theirs until Close.
func (c *Conn) LogIn(ctx context.Context, id catalog.RoleID) error {
	user, err := c.server.ActiveUser(id)
	if err != nil {
		return err
	}
	if err := c.server.Core.AllowConnect(ctx, id); err != nil {
		return err
	}
	limit, a := math.MaxInt, c.server.accountOf(id)
	if user.ConnectionLimit != nil && !user.Super {
		limit = *user.ConnectionLimit
	}
	if !a.connections.take(ctx, limit) {
		msg := fmt.Sprintf("too many connections for role %q", user.Name)
		return &syntax.Error{Pos: -1, Code: sqlstate.TooManyConnections, Msg: msg, Err: ErrTooMany}
	}
	c.LogInAs(user)
	c.account, c.userName, c.userMemory = a, user.Name, c.server.budgetOf(id, statement.LimitsOf(user))
	c.Memory = c.partOf(c.userMemory)
	c.watchUser(id)
	return nil
}

// watchInterval is how long a user who has been locked out keeps their statements and locks.
const watchInterval = 5 * time.Second

// watchUser ends the work of c if its user is locked out before Close.
func (c *Conn) watchUser(id catalog.RoleID) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if c.all.closed {
		return
	}
	c.all.watch = time.AfterFunc(watchInterval, func() {
		if _, err := c.server.ActiveUser(id); err != nil {
			c.server.Core.EndStatementsOf(id, err)
			c.abortAll(statement.MustRollBack("the transaction has ended: "+err.Error(), statement.ErrTxDone))
		}
		c.watchUser(id)
	})
}

// BearerTime is how long a bearer token of a user is valid.
const BearerTime = 12 * time.Hour

// NewBearer returns a token that stands for the present password of a user, at this Server only.
func (s *Server) NewBearer(user catalog.Role) string {
	return s.bearer(user, time.Now().Add(BearerTime).Unix())
}

const bearerFormat = access.UserBearer + "%d.%d."

func (s *Server) bearer(user catalog.Role, expires int64) string {
	claim := fmt.Sprintf(bearerFormat, user.ID, expires)
	return claim + base64.RawURLEncoding.EncodeToString(s.sign(claim, user.Verifier))
}

// UserOfBearer returns the user who has got a token from NewBearer, if that is still valid.
func (s *Server) UserOfBearer(token string) (catalog.RoleID, error) {
	var id catalog.RoleID
	var expires int64
	_, _ = fmt.Sscanf(token, bearerFormat, &id, &expires) // a malformed token fails the check of the signature
	user, _ := s.roles().ByID(id)
	isSigned := hmac.Equal([]byte(token), []byte(s.bearer(user, expires)))
	if !isSigned || time.Now().Unix() > expires || hasExpired(user) {
		return 0, loginError(sqlstate.InvalidAuthorization, "the bearer token is no longer valid: log in again")
	}
	return id, nil
}

func (s *Server) sign(purpose, text string) []byte {
	h := hmac.New(sha256.New, []byte(s.secret))
	io.WriteString(h, purpose+"\x00"+text)
	return h.Sum(nil)
}
