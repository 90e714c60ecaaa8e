package remote_test

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/cluster/wire"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/server"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// nodesTLS returns a TLS configuration for nodes on loopback. Its certificate is its own authority.
func nodesTLS(t *testing.T) *tls.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AddCert(cert)
	return &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, MinVersion: tls.VersionTLS13,
		ClientCAs: pool,
	}
}

// Nodes with secrets work together. The secrets of a client do not let it become a node.
func TestClientsAreNoNodes(t *testing.T) {
	const token = "a-token-of-clients"
	secure := nodesTLS(t)
	key := bytes.Repeat([]byte{7}, 32)
	for _, c := range []struct {
		name string
		ClusterOptions
		client wire.ClientOptions
	}{
		{"a token", ClusterOptions{Serve: ServeOptions{Token: token}}, wire.ClientOptions{Token: token}},
		{"a user", ClusterOptions{Serve: ServeOptions{Token: token}}, wire.ClientOptions{Token: "Basic YTpi"}}, // a:b
		{"a key", ClusterOptions{GossipKey: key}, wire.ClientOptions{}},
		{"all", ClusterOptions{Serve: ServeOptions{Token: token, TLS: secure}, GossipKey: key}, wire.ClientOptions{Token: token, TLS: &tls.Config{RootCAs: secure.ClientCAs}}},
		{"all, with a certificate", ClusterOptions{Serve: ServeOptions{Token: token, TLS: secure}, GossipKey: key}, wire.ClientOptions{Token: token, TLS: &tls.Config{RootCAs: secure.ClientCAs, Certificates: secure.Certificates}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var seeds []string
			for range 2 {
				l, err := net.Listen("tcp", "127.0.0.1:0")
				if err != nil {
					t.Fatal(err)
				}
				o := c.ClusterOptions
				o.Listener, o.Join = l, seeds
				e := OpenEngine(t, Options{})
				node, err := Join(t.Context(), e, o)
				if err != nil {
					t.Fatal(err)
				}
				_, address, gossip := node.Addresses()
				if len(seeds) > 0 { // both nodes have a copy
					if _, err := e.FromSlices(t.Context(), "t", Slice("x", []int64{1, 2, 3})); err != nil {
						t.Error(err)
					}
				} else if c.name == "a user" {
					RowsOf(t, e, "CREATE USER a SUPERUSER PASSWORD 'b'")
				}
				seeds = []string{gossip}
				client, err := wire.Dial(t.Context(), address, c.client)
				if err != nil {
					t.Fatal(err)
				}
				defer client.Close()
				if _, err := client.Call(t.Context(), "node.call", nil); !errors.Is(err, wire.ErrDenied) {
					t.Errorf("a client calls as a node: %v", err)
				}
			}
		})
	}
}

// A node may answer clients before it has joined the cluster, and does not know the tables until
// then.
func TestStatementsWaitUntilTheNodeHasJoined(t *testing.T) {
	listen := func() net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	free := listen()
	gossip := free.Addr().String()
	free.Close()
	late, joined := ClusterOptions{Listener: listen(), Join: []string{gossip}}, make(chan error, 1)
	e := OpenEngine(t, Options{})
	go func() {
		_, err := Join(t.Context(), e, late)
		joined <- err
	}()
	client, err := Connect(t.Context(), late.Listener.Addr().String(), ConnectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var asking errgroup.Group
	asking.Go(func() error {
		if r, err := client.Exec(t.Context(), "INSERT INTO t VALUES (4)"); err != nil || r.Rows != 1 {
			return fmt.Errorf("INSERT: %v, %w", r, err)
		}
		return nil
	})
	asking.Go(func() error {
		if tables, err := client.Tables(t.Context()); err != nil || len(tables) != 1 {
			return fmt.Errorf("the tables are %v, %w", tables, err)
		}
		return nil
	})
	first := OpenEngine(t, Options{})
	if _, err := first.FromSlices(t.Context(), "t", Slice("x", []int64{1, 2, 3})); err != nil {
		t.Fatal(err)
	}
	if _, err := Join(t.Context(), first, ClusterOptions{Listener: listen(), Gossip: gossip}); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(<-joined, asking.Wait()); err != nil {
		t.Fatal(err)
	}
	if got := RowsOf(t, first, "SELECT COUNT(*), SUM(x) FROM t")[0]; got[0].Int != 4 || got[1].Int != 10 {
		t.Error(got)
	}
}

func TestSecretsThatAreMissingAreNamed(t *testing.T) {
	secure := nodesTLS(t)
	for _, c := range []struct {
		name   string
		listen string
		ClusterOptions
		says string
	}{
		{"TLS alone, to join", "127.0.0.1:0", ClusterOptions{Serve: ServeOptions{TLS: secure}, Join: []string{"127.0.0.1:1"}}, "needs the key of the cluster"},
		{"TLS alone", "127.0.0.1:0", ClusterOptions{Serve: ServeOptions{TLS: secure}}, ""},
		{"everywhere", "0.0.0.0:0", ClusterOptions{Advertise: "127.0.0.1:1"}, "it needs TLS"},
		{"everywhere without a key", "0.0.0.0:0", ClusterOptions{Advertise: "127.0.0.1:1", Serve: ServeOptions{TLS: secure, Token: "a-token-of-clients"}}, "it needs the key of the cluster"},
		{"everywhere without an authority", "0.0.0.0:0", ClusterOptions{Advertise: "127.0.0.1:1", GossipKey: make([]byte, 32), Serve: ServeOptions{TLS: &tls.Config{Certificates: secure.Certificates}, Token: "a-token-of-clients"}}, "it needs TLS with the authority of all nodes"},
		{"everywhere, insecure", "0.0.0.0:0", ClusterOptions{Advertise: "127.0.0.1:1", Serve: ServeOptions{Insecure: true}}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l, err := net.Listen("tcp", c.listen)
			if err != nil {
				t.Fatal(err)
			}
			c.Listener = l
			_, err = Join(t.Context(), OpenEngine(t, Options{}), c.ClusterOptions)
			if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("error %v, want %q", err, c.says)
			}
		})
	}
}

