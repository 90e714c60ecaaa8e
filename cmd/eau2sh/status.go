package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/eau2db/eau2/engine"
)

// newStatusCommand returns the command that shows the state of a cluster.
func newStatusCommand() *cobra.Command {
	var n node
	var mode string
	c := &cobra.Command{
		Use:   "status",
		Short: "Show nodes, tables and replicas",
		Long: `eau2sh status asks a node for the state of its cluster, and shows three lists:

  nodes      each node with the number of chunks that it has, should have and lacks, the state of its repair, its role
             (leader, voter or learner), and the commits that it has not applied yet ("lag")
  tables     as SHOW TABLES
  replicas   each table with its chunks, the number of copies that each chunk should have, the chunks that have fewer
             ("few"), those of them that no live node has ("none"), and the copies that are too many ("surplus")

It then says how many nodes may fail at once. It warns if no majority of the voters is up, if there is no leader, if logs
have diverged, if there is a second cluster, or if a node is sick: its disk hangs, fails or is full, or its clock is
wrong. The exit code is 0 then, too. A sick node recovers when the cause is gone, unless the warning says to restart it.`,
		Example: "  eau2sh status --connect " + defaultAddr,
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			set := defaultSettings()
			set.maxRows = 0
			if mode != "" {
				m, err := parseMode(mode)
				if err != nil {
					return fmt.Errorf("--mode: %w", err)
				}
				set.mode = &m
			}
			return n.ask(c, statusTime, set, "SHOW NODES", "SHOW TABLES", "SHOW REPLICAS")
		},
	}
	n.flags(c.Flags())
	modeFlag(c, &mode, "`MODE` of the lists, as of results")
	return c
}

// statusTime is how long a node may take to answer.
const statusTime = 10 * time.Second

// newLeaveCommand returns the command that decommissions a node.
func newLeaveCommand() *cobra.Command {
	var n node
	c := &cobra.Command{
		Use:   "leave",
		Short: "Take a node out of its cluster for good",
		Long: `eau2sh leave makes a node hand its chunks over to the other nodes, and then end. It waits for that, which takes as long
as copying the node's data, and eau2sh status shows how far it is. Until then the node works as before.

To stop a node that will come back, send it SIGTERM instead.`,
		Example: "  eau2sh leave --connect " + defaultAddr,
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if strings.Contains(n.addr, ",") { // otherwise the wrong node may leave
				return errors.New("leave takes one HOST:PORT, that of the node that should leave")
			}
			return n.ask(c, 0, defaultSettings(), "LEAVE CLUSTER")
		},
	}
	n.flags(c.Flags())
	return c
}

// ask runs statements at a node, for a command. within limits how long they take, unless it is 0.
func (n *node) ask(c *cobra.Command, within time.Duration, set settings, texts ...string) error {
	if n.addr == "" {
		n.addr = defaultAddr
	}
	if err := n.check(engine.Options{}); err != nil {
		return err
	}
	env := systemEnvironment()
	env.stdin, env.stdout, env.stderr = c.InOrStdin(), c.OutOrStdout(), c.ErrOrStderr()
	if err := n.readPassword(env); err != nil {
		return commandError{err}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if within > 0 {
		limited, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		ctx = limited
	}
	s, err := n.open(ctx, engine.Options{})
	if err != nil {
		return commandError{err}
	}
	defer s.Close()
	sh := newShell(env, s, set)
	defer sh.close()
	for _, text := range texts {
		if err := sh.execute(ctx, statement{text: text}); err != nil {
			return commandError{err}
		}
	}
	return nil
}
