package pgwire_test

import (
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/pg/pgwire"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

const writer, reader = "a-token-that-may-write", "a-token-that-may-read"

func TestTokens(t *testing.T) {
	file := enginetest.WriteFile(t, "tokens", writer+"\nread "+reader)
	n := serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{TokenFile: file})
	_, err := pgx.Connect(t.Context(), n.url("another-token-than-those"))
	wantCode(t, err, "28P01")
	dial(t, n.addr).want("AuthenticationSASL, FATAL 08P01, end", startup, &pgproto3.Query{String: "SELECT 1"})
	dial(t, n.addr).want("AuthenticationSASL, FATAL 54000, end", startup, &pgproto3.SASLResponse{Data: make([]byte, 10_001)})

	w, r := n.connect(t, writer, "CREATE TABLE t (a INT)"), n.connect(t, reader, "SELECT * FROM t")
	wantCode(t, r.PgConn().Exec(t.Context(), "DROP TABLE t").Close(), "42501")
	var batch pgx.Batch
	batch.Queue("INSERT INTO t VALUES ($1)", 1)
	batch.Queue("INSERT INTO t VALUES ($1)", 2)
	wantCode(t, r.SendBatch(t.Context(), &batch).Close(), "42501")

	must(t, os.WriteFile(file, []byte("read "+writer), 0o600))
	wantCode(t, w.PgConn().Exec(t.Context(), "DROP TABLE t").Close(), "42501")
	wantCode(t, r.PgConn().Exec(t.Context(), "SELECT 1").Close(), "28P01")
}

func TestTLS(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	web.Close()
	n := serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{Token: writer, TLS: &tls.Config{Certificates: web.TLS.Certificates}})
	config, err := pgx.ParseConfig(n.url(writer))
	must(t, err)
	_, err = pgx.ConnectConfig(t.Context(), config)
	wantCode(t, err, "28000")

	config.TLSConfig = &tls.Config{RootCAs: web.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, ServerName: "127.0.0.1"}
	c, err := pgx.ConnectConfig(t.Context(), config)
	must(t, err)
	must(t, c.Ping(t.Context()))
	c.Close(t.Context())

	// libpq takes a cancellation for a failure if the socket closes before TLS does.
	canceller := dial(t, n.addr)
	canceller.Send(&pgproto3.SSLRequest{})
	must(t, canceller.Flush())
	canceller.Read(make([]byte, 1))
	secure := tls.Client(abrupt{canceller}, config.TLSConfig)
	request, _ := (&pgproto3.CancelRequest{ProcessID: 1, SecretKey: make([]byte, 4)}).Encode(nil)
	secure.Write(request)
	if _, err := secure.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("a cancellation ends with %v", err)
	}

	early := dial(t, n.addr) // what comes before the handshake is not read after it
	early.Send(&pgproto3.SSLRequest{})
	early.Send(startup)
	must(t, early.Flush())
	early.Read(make([]byte, 1))
	if tls.Client(early, config.TLSConfig).Handshake() == nil {
		t.Error("the handshake has worked")
	}
}

// abrupt is a connection whose end is an error, which package tls does not make of it.
type abrupt struct{ net.Conn }

func (c abrupt) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// public is a listener on loopback that claims another address.
type public struct{ net.Listener }

func (public) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 5432} }

func TestOnlyLoopbackGoesWithoutTLS(t *testing.T) {
	o := remote.ServeOptions{Token: writer, Postgres: public{listen(t)}}
	if err := remote.Serve(t.Context(), enginetest.OpenEngine(t, engine.Options{}), listen(t), o); !errors.Is(err, wire.ErrNotLocal) {
		t.Error(err)
	}
	o.Postgres = public{listen(t)}
	if _, err := remote.Join(t.Context(), enginetest.OpenEngine(t, engine.Options{}), remote.ClusterOptions{Listener: listen(t), Serve: o}); !errors.Is(err, wire.ErrNotLocal) {
		t.Error(err)
	}
}

