package driver_test

import (
	"context"
	"crypto/tls"
	"database/sql"
	"encoding/pem"
	"errors"
	"net"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// serve serves an engine with the table fruit. stop ends that.
func serve(t *testing.T, o remote.ServeOptions) (addr string, stop func()) {
	t.Helper()
	e := enginetest.OpenEngine(t, engine.Options{})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- remote.Serve(ctx, e, l, o) }()
	stop = func() {
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
		served <- nil
	}
	t.Cleanup(stop)
	if _, err := e.FromSlices(t.Context(), "fruit", engine.Slice("name", []string{"apple", "pear"})); err != nil {
		t.Fatal(err)
	}
	return l.Addr().String(), stop
}

func TestANodeWithTLSAndAToken(t *testing.T) {
	certificate := httptest.NewTLSServer(nil)
	certificate.Close()
	ca := enginetest.WriteFile(t, "ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate().Raw})))
	token := enginetest.WriteFile(t, "token", "read abcdefghijklmnop\n")
	addr, _ := serve(t, remote.ServeOptions{TokenFile: token, TLS: &tls.Config{Certificates: certificate.TLS.Certificates}})
	db := open(t, "eau2://"+addr+"?token-file="+token+"&tls-ca="+ca)
	var n int
	if err := db.QueryRow("SELECT COUNT(*) FROM fruit WHERE name > ?", "b").Scan(&n); err != nil || n != 1 {
		t.Errorf("%d rows, %v", n, err)
	}
	var text string
	if err := open(t, "eau2://"+addr+"?dialect=mysql&token-file="+token+"&tls-ca="+ca).QueryRow(`SELECT 'a\nb'`).Scan(&text); err != nil || text != "a\nb" {
		t.Errorf("in the dialect of MySQL: %q, %v", text, err)
	}
	if _, err := db.Exec("SELECT * FROM nothing"); !errors.Is(err, engine.ErrNoTable) {
		t.Errorf("no table: %v", err)
	}
	for options, want := range map[string]string{
		"?tls-ca=" + ca: "token", "?token-file=" + token: "", "?token-file=missing": "missing", "?tls-ca=missing": "missing",
	} {
		if err := open(t, "eau2://"+addr+options).Ping(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %s: %v", options, err)
		}
	}
}

func TestTheNextNodeTakesOver(t *testing.T) {
	first, stop := serve(t, remote.ServeOptions{})
	second, _ := serve(t, remote.ServeOptions{})
	db := open(t, "eau2://"+first+","+second)
	ping := func() (errs []error) { // on two connections
		for range 2 {
			c, err := db.Conn(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			errs = append(errs, c.PingContext(t.Context()))
		}
		return errs
	}
	if err := errors.Join(ping()...); err != nil {
		t.Error(err)
	}
	stop()
	if err := db.Ping(); !errors.Is(err, remote.ErrUnavailable) {
		t.Errorf("the first node answers: %v", err)
	}
	if err := errors.Join(ping()...); err != nil {
		t.Errorf("the second node does not: %v", err)
	}
}

func TestProgramsWithoutPackageRemoteHearOfIt(t *testing.T) {
	connect := statement.Remote.Connect
	defer func() { statement.Remote.Connect = connect }()
	statement.Remote.Connect = nil
	if _, err := sql.Open("eau2", "eau2://127.0.0.1:1"); err == nil || !strings.Contains(err.Error(), `import _ "github.com/eau2db/eau2/engine/remote"`) {
		t.Error(err)
	}
}
