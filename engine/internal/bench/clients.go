package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const clientsName = "clients"

// A workload is what the clients of a line ask.
type workload struct {
	name, title string
	serverSetup
	queries []query
	long    []query // those that run beside the short ones
	short   string  // has a %d, for a number below shortKeys
	table   string  // gets the appends

	onlyEau2 bool
}

const (
	shortKeys    = 5000
	appendedRows = 100
	appendPause  = 50 * time.Millisecond
	shortPause   = 10 * time.Millisecond
)

func named(all []query, names ...string) []query {
	return slices.DeleteFunc(slices.Clone(all), func(q query) bool { return !slices.Contains(names, q.Name) })
}

// workloads returns the lines of the tables, for one node.
func (o options) workloads() (totals, latencies []workload) {
	tpch := workload{
		name: "tpch", title: "TPC-H", table: "lineitem", queries: o.tpchQueries(o.scale),
		short:       "SELECT COUNT(*), SUM(o_totalprice) FROM orders WHERE o_custkey %% 5000 = %d",
		serverSetup: serverSetup{source: o.tpch(), nodes: 1},
	}
	tpch.long = named(tpch.queries, "tpch9", "tpch13", "tpch18", "tpch21")
	views := workload{
		name: "pageviews", title: "Page views", table: "pageviews", queries: queriesIn("pageviews", o.rows*3/10),
		short:       "SELECT COUNT(*), AVG(screen_width) FROM pageviews WHERE region_id = %d",
		serverSetup: serverSetup{source: o.pageViews(), nodes: 1},
	}
	views.long = slices.DeleteFunc(slices.Clone(views.queries), func(q query) bool {
		return !strings.Contains(q.SQL, "GROUP BY user_id") && !strings.Contains(q.SQL, "GROUP BY view_id")
	})
	large := tpch
	large.name, large.title = "tpch_large", "TPC-H × 10"
	large.source, large.queries = inParquet("dbgen", 10*o.scale, tpchTables), o.tpchQueries(10*o.scale)
	totals = []workload{
		tpch.within(200e6), tpch.within(200e6).withAppends(), large.within(1e9), large.within(2e9),
		views.within(600e6), views.within(600e6).withAppends(),
	}
	cluster := tpch
	cluster.name, cluster.nodes = "tpch_nodes", 3
	return totals, []workload{tpch, tpch.withAppends(), cluster, views, views.withAppends()}
}

func (w workload) within(memory int64) workload {
	w.memory = memory
	w.name, w.title = fmt.Sprintf("%s_%dMB", w.name, memory/1e6), fmt.Sprintf("%s, %d MB", w.title, memory/1e6)
	return w
}

func (w workload) withAppends() workload {
	w.name, w.title, w.appends = w.name+"_appends", w.title+", appends", true
	return w
}

// clients measures many clients at once.
func (s *session) clients(ctx context.Context, out io.Writer) error {
	if !exists(s.eau2sh) {
		return nil
	}
	totals, latencies := s.workloads()
	endless := slices.DeleteFunc(slices.Clone(totals), func(w workload) bool { return w.appends })
	for i := range endless {
		endless[i].onlyEau2 = true
	}
	return errors.Join(
		s.clientTable(ctx, out, "total", "Seconds for all queries, twice, shared among clients", totals, s.totals,
			"1 client", "8 clients", "32 clients", "200 clients"),
		s.clientTable(ctx, out, "short", "Median and 95th percentile of a short query, in ms", latencies, s.latencies,
			"without others", "beside 1 long", "beside 8 long"),
		s.clientTable(ctx, out, "endless", "Seconds for 32 clients beside an endless query", endless, s.besideEndless,
			"a small one", "a large one", "ratio", "its MB"),
	)
}

// A measurement returns the cells of a line. It may return them with an error.
type measurement func(context.Context, sharedServer, workload) ([]string, error)

func (s *session) clientTable(
	ctx context.Context, out io.Writer, mode, title string, all []workload, measure measurement, head ...string,
) (failed error) {
	var t *table
	for _, w := range all {
		if !s.only.MatchString(clientsName + "/" + mode + "/" + w.name) {
			continue
		}
		if t == nil {
			fmt.Fprintf(out, "\n## %s (%s/%s)\n\n", title, clientsName, mode)
			t = newTable(out, 38, append([]string{""}, head...)...)
		}
		for _, side := range s.sides(stored) {
			if side.Duck && (w.nodes > 1 || w.onlyEau2) {
				continue
			} else if side.Duck {
				w.nodes = 0
			}
			cells, err := s.clientLine(ctx, w, measure)
			if cells != nil {
				t.row(append([]string{w.title + ": " + w.String()}, cells...)...)
			}
			if err != nil && (cells == nil || !side.Duck) { // the cells show DuckDB's failed queries
				failed = errors.Join(failed, fmt.Errorf("%s/%s/%s: %s: %w", clientsName, mode, w.name, w, err))
			}
		}
	}
	return failed
}

