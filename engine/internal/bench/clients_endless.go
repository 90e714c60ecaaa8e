package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	// endlessJoin holds a table of some rows, and probes it for ever.
	endlessJoin = "SELECT COUNT(*) FROM generate_series(1, 100000000000) p(i) " +
		"JOIN (SELECT k, MD5(k::text) AS page FROM generate_series(1, %d) g(k)) b ON k = i %% %[1]d " +
		"WHERE page > i::text"
	joinRowBytes = 62

	endlessClients = 32
	allowedRatio   = 2
	hopelessRatio  = 10 // the clients beside the large query are stopped at it
)

// besideEndless measures all queries beside an endless small query, and beside one that holds a
// third of the budget.
func (o options) besideEndless(ctx context.Context, server sharedServer, w workload) ([]string, error) {
	texts := w.texts(w.queries)
	if _, err := runShared(ctx, server, 1, texts, nil); err != nil { // to warm up
		return nil, err
	}
	all, scale := shuffledPasses(texts, endlessClients)
	small, _, err := runBesideEndless(ctx, server, all, 0, time.Hour)
	if err != nil {
		return nil, err
	}
	large, held, err := runBesideEndless(ctx, server, all, w.memory/3, hopelessRatio*small)
	ratio := large.Seconds() / small.Seconds()
	if ratio > allowedRatio {
		err = errors.Join(fmt.Errorf("the clients take %.2f times as long beside the large query", ratio), err)
	}
	format := "%.2f"
	if ratio >= hopelessRatio {
		format = "> %.2f"
	}
	return []string{
		fmt.Sprintf("%.2f", small.Seconds()*scale), fmt.Sprintf(format, large.Seconds()*scale),
		fmt.Sprintf(format, ratio), fmt.Sprint(held / 1e6),
	}, err
}

// runBesideEndless starts an endless query of about some bytes, and then lets the clients run texts
// for at most a limit. It returns their time, and the bytes that the query held before they began.
func runBesideEndless(
	ctx context.Context, server sharedServer, texts []string, bytes int64, limit time.Duration,
) (took time.Duration, held int64, err error) {
	c, err := server.connect(ctx)
	if err != nil {
		return 0, 0, err
	}
	defer c.Close()
	ctx, stop := context.WithCancelCause(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, err := c.count(context.WithoutCancel(ctx), fmt.Sprintf(endlessJoin, max(1000, bytes/joinRowBytes)))
		stop(fmt.Errorf("the endless query has ended: %w", err))
	}()
	defer func() {
		err = errors.Join(err, c.(pgClient).conn.CancelRequest(context.Background()))
		<-ended
	}()
	if held, err = awaitEndless(ctx, server, bytes/4*3); err != nil {
		return 0, 0, errors.Join(err, context.Cause(ctx))
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	start := time.Now()
	_, err = runShared(limited, server, endlessClients, texts, nil)
	return time.Since(start), held, errors.Join(err, context.Cause(ctx))
}

// awaitEndless waits until the endless query holds at least some bytes and has stopped growing.
func awaitEndless(ctx context.Context, server sharedServer, least int64) (held int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c, err := server.connect(ctx)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	const memoryColumn, statementColumn = 4, 5
	for last := int64(-1); held != last || held < max(least, 1); {
		time.Sleep(time.Second / 2)
		queries := c.(pgClient).conn.ExecParams(ctx, "SHOW QUERIES", nil, nil, nil, nil).Read()
		if queries.Err != nil {
			return 0, fmt.Errorf("wait for the endless query to hold %d bytes, not %d: %w", least, held, queries.Err)
		}
		last = held
		for _, row := range queries.Rows {
			if strings.Contains(string(row[statementColumn]), "generate_series(") {
				held, _ = strconv.ParseInt(string(row[memoryColumn]), 10, 64) // 0 keeps waiting
			}
		}
	}
	return held, nil
}
