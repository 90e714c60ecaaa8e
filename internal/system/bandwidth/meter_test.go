package bandwidth

import (
	"io"
	"net"
	"runtime"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// between is a connection with two addresses.
type between struct {
	net.Conn
	own, other string
}

func (b between) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.ParseIP(b.own)} }
func (b between) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(b.other)} }

func TestOnlyConnectionsToOtherMachinesAreSlow(t *testing.T) {
	for conn, want := range map[between]bool{
		{own: "127.0.0.1", other: "127.0.0.2"}: false,
		{own: "::1", other: "::1"}:             false,
		{own: "192.0.2.1", other: "192.0.2.1"}: false,
		{own: "192.0.2.1", other: "192.0.2.2"}: true,
	} {
		if got := From(With(t.Context(), NewMeter(conn))).IsSlow(); got != want {
			t.Errorf("from %s to %s is slow: %v", conn.own, conn.other, got)
		}
	}
	if From(t.Context()).IsSlow() {
		t.Error("a context without a Meter is slow")
	}
}

func TestALinkIsFastOnlyAfterManyFastSamples(t *testing.T) {
	rate := 1250e6
	m := &Meter{rate: func() float64 { return rate }}
	for range 2 {
		slow := 0
		for range 100 {
			if m.IsSlow() {
				slow++
			}
		}
		rate = 125e6
		if slow != fastSamples-1 || !m.IsSlow() {
			t.Fatalf("%d fast samples count as slow, or a slow one as fast", slow)
		}
		rate = 1250e6
	}
}

func TestLinuxKnowsTheRate(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux is asked")
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for _, way := range [][2]net.Conn{{client, server}, {server, client}} { // the reply acknowledges
		if _, err := way[0].Write(make([]byte, 1000)); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadFull(way[1], make([]byte, 1000)); err != nil {
			t.Fatal(err)
		}
	}
	if rate := deliveryRate(client); rate <= 0 {
		t.Errorf("the rate is %v", rate)
	}
}
