package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/grpclog"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/nodeflags"
	"github.com/eau2db/eau2/internal/system/asynclog"
)

// Default addresses of a node.
const (
	defaultAddr = "127.0.0.1:3282" // clients connect here
	defaultBind = "127.0.0.1:3283" // other nodes gossip here
)

// serveGrace is how long statements may continue after a signal to end the process. Docker kills
// it after 10 seconds, and it needs up to 3 to leave the cluster and close its tables.
const serveGrace = 6 * time.Second

// serveOptions are the flags of serve.
type serveOptions struct {
	engine   engine.Options
	cluster  remote.ClusterOptions
	listen   string
	postgres string
	tables   []string // files
	bind     string
	node     nodeflags.Flags
	http     string
	pprof    bool
	files    []string
	attach   attachments
	queryLog queryLog
}

// commandError is an error of a command other than the shell, but not an error of usage.
type commandError struct{ error }

func (e commandError) Unwrap() error { return e.error }

// newServeCommand returns the command that makes this process a node.
func newServeCommand() *cobra.Command {
	var o serveOptions
	c := &cobra.Command{
		Use:   "serve [--postgres [FILE ...]]",
		Short: "Be a node: keep tables, with other nodes, and run statements for clients",
		Long: `eau2sh serve keeps tables in a directory and runs statements for clients: eau2sh --connect, programs that use
remote.Connect, and others that speak Arrow Flight SQL. With --postgres it also serves psql and the other clients of
PostgreSQL, and each FILE becomes a table, unless there is one of its name.

--dialect is for the clients of Flight SQL. PostgreSQL's port speaks the dialect postgres, and eau2sh --connect and Go
programs choose their own. --dialect duckdb includes --strict, which holds for all clients.

Nodes that join each other act as one cluster: tables are spread over all nodes, and each node answers for all. The
first node is started without --join and founds the cluster; the others need the address of at least one node. You can
also give all nodes the same list, which may include themselves, and start them in any order. A node waits up to
--join-timeout for the nodes in the list, and then ends with an error. If its directory shows that it was in a cluster
before, it starts without them and keeps trying. It does not join another cluster then.

The node prints its addresses to standard output, and logs to standard error. On SIGTERM or an interrupt it lets
statements go on for up to 6 seconds and ends in good order; a second signal ends it at once.

An address that is not loopback needs --gossip-key-file, --tls-cert, --tls-key, --tls-ca and --token-file, or --insecure.
On loopback you can omit them all: every user of this machine can then do everything.`,
		Example: `  eau2sh serve --dialect duckdb --postgres sales.csv
  eau2sh serve --dir data
  eau2sh serve --dir data2 --listen 127.0.0.1:3284 --bind 127.0.0.1:3285 --join ` + defaultBind + `
  eau2sh --connect ` + defaultAddr,
		RunE: func(c *cobra.Command, args []string) error {
			o.tables = args
			if o.postgres == "" && len(args) > 0 {
				return fmt.Errorf("%w: files go with --postgres; --dir %s keeps tables in a directory",
					cobra.NoArgs(c, args), args[0])
			}
			if err := o.check(); err != nil {
				return err
			}
			if o.engine.Dialect == "duckdb" && !c.Flags().Changed("strict") {
				o.engine.Strict = true // clients of other dialects get strict sessions, too
			}
			ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
			defer stop()
			defer context.AfterFunc(ctx, stop)() // a second signal then ends the process
			if err := o.run(ctx, c.OutOrStdout(), c.ErrOrStderr()); err != nil {
				return commandError{err}
			}
			return nil
		},
	}
	f := c.Flags()
	f.SortFlags = false
	f.StringVar(&o.engine.Dir, "dir", "", "keep tables in `DIR`; without it they are in memory and end with the process")
	f.StringVar(&o.listen, "listen", defaultAddr, "accept clients at `HOST:PORT`; port 0 means any free port")
	f.StringVar(&o.postgres, "postgres", "", "also accept clients of PostgreSQL, at `HOST:PORT` or PORT")
	f.Lookup("postgres").NoOptDefVal = defaultPostgres
	f.StringVar(&o.cluster.Name, "name", "", "`NAME` of the node (default the name of the host)")
	f.StringVar(&o.bind, "bind", defaultBind, "gossip with other nodes at `IP:PORT`; port 0 means any free port")
	f.StringSliceVar(&o.cluster.Join, "join", nil, "join the nodes that gossip at `HOST:PORT`,…")
	f.DurationVar(&o.cluster.JoinTimeout, "join-timeout", time.Minute, "wait up to `TIME` for the nodes to join")
	f.StringSliceVar(&o.files, "files", nil,
		"let clients and other nodes read files below `DIR`,… (LOAD … WITH (from_node=true) or (from_all=true))")
	o.attach.flag(f)
	f.IntVar(&o.cluster.Replicas, "replicas", 0, "`N` nodes keep each chunk of a table (default 2)")
	f.StringVar(&o.http, "http", "", "serve /healthz, /readyz, /replicatedz and /metrics at `HOST:PORT`")
	f.BoolVar(&o.pprof, "pprof", false, "with --http: also serve /debug/pprof, which shows what the node works on")
	engineFlags(c, &o.engine)
	o.node.Define(f)
	f.StringVar(&o.queryLog.path, "query-log", "",
		"write a line of JSON to `FILE` for each statement, login and refusal")
	return c
}

