package remote

import (
	"cmp"
	"context"
	"net"
	"slices"
	"syscall"

	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// A Client keeps what SET ROLE and SET SESSION AUTHORIZATION have chosen, and sends it in these
// headers. If the node kept it, a broken connection would give the client its own rights back.
const (
	roleHeader = "eau2-role-bin"
	userHeader = "eau2-session-user-bin"
)

// withIdentity returns a context whose calls have the identity of a session.
func withIdentity(ctx context.Context, session *statement.Session) context.Context {
	id := session.Identity()
	if id == (statement.Identity{}) {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, roleHeader, id.Role, userHeader, id.User)
}

// identityOf returns the identity that a call asks for.
func identityOf(ctx context.Context) statement.Identity {
	first := func(header string) string { return cmp.Or(metadata.ValueFromIncomingContext(ctx, header)...) }
	return statement.Identity{Role: first(roleHeader), User: first(userHeader)}
}

// dependsOnRoles reports whether only the node can check or answer a SET or a SHOW.
func dependsOnRoles(st syntax.Statement) bool {
	depends := func(name string) bool {
		isLimit := syntax.IsLimit(name) || syntax.IsCap(name)
		return syntax.IsIdentity(name) || isLimit || name == "is_superuser"
	}
	switch st := st.(type) {
	case *syntax.ShowSetting:
		return depends(st.Name)
	case *syntax.Set:
		return slices.ContainsFunc(st.Assignments, func(a syntax.Assignment) bool { return depends(a.Name) })
	}
	return false
}

// transport returns how to connect with o.
func (o ConnectOptions) transport() wire.ClientOptions {
	w := wire.ClientOptions{TLS: o.TLS, Token: o.Token, Dial: o.Dial}
	if o.User != "" {
		w.Token = basicHeader(o.User, o.Password)
	}
	if o.User != "" && o.TLS == nil && o.Dial == nil {
		w.Dial = dialLoopback
	}
	return w
}

// dialLoopback refuses an address of another machine before it sends anything.
func dialLoopback(ctx context.Context, addr string) (net.Conn, error) {
	d := net.Dialer{Control: func(_, resolved string, _ syscall.RawConn) error {
		if !isLocal(resolved) {
			return errClearPassword
		}
		return nil
	}}
	return d.DialContext(ctx, "tcp", addr)
}
