package pgwire_test

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/jackc/pgx/v5/pgconn"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/engine"
	_ "github.com/eau2db/eau2/engine/driver"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// rootToken is the token of the user "root" in scripts.
const rootToken = "0123456789abcdef"

// session runs a statement, and returns its first value or "".
type session func(text string) (string, error)

// door logs in through one protocol. A token can be the password for any name.
type door func(t *testing.T, n *node, user, password string) (session, error)

// eachDoor runs a test for all protocols.
func eachDoor(t *testing.T, test func(*testing.T, door)) {
	t.Parallel() // refusals take time, but no CPU
	for name, d := range map[string]door{"postgres": postgresDoor, "driver": driverDoor, "flight": flightDoor} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, d)
		})
	}
}

func postgresDoor(t *testing.T, n *node, user, password string) (session, error) {
	address := fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable", url.UserPassword(user, password), n.addr)
	c, err := pgconn.Connect(t.Context(), address)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { c.Close(context.Background()) })
	return func(text string) (string, error) {
		r := c.ExecParams(t.Context(), text, nil, nil, nil, nil).Read()
		if len(r.Rows) == 0 {
			return "", r.Err
		}
		return string(r.Rows[0][0]), r.Err
	}, nil
}

func driverDoor(t *testing.T, n *node, user, password string) (session, error) {
	db, err := sql.Open("eau2", fmt.Sprintf("eau2://%s@%s", url.UserPassword(user, password), n.other))
	must(t, err)
	t.Cleanup(func() { db.Close() })
	c, err := db.Conn(t.Context())
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { c.Close() })
	return func(text string) (value string, err error) {
		if err = c.QueryRowContext(t.Context(), text).Scan(&value); errors.Is(err, sql.ErrNoRows) {
			err = nil
		}
		return value, err
	}, nil
}

func flightDoor(t *testing.T, n *node, user, password string) (session, error) {
	return flightSession(t, flightClient(t, n), user, password)
}

func flightClient(t *testing.T, n *node) *flightsql.Client {
	c, err := flightsql.NewClient(n.other, nil, nil, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	t.Cleanup(func() { c.Close() })
	return c
}

func flightSession(t *testing.T, c *flightsql.Client, user, password string) (session, error) {
	ctx, err := c.Client.AuthenticateBasicToken(t.Context(), user, password)
	return func(text string) (value string, _ error) {
		info, err := c.Execute(ctx, text)
		if err != nil {
			return "", err
		}
		r, err := c.DoGet(ctx, info.Endpoint[0].Ticket)
		if err != nil {
			return "", err
		}
		defer r.Release()
		for r.Next() {
			value = cmp.Or(value, r.RecordBatch().Column(0).ValueStr(0))
		}
		return value, r.Err()
	}, err
}

// hasCode reports whether err has an SQLSTATE, or the status that stands for it in Flight SQL.
func hasCode(err error, code string) bool {
	if s, ok := status.FromError(err); ok {
		return len(code) == 5 && s.Code() == cmp.Or(flightCodes[code], codes.InvalidArgument)
	}
	return server.SQLState(err) == code
}

var flightCodes = map[string]codes.Code{
	"28000": codes.Unauthenticated, "28P01": codes.Unauthenticated, "42501": codes.PermissionDenied,
	"42P01": codes.NotFound, "53200": codes.ResourceExhausted, "53300": codes.ResourceExhausted,
	"57014": codes.DeadlineExceeded,
}

// team has the sessions of a script, by their names. "ann/2" is a second one of ann.
type team struct {
	*node
	t        *testing.T
	door     door
	sessions map[string]session
}

func newTeam(t *testing.T, d door, o remote.ServeOptions) *team {
	o.Token = rootToken
	return &team{serve(t, enginetest.OpenEngine(t, engine.Options{}), o), t, d, map[string]session{}}
}

func (m *team) run(name, text string) (string, error) {
	if m.sessions[name] == nil {
		user, _, _ := strings.Cut(name, "/")
		s, err := m.door(m.t, m.node, user, strings.Replace(user, "root", rootToken, 1))
		if err != nil {
			return "", err
		}
		m.sessions[name] = s
	}
	return m.sessions[name](text)
}

// play runs lines as those of testdata/roles.txt.
func (m *team) play(script string) {
	m.t.Helper()
	for line := range strings.Lines(script) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, rest, _ := strings.Cut(line, ": ")
		text, want, _ := strings.Cut(rest, " => ")
		got, err := m.run(name, text)
		matches := got == want
		if err != nil {
			matches = hasCode(err, want)
		}
		if !matches {
			m.t.Errorf("%s\ngot %q, %v", line, got, err)
		}
	}
}
