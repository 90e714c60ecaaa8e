package app

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/nodeflags"
)

// Main runs an application with the flags of the command line. Call it in the main function of your
// program. It adds its flags to flag.CommandLine, which may have others, and parses them. Most
// flags have the names and meanings of those of eau2sh serve:
//
//	--nodes N           number of processes that take part, including this one (default 1)
//	--local N           run N nodes in this process instead
//	--dir DIR           keep tables and values in DIR, not in memory, so that they outlive the run
//	--name NAME         name of the node (default the name of the host)
//	--listen HOST:PORT  where other nodes reach this one (default any free port of loopback)
//	--bind IP:PORT      where the node gossips (default 127.0.0.1:3283, with --join any free port)
//	--join HOST:PORT,…  where other nodes gossip; Main waits for those that have not started yet
//	--replicas N        number of copies of each chunk and value (default 2, with --local 1)
//	--memory SIZE, --threads N
//
// Main also adds each of these flags, unless the program has one of that name:
//
//	--index I           index of the node, for all processes or none (default by their names)
//	--dialect NAME      dialect of SQL and DataFrames: standard, duckdb, postgres or mysql
//	--advertise HOST    where other nodes reach this one (default that of --listen and --bind)
//	--gossip-key-file FILE, --tls-cert FILE, --tls-key FILE, --tls-ca FILE, --token-file FILE
//	                    an address that is not loopback needs all five, or --insecure
//
// An interrupt cancels the run, and a second one ends the process. Main writes errors, and what it
// waits for, to standard error. The process exits with status 0, with 1 after an error, 2 for a
// wrong command line, and 130 after an interrupt.
func Main(app Application) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer context.AfterFunc(ctx, stop)() // lets a second signal end the process
	flag.CommandLine.Init(flag.CommandLine.Name(), flag.ContinueOnError)
	status := runMain(ctx, flag.CommandLine, os.Args[1:], os.Stderr, app)
	stop()
	if status != 0 {
		os.Exit(status)
	}
}

// Exit codes.
const (
	exitError       = 1
	exitUsage       = 2
	exitInterrupted = 130
)

// runMain is Main with its surroundings as parameters. It returns the exit status.
func runMain(ctx context.Context, flags *flag.FlagSet, args []string, stderr io.Writer, app Application) (status int) {
	var m mainFlags
	m.add(flags)
	flags.SetOutput(stderr)
	if err := flags.Parse(args); errors.Is(err, flag.ErrHelp) {
		return 0
	} else if err != nil {
		return exitUsage // Parse has printed the error
	}
	name := filepath.Base(flags.Name())
	if err := m.check(flags); err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", name, err)
		return exitUsage
	}
	err := m.run(ctx, stderr, app)
	if err == nil {
		return 0
	}
	fmt.Fprintf(stderr, "%s: %v\n", name, err)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return exitInterrupted
	}
	if errors.Is(err, errIndexes) {
		return exitUsage
	}
	if errors.Is(err, engine.OptionError("Insecure")) && !errors.As(err, new(*NodeError)) {
		fmt.Fprintln(stderr, nodeflags.SecurityAdvice)
		return exitUsage
	}
	return exitError
}

// mainFlags holds the values of Main's flags.
type mainFlags struct {
	nodes, local, replicas int
	index                  *int
	join                   string
	listen, bind, name     string
	options                engine.Options

	node         nodeflags.Flags
	networkFlags []string // the names of the flags that need other processes
}

func (m *mainFlags) add(f *flag.FlagSet) {
	f.IntVar(&m.nodes, "nodes", 1, "`N` processes take part, including this one")
	f.IntVar(&m.local, "local", 0, "run `N` nodes in this process instead")
	f.StringVar(&m.options.Dir, "dir", "", "keep tables in `DIR`; without it they are in memory and end with the run")
	f.StringVar(&m.name, "name", "", "`NAME` of the node (default the host's)")
	f.StringVar(&m.listen, "listen", "127.0.0.1:0", "take requests of other nodes at `HOST:PORT`; port 0 is any that is free")
	f.StringVar(&m.bind, "bind", "", "gossip with other nodes at `IP:PORT` (default 127.0.0.1:3283, with --join any free port)")
	f.StringVar(&m.join, "join", "", "`HOST:PORT`,… where nodes gossip that are to be joined")
	f.IntVar(&m.replicas, "replicas", 0, "`N` nodes keep each chunk of a table (default 2, with --local 1)")
	f.Func("memory", "`SIZE` for queries, and for tables in memory, such as 4GB (default 70% of the machine)", func(s string) (err error) {
		m.options.Memory, err = engine.ParseSize(s)
		return err
	})
	f.IntVar(&m.options.Threads, "threads", 0, "`N` threads for all queries (default one per core)")
	m.networkFlags = []string{"nodes", "name", "listen", "bind", "join"}
	m.addOptional(f)
}

