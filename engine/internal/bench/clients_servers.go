package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"github.com/jackc/pgx/v5/pgconn"
)

// A sharedServer is a system that many clients use at once.
type sharedServer interface {
	connect(context.Context) (client, error)
	Close() error
}

// A client is a connection to a sharedServer.
type client interface {
	// count runs a statement, and returns the number of its rows.
	count(ctx context.Context, text string) (int, error)
	Close() error
}

// A serverSetup says which sharedServer a line of a table has.
type serverSetup struct {
	source  source
	memory  int64 // 0 is the default
	nodes   int   // 0 is DuckDB
	appends bool  // the server gets a copy of the tables
}

func (s serverSetup) String() string {
	switch s.nodes {
	case 0:
		return "DuckDB"
	case 1:
		return "eau2"
	}
	return fmt.Sprintf("eau2, %d nodes", s.nodes)
}

// startServer starts a server. scratch is an empty folder for its copy of the tables.
func (s *session) startServer(ctx context.Context, how serverSetup, scratch string) (sharedServer, error) {
	if how.nodes == 0 {
		return s.startSharedDuck(ctx, how, scratch)
	}
	setup := nodeSetup{allThreads: true, memory: how.memory}
	dir, err := s.loadNodes(ctx, how.source, how.nodes, setup)
	if err == nil && how.appends {
		err, dir = os.CopyFS(scratch, os.DirFS(dir)), scratch
	}
	if err != nil {
		return nil, err
	}
	server := new(sharedNodes)
	first, err := startPG(ctx, func(port string) (err error) {
		setup.postgres = port
		server.nodes, err = s.startNodes(ctx, dir, how.nodes, setup)
		return err
	})
	if err != nil {
		return nil, errors.Join(err, server.Close())
	}
	server.url = first.url
	return server, first.Close(ctx)
}

// sharedNodes have clients of PostgreSQL's protocol at their first node.
type sharedNodes struct {
	*nodes
	url string
}

func (n *sharedNodes) connect(ctx context.Context) (client, error) {
	conn, err := pgconn.Connect(ctx, n.url)
	return pgClient{conn}, err
}

type pgClient struct{ conn *pgconn.PgConn }

func (c pgClient) count(ctx context.Context, text string) (n int, err error) {
	rows := c.conn.ExecParams(ctx, text, nil, nil, nil, nil)
	for rows.NextRow() {
		n++
	}
	_, err = rows.Close()
	return n, err
}

func (c pgClient) Close() error { return c.conn.Close(context.Background()) }

// sharedDuck is a DuckDB in this process, with a connection for each client.
type sharedDuck struct{ *sql.DB }

func (s *session) startSharedDuck(ctx context.Context, how serverSetup, scratch string) (sharedServer, error) {
	tables, err := how.source.tables(ctx, s.options)
	if err != nil {
		return nil, err
	}
	w := s.worker(duckFile, how.source)
	if err := s.fill(ctx, w, how.source, tables); err != nil {
		return nil, err
	}
	settings := fmt.Sprintf("?threads=%d&temp_directory=%s", runtime.GOMAXPROCS(0), filepath.Join(scratch, "temp"))
	if how.memory > 0 {
		settings += fmt.Sprintf("&memory_limit=%dB", how.memory)
	}
	path := w.Path
	if how.appends {
		path = filepath.Join(scratch, "copy.duckdb")
		err = copyFile(path, w.Path)
	} else {
		settings += "&access_mode=read_only"
	}
	if err != nil {
		return nil, err
	}
	db, err := sql.Open("duckdb", path+settings)
	return sharedDuck{db}, err
}

func (d sharedDuck) connect(ctx context.Context) (client, error) {
	conn, err := d.Conn(ctx)
	return duckClient{conn}, err
}

type duckClient struct{ *sql.Conn }

func (c duckClient) count(ctx context.Context, text string) (n int, err error) {
	rows, err := c.QueryContext(ctx, text)
	if err != nil {
		return 0, err
	}
	for rows.Next() {
		n++
	}
	return n, errors.Join(rows.Err(), rows.Close())
}

func copyFile(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