// check returns an error for values that the types of the flags allow, but that make no sense.
func (o *serveOptions) check() error {
	switch {
	case o.cluster.Replicas < 0:
		return errors.New("--replicas must not be negative")
	case o.cluster.JoinTimeout <= 0:
		return errors.New("--join-timeout must be more than 0")
	case len(o.tables) > 0 && looksLikeAddress().MatchString(o.tables[0]) && !fileExists(o.tables[0]):
		return fmt.Errorf("--postgres takes its address after =, as in --postgres=%s", o.tables[0])
	case o.engine.Threads < 0:
		return errors.New("--threads must not be negative")
	case o.pprof && o.http == "":
		return errors.New("--pprof goes with --http")
	}
	if err := o.node.Check(); err != nil {
		return err
	}
	return o.attach.check()
}

// run runs the node until ctx ends, and then shuts it down gracefully.
func (o *serveOptions) run(ctx context.Context, stdout, stderr io.Writer) (err error) {
	log, flush := asynclog.Start(slog.New(slog.NewTextHandler(stderr, nil)))
	defer flush()
	o.engine.Logger = log
	slog.SetDefault(log)                               // some code has no logger of its own
	if os.Getenv("GRPC_GO_LOG_SEVERITY_LEVEL") == "" { // otherwise gRPC writes errors to standard error
		grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, slog.NewLogLogger(log.Handler(), slog.LevelWarn).Writer()))
	}
	serve, err := o.serveOptions(log)
	if err != nil {
		return err
	}
	if o.queryLog.path != "" {
		o.queryLog.limit, o.queryLog.log, serve.QueryLog = queryLogBytes, log, &o.queryLog
		if err := o.queryLog.open(); err != nil {
			return fmt.Errorf("--query-log: %w", err)
		}
		defer o.queryLog.close()
	}
	var postgres *postgresListener
	if o.postgres != "" {
		if postgres, err = listenPostgres(o.postgres); err != nil {
			return err
		}
		defer postgres.Close()
		serve.Postgres = postgres
	}
	cluster, err := o.listenAt(serve)
	if err != nil {
		return err
	}
	e, err := engine.Open(ctx, o.engine)
	if err != nil {
		return errors.Join(err, cluster.Listener.Close())
	}
	defer func() {
		err = errors.Join(err, e.Close())
		log.Info("closed")
	}()
	if err := attachAll(ctx, o.attach, e.Query); err != nil {
		return errors.Join(err, cluster.Listener.Close())
	}
	node, err := remote.Join(ctx, e, cluster)
	if err != nil {
		return err
	}
	web, err := o.startWeb(e, node, serve.Stats, log)
	if err != nil {
		return err
	}
	defer web.close()
	tuneGC(e, math.MaxInt, nodeHeadroomBytes)
	setMemoryLimit(e)
	memory, stop := context.WithCancel(ctx)
	var idle sync.WaitGroup
	idle.Go(func() { releaseIdleMemory(memory) })
	defer idle.Wait()
	defer stop()
	var greeting strings.Builder
	if postgres != nil {
		if err := postgres.serveFiles(ctx, e, o.tables, &greeting); err != nil {
			return err
		}
	}
	name, address, gossip := node.Addresses()
	log.Info("serving", "node", name, "address", address, "gossip", gossip, "dir", o.engine.Dir, "tls",
		serve.TLS != nil, "token", o.node.TokenFile != "", "version", versionText())
	web.ready.Store(true)
	flush()
	told := make(chan struct{})
	go func() { // a terminal may block
		defer close(told)
		fmt.Fprintf(stdout, "listening on %s\nto join: --join %s\n%s", address, gossip, &greeting)
	}()
	select {
	case <-told:
	case <-ctx.Done():
	}
	select {
	case <-ctx.Done():
	case <-node.Done():
	}
	web.ready.Store(false)
	log.Info("ending", "running", serve.Stats.Running.Load())
	return errors.Join(node.Err(), node.Leave())
}

// listenAt listens at the node's address, and returns what makes the engine a node.
func (o *serveOptions) listenAt(serve remote.ServeOptions) (c remote.ClusterOptions, err error) {
	c = o.cluster
	c.Serve = serve
	if o.node.GossipKeyFile != "" {
		if c.GossipKey, err = remote.ReadGossipKey(o.node.GossipKeyFile); err != nil {
			return c, err
		}
	}
	if c.Listener, err = net.Listen("tcp", o.listen); err != nil {
		return c, fmt.Errorf("--listen: %w", err)
	}
	c.Gossip = o.bind
	c.Advertise = o.node.Advertised(c.Listener.Addr().String())
	c.GossipAdvertise = o.node.Advertised(o.bind)
	return c, nil
}

// serveOptions returns the options for serving clients. It reads the files given with flags.
func (o *serveOptions) serveOptions(log *slog.Logger) (remote.ServeOptions, error) {
	s := remote.ServeOptions{Insecure: o.node.Insecure, TokenFile: o.node.TokenFile, Files: o.files,
		Grace: serveGrace, Logger: log, Stats: &remote.ServeStats{}}
	var err error
	if o.node.CertFile != "" {
		if s.TLS, err = remote.ServerTLS(o.node.CertFile, o.node.KeyFile, o.node.CAFile); err != nil {
			return s, err
		}
	}
	return s, nil
}

// newKeygenCommand returns the command that prints a new secret.
func newKeygenCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "keygen",
		Short:   "Print a new secret, for a file of tokens or keys",
		Example: "  (umask 077; eau2sh keygen > token)",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			key, text := make([]byte, 32), "/"
			for strings.ContainsAny(text, "+/") { // the secret must need no escaping in a URL
				rand.Read(key) // cannot fail
				text = base64.StdEncoding.EncodeToString(key)
			}
			_, err := fmt.Fprintln(c.OutOrStdout(), text)
			return err
		},
	}
}
