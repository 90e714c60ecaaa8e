package driver

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
)

func init() { sql.Register("eau2", eau2{}) }

// eau2 is the driver.
type eau2 struct{}

// Open returns a connection with an engine of its own, or to a node. Package sql calls
// OpenConnector instead.
func (d eau2) Open(name string) (driver.Conn, error) {
	c, err := d.OpenConnector(name)
	if err != nil {
		return nil, err
	}
	made, err := c.Connect(context.Background())
	if err != nil {
		return nil, err
	}
	if own := made.(*conn); own.own == nil {
		own.own = c.(*connector)
	}
	return made, nil
}

// OpenConnector opens the engine of a data source. It does not connect to nodes yet.
func (eau2) OpenConnector(name string) (driver.Connector, error) {
	s, err := parseSource(name)
	if err == nil && s.nodes != "" && statement.Remote.Connect == nil {
		err = errors.New(`a program that connects to nodes must import _ "github.com/eau2db/eau2/engine/remote"`)
	}
	if err != nil && mayHavePassword(name) {
		return nil, fmt.Errorf("data source: %w", err)
	} else if err != nil {
		return nil, fmt.Errorf("data source %q: %w", name, err)
	}
	if s.nodes != "" {
		return &connector{source: s}, nil
	}
	e, err := engine.Open(context.Background(), s.engine)
	if err != nil {
		return nil, err
	}
	return &connector{db: e, source: s, own: e}, nil
}

// OpenConnector returns a connector for sql.OpenDB whose connections all use db, an *engine.Engine
// or a *remote.Client. Closing the sql.DB leaves db open.
//
// options may be "", or as in a data source name: "sessions=true&typed=true". It takes sessions,
// multi-statements, times, typed and pq. With sessions=true it also takes the settings dialect,
// constraints=true and strict=true.
func OpenConnector(db engine.DB, options string) (driver.Connector, error) {
	if db == nil {
		return nil, errors.New("connect to an engine: OpenConnector was given none")
	}
	c := &connector{db: db}
	err := c.source.parse(options, nil)
	if set := c.source.assignments(); err == nil && set != nil && !c.source.sessions {
		err = fmt.Errorf("%s needs sessions=true, or it would hold for all users of the engine", set[0])
	}
	if err != nil {
		return nil, fmt.Errorf("options %q: %w", options, err)
	}
	return c, nil
}

// NewConnector is OpenConnector without options.
//
// Deprecated: Use [OpenConnector].
func NewConnector(db engine.DB) driver.Connector { return &connector{db: db} }

// NewTimesConnector is OpenConnector with the option times=true.
//
// Deprecated: Use [OpenConnector].
func NewTimesConnector(db engine.DB) driver.Connector {
	return &connector{db: db, source: source{times: true}}
}

// NewTypedConnector is OpenConnector with the option typed=true.
//
// Deprecated: Use [OpenConnector].
func NewTypedConnector(db engine.DB) driver.Connector {
	return &connector{db: db, source: source{typed: true}}
}

// connector makes the connections of one sql.DB.
type connector struct {
	db     engine.DB    // shared by all connections; nil if source has nodes: each is then its own client
	source source       // may be zero
	own    io.Closer    // closes with the connector; may be nil
	losses atomic.Int64 // how often a node did not answer any more

	abandoned atomic.Bool // see IsValid
}

// Connect returns a new connection.
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	made := &conn{from: c, losses: c.losses.Load()}
	var err error
	if made.db, made.own, err = c.open(ctx); err != nil {
		return nil, err
	}
	if c.own != nil { // the engine was opened with the settings
		return made, nil
	}
	for _, assignment := range c.source.assignments() {
		if _, err := made.db.Exec(statement.Trusted(ctx), "SET "+assignment); err != nil {
			return nil, errors.Join(err, made.Close())
		}
	}
	return made, nil
}

// open returns what runs the statements of a connection. own is nil, or must be closed with it.
func (c *connector) open(ctx context.Context) (_ *engine.Conn, own io.Closer, err error) {
	db := c.db
	if c.source.nodes != "" {
		client, err := statement.Remote.Connect(ctx, c.source.nodes, c.source.login)
		if err != nil {
			return nil, nil, err
		}
		db = client.(engine.DB)
		own = db
	}
	if db == nil {
		return nil, nil, errors.New("connect to an engine: NewConnector was given none")
	}
	if !c.source.sessions {
		return engine.NewConn(db), own, nil
	}
	defer closeOwn(own) // the session has a client of its own
	session, err := engine.NewSession(ctx, db)
	return session, nil, err
}

// Driver returns the driver.
func (c *connector) Driver() driver.Driver { return eau2{} }

// Close closes the engine, if sql.Open has opened it. DB.Close calls it.
func (c *connector) Close() error { return closeOwn(c.own) }

func closeOwn(own io.Closer) error {
	if own == nil {
		return nil
	}
	return own.Close()
}
