package remote_test

import (
	"net"
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// The certificate of the nodes has no names, so others cannot call a node that gives its name. It
// is a live member anyway.
func TestAStatementWarnsOfMissingCopies(t *testing.T) {
	secure := nodesTLS(t)
	var seeds []string
	var engines []*Engine
	var nodes []*Member
	for _, host := range []string{"127.0.0.1", "localhost"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		e := OpenEngine(t, Options{})
		node, err := Join(t.Context(), e, ClusterOptions{
			Name: host, Listener: l, Join: seeds, GossipKey: make([]byte, 32),
			Advertise: net.JoinHostPort(host, strconv.Itoa(l.Addr().(*net.TCPAddr).Port)),
			Serve:     ServeOptions{TLS: secure, Token: "a-token-of-clients"},
		})
		if err != nil {
			t.Fatal(err)
		}
		_, _, gossip := node.Addresses()
		seeds, engines, nodes = append(seeds, gossip), append(engines, e), append(nodes, node)
	}
	for _, text := range []string{"CREATE TABLE t AS SELECT 1 AS a", "INSERT INTO t VALUES (2)"} {
		rows, err := engines[0].Query(t.Context(), text)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(rows.Warnings(), "\n"); !strings.Contains(got, "t has copies on 1 node instead of 2: node localhost: ") || !strings.Contains(got, "match localhost") {
			t.Errorf("%s warns %q", text, got)
		}
		rows.Close()
	}
	if tables, err := nodes[0].ShortTables(t.Context()); tables != 2 || err == nil || nodes[0].Shortages() != 2 {
		t.Errorf("%d tables lack copies: %v", tables, err)
	}
}