// clientLine starts a server and its appends, and measures.
func (s *session) clientLine(ctx context.Context, w workload, measure measurement) (_ []string, err error) {
	scratch, err := os.MkdirTemp(s.data, "clients")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	server, err := s.startServer(ctx, w.serverSetup, scratch)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	if w.appends {
		create := fmt.Sprintf("CREATE TABLE arrivals AS FROM %s LIMIT %d", w.table, appendedRows)
		if _, err := runShared(ctx, server, 1, []string{create}, nil); err != nil {
			return nil, err
		}
		stop := keepRunning(ctx, server, 1, []string{"INSERT INTO " + w.table + " FROM arrivals"}, appendPause)
		defer func() { err = errors.Join(err, stop()) }()
	}
	return measure(ctx, server, w)
}

func (w workload) texts(queries []query) (texts []string) {
	for _, q := range queries {
		texts = append(texts, q.on(side{Duck: w.nodes == 0}))
	}
	return texts
}

// totals measures how long all queries take. With more clients than queries, these are repeated,
// and the time is that of two passes.
func (o options) totals(ctx context.Context, server sharedServer, w workload) (cells []string, first error) {
	texts, rows := w.texts(w.queries), new(sync.Map)
	if w.appends {
		rows = nil
	}
	_, first = runShared(ctx, server, 1, texts, rows) // to warm up
	for _, clients := range []int{1, 8, 32, 200} {
		all, scale := shuffledPasses(texts, clients)
		start := time.Now()
		failures, err := runShared(ctx, server, clients, all, rows)
		cell := fmt.Sprintf("%.2f", time.Since(start).Seconds()*scale)
		if failures > 0 {
			cell = fmt.Sprintf("%d fail", failures)
		}
		if first == nil {
			first = err
		}
		cells = append(cells, cell)
	}
	return cells, first
}

// shuffledPasses returns at least two passes over texts, with one text for each client, and the
// factor that scales their time to two passes.
func shuffledPasses(texts []string, clients int) (all []string, scale float64) {
	passes := max(2, (clients+len(texts)-1)/len(texts))
	all = slices.Repeat(texts, passes)
	rand.New(new(random(1))).Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all, 2 / float64(passes)
}

// runShared lets clients take one statement after the other, and returns the number of failures
// with the first. rows, unless it is nil, has the number of rows that each text must return, once
// known.
func runShared(ctx context.Context, server sharedServer, clients int, texts []string, rows *sync.Map) (int, error) {
	var next atomic.Int64
	errs := make([]error, len(texts)+clients)
	var running sync.WaitGroup
	for number := range clients {
		running.Go(func() {
			c, err := server.connect(ctx)
			if err != nil {
				errs[len(texts)+number] = err
				return
			}
			defer c.Close()
			for i := int(next.Add(1) - 1); i < len(texts); i = int(next.Add(1) - 1) {
				errs[i] = runChecked(ctx, c, texts[i], rows)
			}
		})
	}
	running.Wait()
	if errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil }); len(errs) > 0 {
		return len(errs), errs[0]
	}
	return 0, nil
}

func runChecked(ctx context.Context, c client, text string, rows *sync.Map) error {
	n, err := c.count(ctx, text)
	if err == nil && rows != nil {
		if want, _ := rows.LoadOrStore(text, n); want != n {
			err = fmt.Errorf("%d rows instead of %d", n, want)
		}
	}
	if err != nil {
		return fmt.Errorf("%.60s: %w", text, err)
	}
	return nil
}

// keepRunning lets clients run statements in turn, with pauses, until stop is called.
func keepRunning(
	ctx context.Context, server sharedServer, clients int, texts []string, pause time.Duration,
) (stop func() error) {
	var stopped atomic.Bool
	errs := make([]error, clients)
	var running sync.WaitGroup
	for number := range clients {
		running.Go(func() {
			c, err := server.connect(ctx)
			if err == nil {
				defer c.Close()
			}
			for i := number; err == nil && !stopped.Load(); i++ {
				err = runChecked(ctx, c, texts[i%len(texts)], nil)
				time.Sleep(pause)
			}
			errs[number] = err
		})
	}
	return func() error {
		stopped.Store(true)
		running.Wait()
		return errors.Join(errs...)
	}
}

// latencies measures a short query beside long ones.
func (o options) latencies(ctx context.Context, server sharedServer, w workload) (cells []string, err error) {
	long := w.texts(w.long)
	if _, err := runShared(ctx, server, 1, append(long, fmt.Sprintf(w.short, 0)), nil); err != nil {
		return nil, err
	}
	c, err := server.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	for _, others := range []int{0, 1, 8} {
		stop, keys := keepRunning(ctx, server, others, long, 0), random(1)
		var times []time.Duration
		for began := time.Now(); err == nil && (len(times) < 20 || time.Since(began) < 8*o.patience); {
			time.Sleep(shortPause)
			start := time.Now()
			_, err = c.count(ctx, fmt.Sprintf(w.short, keys.below(shortKeys)))
			times = append(times, time.Since(start))
		}
		if err := errors.Join(err, stop()); err != nil {
			return nil, err
		}
		slices.Sort(times)
		cells = append(cells, milliseconds(times[len(times)/2])+"; "+milliseconds(times[len(times)*95/100]))
	}
	return cells, nil
}
