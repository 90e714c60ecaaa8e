package pgwire_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// copyClient sends single messages.
type copyClient struct {
	*pgproto3.Frontend
	t    *testing.T
	conn net.Conn
	key  pgproto3.BackendKeyData
}

// copyClients serves e, and returns a function that connects to it.
func copyClients(t *testing.T, e *engine.Engine) func() *copyClient {
	var listeners [2]net.Listener
	for i := range listeners {
		var err error
		if listeners[i], err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error)
	go func() { served <- remote.Serve(ctx, e, listeners[0], remote.ServeOptions{Postgres: listeners[1]}) }()
	t.Cleanup(func() {
		cancel()
		if <-served != nil {
			t.Error("the server has failed")
		}
	})
	return func() *copyClient {
		conn, err := net.Dial("tcp", listeners[1].Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return &copyClient{Frontend: pgproto3.NewFrontend(conn, conn), t: t, conn: conn}
	}
}

func (c *copyClient) login() *copyClient {
	c.want("I", &pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: map[string]string{"user": "u"}})
	return c
}

// want sends messages, and checks a summary of the answers up to ReadyForQuery or CopyInResponse.
// A string is a simple query, and bytes are CopyData.
func (c *copyClient) want(want string, messages ...any) {
	c.t.Helper()
	for _, m := range messages {
		if text, ok := m.(string); ok {
			m = &pgproto3.Query{String: text}
		} else if data, ok := m.([]byte); ok {
			m = &pgproto3.CopyData{Data: data}
		}
		c.Send(m.(pgproto3.FrontendMessage))
	}
	var got []string
	for err, done := c.Flush(), false; !done; {
		var m pgproto3.BackendMessage
		if err == nil {
			m, err = c.Receive()
		}
		switch m := m.(type) {
		case nil:
			got, done = append(got, "closed"), true
		case *pgproto3.BackendKeyData:
			c.key = *m
		case *pgproto3.CopyInResponse:
			got, done = append(got, fmt.Sprint("in", m.ColumnFormatCodes)), true
		case *pgproto3.CopyOutResponse:
			got = append(got, fmt.Sprint("out", m.ColumnFormatCodes))
		case *pgproto3.CopyData:
			got = append(got, fmt.Sprintf("%q", m.Data))
		case *pgproto3.CommandComplete:
			got = append(got, string(m.CommandTag))
		case *pgproto3.ErrorResponse:
			got = append(got, m.Code)
		case *pgproto3.NoticeResponse:
			got = append(got, "notice")
		case *pgproto3.ReadyForQuery:
			got, done = append(got, string(m.TxStatus)), true
		}
	}
	if got := strings.Join(got, " "); got != want {
		c.t.Fatalf("%.100v: %s, want %s", messages, got, want)
	}
}

var copyDone, copySync = &pgproto3.CopyDone{}, &pgproto3.Sync{}

func extendedCopy(text string) []any {
	return []any{&pgproto3.Parse{Query: text}, &pgproto3.Bind{}, &pgproto3.Describe{ObjectType: 'P'}, &pgproto3.Execute{MaxRows: 1}, copySync}
}

func TestCopyInBothProtocols(t *testing.T) {
	c := copyClients(t, enginetest.Sample(t, 1, engine.Options{}))().login()
	c.want("CREATE TABLE I", "CREATE TABLE u (id bigint GENERATED ALWAYS AS IDENTITY, s text UNIQUE, x float8 DEFAULT 0.5)")
	c.want("in[0]", "/* first */ copy u (s) from stdin; COPY public.u TO STDOUT CSV HEADER")
	c.want(`COPY 2 out[0 0 0] "id,s,x\n" "1,\"a,b\",0.5\n" "2,,0.5\n" COPY 2 I`, []byte("a,"), &pgproto3.Flush{}, []byte{}, copySync, []byte("b\n\\N\n"), copyDone)
	c.want("in[0 0 0]", extendedCopy("COPY u FROM STDIN (FORMAT csv)")...)
	c.want("notice COPY 1 I", []byte("7,c,NaN"), copyDone, copySync)
	c.want(`out[0 0] "7\tc\n" "1\ta,b\n" COPY 2 I`, extendedCopy("COPY (SELECT id, s FROM u WHERE s > '' ORDER BY id DESC) TO STDOUT")...)
	const header = `PGCOPY\n\xff\r\n\x00\x00\x00\x00\x00\x00\x00\x00\x00`
	c.want(`out[1] "`+header+`\x00\x01\x00\x00\x00\x01c" "\xff\xff" COPY 1 I`, "COPY (DELETE FROM u WHERE id = 7 RETURNING s) TO STDOUT WITH BINARY")
	c.want(`out[1] "`+header+`\xff\xff" COPY 0 I`, "COPY (SELECT s FROM u WHERE id = 7) TO STDOUT (FORMAT binary)")
	c.want(`out[1] "`+header+`\x00\x01\x00\x00\x00\x03a,b" "\x00\x01\xff\xff\xff\xff" "\xff\xff" COPY 2 I`, "COPY BINARY u (s) TO STDOUT")
	c.want("0A000 I", "COPY (DROP TABLE u) TO STDOUT")
	c.want("42501 I", "COPY u TO 'u.csv'")
	c.want("42P01 I", extendedCopy("COPY missing FROM STDIN")...)
	c.want("42P10 I", extendedCopy("COPY u FROM STDIN CSV FORCE NULL missing")...)
}

