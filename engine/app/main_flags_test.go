package app

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestMainSetsTheDialectAndLeavesAProgramItsFlags(t *testing.T) {
	flags := flag.NewFlagSet("app", flag.ContinueOnError)
	own, dialect := flags.String("token-file", "", "of the application"), ""
	app := ApplicationFunc(func(ctx context.Context, node *Node) error {
		return node.Engine().QueryRow(ctx, "SHOW dialect").Scan(&dialect)
	})
	status := runMain(t.Context(), flags, strings.Fields("--dialect duckdb --token-file x"), t.Output(), app)
	if status != 0 || dialect != "duckdb" || *own != "x" {
		t.Errorf("status %d, dialect %q, own flag %q", status, dialect, *own)
	}
}

func TestMainPassesOnKeysAndAddresses(t *testing.T) {
	var m mainFlags
	flags := flag.NewFlagSet("app", flag.ContinueOnError)
	m.add(flags)
	args := strings.Fields("--nodes 2 --bind 0.0.0.0:7 --advertise localhost --insecure --token-file t --gossip-key-file")
	args = append(args, WriteFile(t, "key", strings.Repeat("A", 32)))
	if err := errors.Join(flags.Parse(args), m.check(flags)); err != nil {
		t.Fatal(err)
	}
	c, err := m.clusterOptions() // it listens on loopback, and starts no gossip
	if err != nil {
		t.Fatal(err)
	}
	defer c.Listener.Close()
	got := fmt.Sprintln(c.Gossip, c.GossipAdvertise, len(c.GossipKey), c.Serve.Insecure, c.Serve.TokenFile)
	if got != "0.0.0.0:7 localhost:7 24 true t\n" || !strings.HasPrefix(c.Advertise, "localhost:") {
		t.Errorf("the options are %+v", c)
	}
}