// addOptional adds the flags whose names a program may use for its own.
func (m *mainFlags) addOptional(to *flag.FlagSet) {
	if to.Lookup("dialect") == nil {
		to.StringVar(&m.options.Dialect, "dialect", "", "`NAME` of the dialect: standard, duckdb, postgres or mysql")
	}
	if to.Lookup("index") == nil {
		to.Func("index", "index `I` of the node, from 0, for all processes or none (default by their names)", m.setIndex)
	}
	var f flag.FlagSet
	m.node.Define(&f)
	f.VisitAll(func(f *flag.Flag) {
		if to.Lookup(f.Name) == nil {
			to.Var(f.Value, f.Name, f.Usage)
			m.networkFlags = append(m.networkFlags, f.Name)
		}
	})
}

func (m *mainFlags) setIndex(s string) error {
	i, err := strconv.Atoi(s)
	if err != nil {
		return errors.New("not a whole number")
	}
	m.index = &i
	return nil
}

// check returns an error for values that the types of the flags allow, but that make no sense.
func (m *mainFlags) check(f *flag.FlagSet) error {
	given := map[string]bool{}
	f.Visit(func(f *flag.Flag) { given[f.Name] = true })
	switch {
	case m.nodes < 1:
		return errors.New("--nodes must be 1 or more")
	case given["local"] && m.local < 1:
		return errors.New("--local must be 1 or more")
	case given["local"] && m.index != nil:
		return errors.New("--index does not go with --local: all its nodes are in this process")
	case m.replicas < 0:
		return errors.New("--replicas must not be negative")
	case m.options.Threads < 0:
		return errors.New("--threads must not be negative")
	}
	if _, ok := syntax.ParseDialect(cmp.Or(m.options.Dialect, "standard")); !ok {
		return errors.New("--dialect must be standard, duckdb, postgres or mysql")
	}
	for _, name := range m.networkFlags {
		switch {
		case !given[name]:
		case given["local"]:
			return fmt.Errorf("--%s does not go with --local: all its nodes are in this process", name)
		case m.nodes == 1 && name != "nodes":
			return fmt.Errorf("--%s goes with --nodes 2 or more", name)
		}
	}
	if m.bind == "" {
		m.bind = "127.0.0.1:3283"
		if m.join != "" {
			m.bind = "127.0.0.1:0"
		}
	}
	if host, _, _ := net.SplitHostPort(m.bind); net.ParseIP(host) == nil {
		return fmt.Errorf("--bind %s: this must be IP:PORT", m.bind)
	}
	return m.node.Check()
}

// run runs the application with the values of the flags.
func (m *mainFlags) run(ctx context.Context, stderr io.Writer, app Application) error {
	o := m.options
	o.Logger = slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	if m.local > 0 {
		return RunLocalWithReplicas(ctx, m.local, m.replicas, app, o)
	}
	if m.nodes == 1 {
		return Run(ctx, RunOptions{Options: o, Index: m.index}, app)
	}
	c, err := m.clusterOptions()
	if err != nil {
		return err
	}
	return Run(ctx, RunOptions{Nodes: m.nodes, Options: o, Cluster: c, Index: m.index}, app)
}

// clusterOptions reads the files that the flags name, and listens at the node's address.
func (m *mainFlags) clusterOptions() (c *remote.ClusterOptions, err error) {
	c = &remote.ClusterOptions{Name: m.name, Gossip: m.bind, Replicas: m.replicas}
	c.Serve = remote.ServeOptions{Insecure: m.node.Insecure, TokenFile: m.node.TokenFile}
	if m.join != "" {
		c.Join = strings.Split(m.join, ",")
	}
	if m.node.GossipKeyFile != "" {
		if c.GossipKey, err = remote.ReadGossipKey(m.node.GossipKeyFile); err != nil {
			return nil, fmt.Errorf("--gossip-key-file: %w", err)
		}
	}
	if m.node.CertFile != "" {
		if c.Serve.TLS, err = remote.ServerTLS(m.node.CertFile, m.node.KeyFile, m.node.CAFile); err != nil {
			return nil, err
		}
	}
	if c.Listener, err = net.Listen("tcp", m.listen); err != nil {
		return nil, fmt.Errorf("--listen: %w", err)
	}
	c.Advertise = m.node.Advertised(c.Listener.Addr().String())
	c.GossipAdvertise = m.node.Advertised(m.bind)
	return c, nil
}
