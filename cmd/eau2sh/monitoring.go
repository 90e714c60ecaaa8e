package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/net/netutil"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
)

// web is the HTTP server for monitoring a node.
type web struct {
	ready  atomic.Bool
	server *http.Server // nil without --http
	ended  chan struct{}

	lostLines *atomic.Int64 // lines that the query log could not write
}

// maxHTTPConns is the greatest number of connections at a time. Further ones wait, so that
// connections cannot exhaust the file descriptors.
const maxHTTPConns = 64

// startWeb starts the server of --http, if the flag is set.
func (o *serveOptions) startWeb(e *engine.Engine, node *remote.Member, stats *remote.ServeStats, log *slog.Logger) (*web, error) {
	w := &web{ended: make(chan struct{}), lostLines: &o.queryLog.lost}
	if o.http == "" {
		return w, nil
	}
	l, err := net.Listen("tcp", o.http)
	if err != nil {
		return nil, fmt.Errorf("--http: %w", err)
	}
	if a, ok := l.Addr().(*net.TCPAddr); ok && !a.IP.IsLoopback() && !o.node.Insecure {
		l.Close()
		return nil, fmt.Errorf("--http %v is not a loopback address: anybody could read it, so it needs --insecure",
			l.Addr())
	}
	handler := w.handler(e, node, stats, o.pprof)
	if a, ok := l.Addr().(*net.TCPAddr); ok && a.IP.IsLoopback() {
		handler = direct(handler)
	}
	w.server = &http.Server{
		Handler: handler, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelWarn),
	}
	log.Info("http", "address", l.Addr().String())
	go func() {
		defer close(w.ended)
		if err := w.server.Serve(netutil.LimitListener(l, maxHTTPConns)); !errors.Is(err, http.ErrServerClosed) {
			log.Error("http ended", "error", err)
		}
	}()
	return w, nil
}

// close ends the server.
func (w *web) close() {
	if w.server != nil {
		w.server.Close()
		<-w.ended
	}
}

// direct refuses requests for a host with a name other than localhost. This prevents DNS
// rebinding, in which a web page resolves its own name to the loopback address, and reads our
// pages in the browser of somebody on this machine.
func direct(h http.Handler) http.Handler {
	return http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		host := r.Host
		if name, _, err := net.SplitHostPort(host); err == nil {
			host = name
		}
		if host != "" && host != "localhost" && net.ParseIP(strings.Trim(host, "[]")) == nil {
			http.Error(out, "ask for localhost or an IP address", http.StatusMisdirectedRequest)
			return
		}
		h.ServeHTTP(out, r)
	})
}

func (w *web) handler(e *engine.Engine, node *remote.Member, stats *remote.ServeStats, profiles bool) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/healthz", func(out http.ResponseWriter, _ *http.Request) { fmt.Fprintln(out, "ok") })
	mux.HandleFunc("/readyz", func(out http.ResponseWriter, _ *http.Request) { answer(out, "ready", w.readiness(node)) })
	mux.HandleFunc("/replicatedz", func(out http.ResponseWriter, r *http.Request) {
		err := w.readiness(node)
		if err == nil {
			err = missing(r.Context(), node)
		}
		answer(out, "replicated", err)
	})
	mux.Handle("/metrics", promhttp.HandlerFor(w.metrics(e, node, stats), promhttp.HandlerOpts{}))
	if profiles {
		mux.HandleFunc("/debug/pprof/", pprof.Index)
		mux.HandleFunc("/debug/pprof/cmdline", commandLine(os.Args))
		mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
		mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
		mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	}
	return mux
}