func TestStartup(t *testing.T) {
	n := newNode(t)
	c := dial(t, n.addr)
	for _, request := range []pgproto3.FrontendMessage{&pgproto3.GSSEncRequest{}, &pgproto3.SSLRequest{}} {
		c.Send(request)
		c.Flush()
		if answer, _ := io.ReadAll(io.LimitReader(c, 1)); string(answer) != "N" {
			t.Errorf("%T: %q", request, answer)
		}
	}
	later := &pgproto3.StartupMessage{ProtocolVersion: 3<<16 | 9999, Parameters: map[string]string{"_pq_.new": "1", "application_name": "mine"}}
	if got := c.answers(later); !strings.HasPrefix(got, "NegotiateProtocolVersion, AuthenticationOk") || !strings.Contains(got, "application_name=mine") {
		t.Error(got)
	}
	dial(t, n.addr).want("FATAL 0A000, end", &pgproto3.StartupMessage{ProtocolVersion: 2 << 16})
	dial(t, n.addr).want("FATAL 08P01, end", &pgproto3.StartupMessage{ProtocolVersion: 3 << 16, Parameters: map[string]string{"user": strings.Repeat("u", 10_000)}})

	web := dial(t, n.addr)
	fmt.Fprint(web, "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
	if page, _ := io.ReadAll(web); !strings.HasPrefix(string(page), "HTTP/1.1 400") || !strings.Contains(string(page), n.other) {
		t.Errorf("%s", page)
	}
	if _, err := remote.Connect(t.Context(), n.addr, remote.ConnectOptions{}); !strings.Contains(fmt.Sprint(err), n.other) {
		t.Error(err)
	}
}

func TestTheLimitOfConnections(t *testing.T) {
	l := listen(t)
	tokens, err := wire.New(wire.Options{Listener: l})
	must(t, err)
	defer tokens.Close()
	core := enginetest.Core(enginetest.OpenEngine(t, engine.Options{}))
	defer pgwire.Start(pgwire.Options{Server: server.New(core.Core, server.Options{}), Listener: l, Tokens: tokens, MaxConns: 1}).Close()
	n := &node{addr: l.Addr().String()}
	silent := dial(t, n.addr)
	for range 16 {
		dial(t, n.addr)
	}
	silent.want("end")
	first := n.login(t)
	dial(t, n.addr).want("FATAL 53300, end", startup)
	first.query("SELECT 1", "[1], SELECT 1, I")
	first.want("end", &pgproto3.Terminate{})
	n.login(t).query("SELECT 1", "[1], SELECT 1, I")
}

func TestLimitsOfAConnection(t *testing.T) {
	n := serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{ClientMemory: 4 << 20})
	c := n.login(t)
	c.query(strings.Repeat(" ", 5<<20), "ERROR 53200, I")
	c.query(strings.Repeat("a;", 100_000), "ERROR 53200, I")
	var statements, portals []pgproto3.FrontendMessage
	for i := range 10_001 {
		statements = append(statements, &pgproto3.Parse{Name: fmt.Sprint(i)})
		portals = append(portals, &pgproto3.Bind{PreparedStatement: "0", DestinationPortal: fmt.Sprint(i)})
	}
	c.want("ERROR 54000, I", append(statements, &pgproto3.Sync{})...)
	c.want("ERROR 54000, I", append(portals[:1001], &pgproto3.Sync{})...)
	c.query("DEALLOCATE ALL", "DEALLOCATE ALL, I")
	if used := enginetest.MemoryUsed(n.Engine); used != 0 {
		t.Errorf("%d bytes are in use", used)
	}
	c.Write(binary.BigEndian.AppendUint32([]byte{'Q'}, 64<<20+5))
	c.want("ERROR 54000, I")

	for _, broken := range []string{"Q\x00\x00\x00\x01", "?\x00\x00\x00\x04"} {
		c = n.login(t)
		io.WriteString(c, broken)
		c.want("FATAL 08P01, end")
	}
}

func TestTheFilesOfTheNodeAreOutOfReach(t *testing.T) {
	file := enginetest.WriteFile(t, "secret.csv", "a\n1\n")
	made := filepath.Join(filepath.Dir(file), "made.csv")
	c := newNode(t).connect(t, "", "CREATE TABLE t (a INT)")
	for _, st := range []string{"COPY t TO '" + made + "'", "BACKUP TO '" + made + "'", "COPY t FROM '" + file + "'", "FROM '" + file + "'",
		"LOAD '" + file + "' INTO u", "LOAD '" + file + "' INTO u WITH (from_node=true)", "FROM read_csv('" + file + "', from_node=true)"} {
		if _, err := c.Exec(t.Context(), st); err == nil {
			t.Errorf("%s has worked", st)
		}
		if _, err := c.PgConn().ExecParams(t.Context(), st, nil, nil, nil, nil).Close(); err == nil {
			t.Errorf("%s has worked as a prepared statement", st)
		}
	}
	if _, err := os.Stat(made); err == nil {
		t.Error("a file was written")
	}
}

// No bytes make a connection panic or hang.
func FuzzMessages(f *testing.F) {
	for _, messages := range [][]pgproto3.FrontendMessage{
		run("SELECT $1::int", "1", "x"),
		then(run("BEGIN"), run("INSERT INTO t VALUES ($1)", "1", "2")),
		{&pgproto3.Query{String: "BEGIN; DECLARE c CURSOR FOR FROM t; FETCH c"}, &pgproto3.Describe{ObjectType: 'P', Name: "c"}, &pgproto3.Execute{Portal: "c", MaxRows: 1}},
		{&pgproto3.Parse{Name: "s", Query: "SELECT $1, $2", ParameterOIDs: []uint32{20, 1016}}, &pgproto3.Describe{ObjectType: 'S', Name: "s"}, &pgproto3.Flush{},
			&pgproto3.Bind{PreparedStatement: "s", ParameterFormatCodes: []int16{1, 0}, Parameters: [][]byte{make([]byte, 8), []byte("{1}")}, ResultFormatCodes: []int16{0, 1}},
			&pgproto3.Execute{}, &pgproto3.Close{ObjectType: 'S', Name: "s"}, &pgproto3.FunctionCall{}, &pgproto3.CopyData{}},
	} {
		var all []byte
		for _, m := range slices.Insert(messages, 0, pgproto3.FrontendMessage(startup)) {
			all, _ = m.Encode(all)
		}
		f.Add(all)
	}
	n := serve(f, enginetest.OpenEngine(f, engine.Options{}), remote.ServeOptions{ClientMemory: 16 << 20})
	n.login(f).query("CREATE TABLE t AS SELECT 1 AS a", "SELECT 1, I")
	f.Fuzz(func(t *testing.T, sent []byte) {
		c := dial(t, n.addr)
		c.Write(sent)
		c.Conn.(*net.TCPConn).CloseWrite()
		got, err := io.ReadAll(io.LimitReader(c, 1<<20))
		if errors.Is(err, os.ErrDeadlineExceeded) || strings.Contains(string(got), "runtime error") {
			t.Errorf("%q: %v", got, err)
		}
	})
}