// A node that ends lets its statements finish, and begins no others: it would soon hear of no
// changes any more.
func TestANodeThatEndsRunsNoNewStatements(t *testing.T) {
	t.Parallel()
	count := testsize.Of(5000, 5000, 300_000)
	e := Large(t, count, Options{})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	m, err := Join(t.Context(), e, ClusterOptions{Listener: l, Serve: ServeOptions{Grace: time.Minute}})
	if err != nil {
		t.Fatal(err)
	}
	c, err := Connect(t.Context(), l.Addr().String(), ConnectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	// The answer is larger than the buffers on its way.
	rows, err := c.Query(t.Context(), "SELECT row, REPEAT(text, ?) FROM t", 360_000/count)
	if err != nil {
		t.Fatal(err)
	}
	left := make(chan error)
	go func() { left <- m.Leave() }()
	WaitFor(t, func() bool {
		_, err := c.Exec(t.Context(), "CREATE OR REPLACE TABLE u AS SELECT 1 AS x")
		return errors.Is(err, ErrEnding)
	})
	other, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Join(t.Context(), OpenEngine(t, Options{}), ClusterOptions{Listener: other}); err != nil {
		t.Fatal(err)
	}
	next, err := Connect(t.Context(), l.Addr().String()+","+other.Addr().String(), ConnectOptions{})
	if err != nil {
		t.Fatal("the next address was not tried:", err)
	}
	defer next.Close()
	if _, err := next.Exec(t.Context(), "SELECT 1"); err != nil {
		t.Error(err)
	}
	n := 0
	for rows.Next() {
		n++
	}
	if err := errors.Join(rows.Err(), rows.Close()); err != nil || n != count {
		t.Errorf("%d rows, error %v", n, err)
	}
	if err := <-left; err != nil {
		t.Error(err)
	}
}

// A node knows no tables before it has met the others, so it must not answer clients as if there
// were none.
func TestANodeThatStartsSaysSo(t *testing.T) {
	usual := server.StartTime
	t.Cleanup(func() { server.StartTime = usual })
	server.StartTime = testsize.Of(100*time.Millisecond, 100*time.Millisecond, usual)
	e := OpenEngine(t, Options{})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	joined := make(chan error, 1)
	go func() {
		_, err := Join(ctx, e, ClusterOptions{Name: "late", Listener: l, Join: []string{"127.0.0.1:1"}})
		joined <- err
	}()
	c, err := Connect(t.Context(), l.Addr().String(), ConnectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	var asking sync.WaitGroup
	for _, stmt := range []string{"SHOW TABLES", "CREATE TABLE t (x INT)", "DROP TABLE IF EXISTS t", "SELECT 1"} {
		asking.Go(func() {
			if rows, err := c.Query(t.Context(), stmt); !errors.Is(err, ErrStarting) {
				t.Errorf("%s: %v, %v", stmt, rows, err)
			}
		})
	}
	if _, err := c.Tables(t.Context()); !errors.Is(err, ErrStarting) {
		t.Errorf("Tables: %v", err)
	}
	asking.Wait()
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	cancel()
	if err := <-joined; err == nil {
		t.Error("the node has joined nobody")
	}
}

// A node that another process has replaced, with a copy of its directory, answers nothing any more.
func TestAReplacedNodeAnswersNothing(t *testing.T) {
	join := func(dir string, seeds ...string) (*Engine, *Member) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		e := OpenEngine(t, Options{Dir: dir})
		m, err := Join(t.Context(), e, ClusterOptions{Listener: l, Join: seeds})
		if err != nil {
			t.Fatal(err)
		}
		return e, m
	}
	_, first := join("")
	_, _, seed := first.Addresses()
	dir, twin := t.TempDir(), t.TempDir()
	old, member := join(dir, seed)
	_, own, _ := member.Addresses()
	WaitFor(t, func() bool { // it stores its address soon
		known, _ := os.ReadFile(filepath.Join(dir, "eau2.members"))
		return strings.Contains(string(known), own)
	})
	if err := os.CopyFS(twin, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(member.Err(), os.RemoveAll(filepath.Join(twin, "eau2.members"))); err != nil { // so that it does not know the old one
		t.Fatal(err)
	}
	_, later := join(twin, seed)
	_, address, _ := later.Addresses()
	<-member.Done()
	_, err := old.Exec(t.Context(), "SELECT 1")
	for _, err := range []error{err, member.Err()} {
		if err == nil || !strings.Contains(err.Error(), "not in its cluster any more") || !strings.Contains(err.Error(), address) {
			t.Errorf("error %v, want one that names %s", err, address)
		}
	}
}
