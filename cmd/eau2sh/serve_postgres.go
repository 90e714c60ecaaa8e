package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"syscall"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/system/errno"
	"github.com/eau2db/eau2/internal/system/task"
)

const defaultPostgres = "127.0.0.1:5432"

var looksLikeAddress = match.Regexp(`^([^/]*:)?\d+$`)

// postgresListener accepts connections at several addresses, from the call of start on. So no
// client comes before the tables of the files.
type postgresListener struct {
	net.Listener
	all      []net.Listener
	accepted chan func() (net.Conn, error)
	closed   context.Context
	close    context.CancelFunc
	running  sync.WaitGroup
}

// listenPostgres listens at HOST:PORT or PORT. 127.0.0.1 includes ::1 if the machine has it,
// because some clients try only that for localhost.
func listenPostgres(addr string) (*postgresListener, error) {
	if _, err := strconv.Atoi(addr); err == nil {
		addr = "127.0.0.1:" + addr
	}
	first, err := net.Listen("tcp", addr)
	l := &postgresListener{Listener: first, all: []net.Listener{first}, accepted: make(chan func() (net.Conn, error))}
	if err == nil && first.Addr().(*net.TCPAddr).IP.Equal(net.IPv4(127, 0, 0, 1)) {
		second, failed := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv6loopback, Port: first.Addr().(*net.TCPAddr).Port})
		if failed == nil {
			l.all = append(l.all, second)
		} else if errno.Is(failed, syscall.EADDRINUSE) {
			err = errors.Join(failed, first.Close())
		}
	}
	if errno.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("--postgres: %w\nPostgreSQL or another node may have this port: take another, as with --postgres=5433", err)
	} else if err != nil {
		return nil, fmt.Errorf("--postgres: %w", err)
	}
	l.closed, l.close = context.WithCancel(context.Background())
	return l, nil
}

func (l *postgresListener) start() {
	for _, one := range l.all {
		l.running.Go(func() {
			for l.closed.Err() == nil {
				c, err := one.Accept()
				select {
				case l.accepted <- func() (net.Conn, error) { return c, err }:
				case <-l.closed.Done(): // the process ends
				}
			}
		})
	}
}

func (l *postgresListener) Accept() (net.Conn, error) {
	select {
	case next := <-l.accepted:
		return next()
	case <-l.closed.Done():
		return nil, net.ErrClosed
	}
}

func (l *postgresListener) Close() error {
	l.close()
	for _, one := range l.all {
		one.Close()
	}
	l.running.Wait()
	return nil
}

// serveFiles loads the files as tables, lets clients in, and tells how to connect. A table that
// exists stays as it is, so that the same command can restart a node, and start the others.
func (l *postgresListener) serveFiles(ctx context.Context, e *engine.Engine, files []string, out io.Writer) error {
	for _, f := range loadFiles(files, nil) {
		rows, err := e.Query(task.Starting(ctx), f.statement())
		inStatement := (*engine.Error)(nil)
		if errors.Is(err, engine.ErrTableExists) {
			fmt.Fprintf(out, "table %s exists, so %s is not loaded: to load it, DROP TABLE %[1]s and start again\n", f.table, objstore.Parse(f.path))
			continue
		} else if errors.As(err, &inStatement) { // the user has not written this statement
			return errors.New(inStatement.Msg)
		} else if err != nil {
			return err
		}
		rows.Close()
		fmt.Fprintln(out, rows.Message())
		for _, w := range rows.Warnings() {
			fmt.Fprintln(out, "warning:", w)
		}
	}
	l.start()
	addr := l.Addr().(*net.TCPAddr)
	host := addr.IP.String()
	if host == "127.0.0.1" || addr.IP.IsUnspecified() {
		host = "localhost"
	}
	fmt.Fprintf(out, "PostgreSQL's protocol on %v: psql -h %s -p %d\n", addr, host, addr.Port)
	return nil
}
