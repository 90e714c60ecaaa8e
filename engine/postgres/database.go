package postgres

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func init() {
	foreign.Drivers["postgres"] = foreign.Driver{Options: []string{"schema"}, Open: open}
}

const (
	connectTime = 10 * time.Second // unless connect_timeout is given
	closeTime   = 2 * time.Second
	maxIdle     = 4 // connections between statements
)

// database is a pool of connections.
type database struct {
	name   string
	schema string // the only one that is listed, or ""
	config *pgconn.Config

	mu      sync.Mutex
	idle    []*pgconn.PgConn
	closing []*pgconn.PgConn // discarded connections that may still be cancelling their queries
}

func open(ctx context.Context, c foreign.Config) (foreign.Database, error) {
	config, err := parseLocation(c.Location)
	if err != nil {
		return nil, err
	}
	d := &database{name: c.Name, schema: c.Options["schema"], config: config}
	first, err := d.Begin(ctx)
	if err != nil {
		d.Close()
		return nil, err
	}
	first.Close()
	return d, nil
}

var errLocation = errors.New("the connection string is not valid, or names a file that cannot be read: " +
	"write 'host=… dbname=… user=…' or a URL, in whose password @ / ? # % are escaped as %40 %2F %3F %23 %25")

// strayAt matches a URL whose password has a delimiter, so that a part of it would be taken for the
// host or the database. Errors name those.
var strayAt = match.Regexp(`^\w+://[^/?#@]*([/#@][^?]*@|\?.*@.*/|\?[^=]*@)`)

// parseLocation never returns the error of pgconn, which may have the password.
func parseLocation(location string) (*pgconn.Config, error) {
	config, err := parseWithHost(location)
	if err != nil || strayAt().MatchString(location) {
		return nil, errLocation
	}
	shown := []string{config.Host, config.User, config.Database}
	for _, f := range config.Fallbacks {
		shown = append(shown, f.Host)
	}
	for name, value := range config.RuntimeParams {
		if strings.ContainsAny(name, " \t\n:@/") { // the rest of a password with blanks, or a URL
			return nil, errLocation
		}
		shown = append(shown, value)
	}
	if strings.Contains(strings.ToLower(strings.Join(shown, " ")), "password=") {
		return nil, errLocation
	}
	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, connectTime)
	config.RuntimeParams["client_encoding"] = "UTF8"
	if err := applyKeywords(config); err != nil {
		return nil, err
	}
	return config, nil
}

// acquire returns a connection that works, and whether it is to a pooler such as PgBouncer. A
// pooler makes up the process id that it gives at the login.
func (d *database) acquire(ctx context.Context) (_ *pgconn.PgConn, pooled bool, _ error) {
	for {
		d.mu.Lock()
		conn := pop(&d.idle)
		d.mu.Unlock()
		fresh := conn == nil
		if fresh {
			var err error
			if conn, err = pgconn.ConnectConfig(ctx, d.config); err != nil {
				return nil, false, describe(err)
			}
		}
		r := conn.ExecParams(ctx, "SELECT pg_catalog.pg_backend_pid()", nil, nil, nil, nil).Read()
		if r.Err == nil && len(r.Rows) == 1 && len(r.Rows[0]) == 1 {
			return conn, string(r.Rows[0][0]) != strconv.FormatUint(uint64(conn.PID()), 10), nil
		}
		d.discard(conn)
		if fresh || ctx.Err() != nil { // the server may have closed an idle one
			return nil, false, describe(cmp.Or(r.Err, errMalformed))
		}
	}
}

func pop(conns *[]*pgconn.PgConn) (last *pgconn.PgConn) {
	if n := len(*conns) - 1; n >= 0 {
		last, *conns = (*conns)[n], (*conns)[:n]
	}
	return last
}

// end ends the transaction of a connection, and keeps that for another if it can. An idle
// connection to a pooler may occupy one of the pool, so it is not kept.
func (d *database) end(conn *pgconn.PgConn, pooled bool) {
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	var err error
	if conn.TxStatus() != 'I' {
		err = conn.Exec(ctx, "ROLLBACK").Close()
	}
	d.mu.Lock()
	keeps := err == nil && !pooled && !conn.IsClosed() && len(d.idle) < maxIdle
	if keeps {
		d.idle = append(d.idle, conn)
	}
	d.mu.Unlock()
	if !keeps {
		d.discard(conn)
	}
}

func (d *database) discard(conn *pgconn.PgConn) {
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	_ = conn.Close(ctx)     // an error loses nothing: the connection only read
	_ = conn.Conn().Close() // else pgconn reads the rest of an abandoned COPY
	d.mu.Lock()
	defer d.mu.Unlock()
	closing := []*pgconn.PgConn{conn}
	for _, other := range d.closing {
		select {
		case <-other.CleanupDone():
		default:
			closing = append(closing, other)
		}
	}
	d.closing = closing
}

// Close waits for the cancellations, or the server would go on working after the program has ended.
func (d *database) Close() {
	for _, conn := range d.idle {
		d.discard(conn)
	}
	for _, conn := range d.closing {
		<-conn.CleanupDone()
	}
}

// describe returns an error of pgconn in one line. It does not wrap it, since a ConnectError has
// the password, and the server's code would tell our clients that their own connection has failed.
func describe(err error) error {
	if e := (*pgconn.PgError)(nil); errors.As(err, &e) {
		return sqlstate.Errorf(sqlstate.ForeignDataError, "PostgreSQL: %s (%s)", e.Message, e.Code)
	}
	if errors.Is(err, context.Canceled) {
		return context.Canceled
	}
	text := err.Error()
	return sqlstate.Errorf(sqlstate.ForeignDataError, "PostgreSQL: %s", strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:]))
}