// answer writes a state, or why the node is not in that state.
func answer(out http.ResponseWriter, state string, err error) {
	if err != nil {
		http.Error(out, "not "+state+": "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(out, state)
}

// readiness returns an error if the node does not accept clients, or they should ask another.
func (w *web) readiness(node *remote.Member) error {
	if !w.ready.Load() {
		return errors.New("the node is starting or ending")
	}
	return node.CheckReady()
}

// readyTime is how long it may take to find out which chunks are missing.
const readyTime = 5 * time.Second

// missing returns an error if chunks are missing that the node should have replicas of, or if it
// has made tables with fewer replicas than they should have.
func missing(ctx context.Context, node *remote.Member) error {
	ctx, cancel := context.WithTimeout(ctx, readyTime)
	defer cancel()
	lacks, err := node.MissingChunks(ctx)
	if err != nil {
		return err
	}
	if lacks > 0 {
		r := node.Repair()
		return fmt.Errorf("chunks are missing here: %d that this node should have copies of; repair has copied %d of %d", lacks, r.Copied, r.ToCopy)
	}
	if tables, err := node.ShortTables(ctx); tables > 0 {
		return fmt.Errorf("copies are missing on other nodes, of new rows in %d loads or inserts at this node: %w", tables, cmp.Or(err, errNotYet))
	}
	return nil
}

var errNotYet = errors.New("repair will make them")

// metrics returns the metrics that /metrics shows.
func (w *web) metrics(e *engine.Engine, node *remote.Member, stats *remote.ServeStats) *prometheus.Registry {
	r := prometheus.NewRegistry()
	total := func(name, help string, f func() int64) {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: "eau2", Name: name, Help: help}, func() float64 { return float64(f()) }))
	}
	counter := func(name, help string, n *atomic.Int64) { total(name, help, n.Load) }
	gauge := func(name, help string, f func() int64) {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "eau2", Name: name, Help: help}, func() float64 { return float64(f()) }))
	}
	counter("statements_total", "Statements begun.", &stats.Statements)
	counter("statements_failed_total", "Statements that ended with an error, or were cancelled.", &stats.Failed)
	counter("rows_sent_total", "Rows sent to clients.", &stats.Rows)
	counter("row_bytes_sent_total", "Bytes of the rows sent to clients.", &stats.RowBytes)
	counter("load_bytes_received_total", "Bytes of files received from clients.", &stats.LoadBytes)
	counter("query_log_lost_total", "Lines that could not be written to the query log.", w.lostLines)
	counter("logins_failed_total", "Logins with a token or a password that were refused.", &stats.FailedLogins)
	counter("backups_total", "Backups that clients of this node have completed.", &stats.Backups)
	counter("backups_failed_total", "Backups by clients of this node that failed or were cancelled.", &stats.FailedBackups)
	gauge("backup_last_success_timestamp_seconds", "Unix time of the last complete backup; 0 before the first.", stats.LastBackup.Load)
	total("retention_rows_deleted_total", "Rows that retention has deleted.", func() int64 { n, _, _ := e.Expired(); return n })
	total("retention_versions_expired_total", "Versions of tables that have expired.", func() int64 { _, n, _ := e.Expired(); return n })
	total("retention_failures_total", "Failed attempts to delete old rows or versions.", func() int64 { _, _, n := e.Expired(); return n })
	gauge("statements_running", "Statements that run now.", stats.Running.Load)
	gauge("clients_running", "Clients with running statements.", stats.Clients.Load)
	gauge("memory_used_bytes", "Memory that statements and tables in memory use now.", func() int64 { used, _ := e.MemoryUsed(); return used })
	gauge("memory_limit_bytes", "Memory that they may use.", func() int64 { _, limit := e.MemoryUsed(); return limit })
	gauge("tables", "Tables.", func() int64 {
		tables, err := e.Tables(task.SkipAttached(context.Background()))
		if err != nil {
			return -1
		}
		return int64(len(tables))
	})
	gauge("nodes_lost", "Nodes of the cluster that have died and have not come back.", func() int64 { return int64(node.LostNodes()) })
	gauge("chunks_under_replicated", "Chunks that this node should have a copy of but lacks; -1 if not known.", func() int64 {
		ctx, cancel := context.WithTimeout(context.Background(), readyTime)
		defer cancel()
		lacks, err := node.MissingChunks(ctx)
		if err != nil {
			return -1
		}
		return int64(lacks)
	})
	total("shortages_total", "Loads and other statements at this node that stored fewer copies than the live nodes could keep.", node.Shortages)
	gauge("tables_short_of_copies", "Tables and segments made by such statements that still have too few copies.", func() int64 {
		ctx, cancel := context.WithTimeout(context.Background(), readyTime)
		defer cancel()
		tables, _ := node.ShortTables(ctx) // a table that cannot be checked counts as short
		return int64(tables)
	})
	gauge("repair_chunks_to_copy", "Chunks that the current repair still has to copy.", func() int64 {
		p := node.Repair()
		return int64(p.ToCopy - p.Copied)
	})
	total("repair_chunks_copied_total", "Chunks that repair has copied to this node.", func() int64 { return node.Repair().AllCopied })
	total("repair_bytes_copied_total", "Bytes of the chunks that repair has copied to this node.", func() int64 { return node.Repair().AllBytes })
	total("repair_tables_renewed_total", "Tables whose files on this node were damaged, and that it has copied again.",
		func() int64 { return node.Repair().Renewed })
	total("repair_chunks_removed_total", "Surplus chunks that repair has removed from this node.", func() int64 { return node.Repair().Removed })
	r.MustRegister(vitalsCollector(node.Vitals), waitsCollector(e.Waits))
	r.MustRegister(logCollector(node.LogStatus), collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return r
}

// commandLine is pprof.Cmdline without the secrets of URLs, which --files may have.
func commandLine(args []string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		io.WriteString(w, objstore.Redact(strings.Join(args, "\x00")))
	}
}