func TestCopyWarnsOfAHeaderInAnotherOrder(t *testing.T) {
	c := copyClients(t, enginetest.Sample(t, 1, engine.Options{}))().login()
	c.want("CREATE TABLE I", "CREATE TABLE u (unit_price int, qty int)")
	for header, notice := range map[string]string{
		"Unit Price,QTY": "", "a,b,c": "", "a": "", "Qty,unitPrice": "notice ", "qty,x": "notice ",
	} {
		c.want("in[0 0]", "COPY u FROM STDIN CSV HEADER")
		c.want(notice+"COPY 1 I", []byte(header+"\n1,2\n"), copyDone)
	}
}

func TestACopyThatFailsLeavesNoRows(t *testing.T) {
	e := enginetest.Sample(t, 1, engine.Options{})
	connect := copyClients(t, e)
	c, many := connect().login(), []byte(strings.Repeat("1\n", 5000))
	c.want("CREATE TABLE I", "CREATE TABLE u (n bigint)")
	c.want("in[0]", "COPY u FROM STDIN")
	c.want("22P02 I", many, []byte("x\n"), many, copyDone)
	c.want("in[0]", extendedCopy("COPY u FROM STDIN")...)
	c.want("57014 I", many, []byte("\\.\n"), &pgproto3.CopyFail{Message: "no"}, copySync)
	c.want("in[0]", "COPY u FROM STDIN; SELECT * FROM missing")
	c.want("COPY 5000 42P01 I", many, copyDone)
	c.want("BEGIN in[0]", "BEGIN; COPY u FROM STDIN")
	c.want("COPY 5000 T", many, copyDone)
	c.want("ROLLBACK I", "ROLLBACK")

	c.want("in[0]", "COPY u FROM STDIN")
	connect().want("closed", &pgproto3.CancelRequest{ProcessID: c.key.ProcessID, SecretKey: c.key.SecretKey})
	c.want("57014 I")

	for want, last := range map[string]any{"closed": &pgproto3.Terminate{}, "08P01 closed": "SELECT 1"} {
		other := connect().login()
		other.want("in[0]", "COPY u FROM STDIN")
		other.want(want, many, last)
	}
	other := connect().login()
	other.want("in[0]", "COPY u FROM STDIN")
	other.Send(&pgproto3.CopyData{Data: many})
	if other.Flush() != nil || other.conn.(*net.TCPConn).CloseWrite() != nil {
		t.Fatal("the connection has ended")
	}
	other.want("closed")
	c.want("out[0] COPY 0 I", "COPY u TO STDOUT")
}

func TestALongRowOfCopyAsksTheBudget(t *testing.T) {
	c := copyClients(t, enginetest.Sample(t, 1, engine.Options{Memory: 4 << 20}))().login()
	c.want("CREATE TABLE in[0]", "CREATE TABLE u (s text); COPY u FROM STDIN")
	var row []any
	for range 100 {
		row = append(row, []byte(strings.Repeat("x", 40_000)))
	}
	c.want("53200 I", append(row, copyDone)...)
}

// The table's writer takes the strings of a COPY all at once, and those of an INSERT one by one.
func TestCopyStoresWhatInsertStores(t *testing.T) {
	c := copyClients(t, enginetest.Sample(t, 1, engine.Options{}))().login()
	r := rand.New(rand.NewPCG(1, 2))
	var data, values []string
	for range 2100 {
		s := []string{`\N`, "", "é", "2024-01-05", fmt.Sprint(r.Int())}[r.IntN(5)]
		at := []string{`\N`, "infinity", "2024-01-05 10:30:00.25", fmt.Sprintf("2024-01-05 10:30:%02d", r.IntN(60))}[min(3, r.IntN(20))]
		data, values = append(data, s+"\t"+at), append(values, strings.ReplaceAll("('"+s+"', '"+at+"')", `'\N'`, "NULL"))
	}
	c.want("CREATE TABLE CREATE TABLE I", "CREATE TABLE a (s text, t timestamp); CREATE TABLE b (s text, t timestamp)")
	c.want("INSERT 0 2100 in[0 0]", "INSERT INTO a VALUES "+strings.Join(values, ",")+"; COPY b FROM STDIN")
	c.want("COPY 2100 I", []byte(strings.Join(data, "\n")), copyDone)
	c.want("out[0 0] COPY 0 I", "COPY (SELECT s, t::text FROM a EXCEPT ALL SELECT s, t::text FROM b) TO STDOUT")
}
