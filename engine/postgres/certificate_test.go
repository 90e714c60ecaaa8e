//go:build linux

package postgres_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// The certificates are made once, since Go reads the roots of the system only once.
var (
	ofLoopback  = selfSigned(&x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}})
	ofOtherHost = selfSigned(&x509.Certificate{DNSNames: []string{"other.invalid"}})
)

func selfSigned(c *x509.Certificate) func() (tls.Certificate, error) {
	return sync.OnceValues(func() (tls.Certificate, error) {
		public, private, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			return tls.Certificate{}, err
		}
		c.NotAfter = time.Now().AddDate(0, 0, 7)
		der, err := x509.CreateCertificate(rand.Reader, c, c, public, private)
		return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, err
	})
}

// Anybody can get a certificate that the system trusts, so verify-ca must check the host name
// unless it is given a root. pgx did not before 5.14 (GHSA-w722-7wvf-5whx).
func TestAttachRefusesTheCertificateOfAnotherHost(t *testing.T) {
	own, err := ofLoopback()
	if err != nil {
		t.Fatal(err)
	}
	other, err := ofOtherHost()
	if err != nil {
		t.Fatal(err)
	}
	roots := trustAsSystemRoots(t, own, other)
	const accepted, refused = "the client has accepted the certificate", "x509: cannot validate certificate for 127.0.0.1"
	for _, c := range []struct {
		settings    string
		certificate tls.Certificate
		want        string
	}{
		{"sslmode=verify-full", own, accepted},
		{"sslmode=verify-full", other, refused},
		{"sslmode=verify-full sslrootcert=" + roots, other, refused},
		{"sslmode=verify-ca", own, accepted},
		{"sslmode=verify-ca", other, refused},
		{"sslmode=verify-ca sslrootcert=" + roots, other, accepted},
	} {
		port := refuseLogins(t, c.certificate, accepted)
		attach := fmt.Sprintf("ATTACH 'host=127.0.0.1 port=%d user=u dbname=d %s' AS pg (TYPE postgres)", port, c.settings)
		_, err := enginetest.OpenEngine(t, engine.Options{}).Exec(t.Context(), attach)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", c.settings, err, c.want)
		}
	}
}

// trustAsSystemRoots returns the file that it has written the certificates to.
func trustAsSystemRoots(t *testing.T, certificates ...tls.Certificate) string {
	var text []byte
	for _, c := range certificates {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Certificate[0]})...)
	}
	path := filepath.Join(t.TempDir(), "roots.pem")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SSL_CERT_FILE", path)
	t.Setenv("PGSSLROOTCERT", "")
	t.Setenv("HOME", t.TempDir()) // without .postgresql/root.crt
	return path
}

// refuseLogins starts a server that answers each login over TLS with an error.
func refuseLogins(t *testing.T, certificate tls.Certificate, message string) (port int) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serve := func(conn net.Conn) {
		defer conn.Close()
		if _, err := pgproto3.NewBackend(conn, conn).ReceiveStartupMessage(); err != nil {
			return
		}
		_, _ = conn.Write([]byte("S")) // a failure also ends the handshake
		secure := tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{certificate}})
		backend := pgproto3.NewBackend(secure, secure)
		if _, err := backend.ReceiveStartupMessage(); err != nil {
			return
		}
		backend.Send(&pgproto3.ErrorResponse{Severity: "FATAL", Code: "28000", Message: message})
		_ = backend.Flush() // the client reports a failure
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			serve(conn)
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().(*net.TCPAddr).Port
}
