package driver

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"strconv"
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
	if err != nil {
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

// NewConnector returns a connector for sql.OpenDB whose connections all use db, an *engine.Engine
// or a *remote.Client. Closing the sql.DB leaves db open.
func NewConnector(db engine.DB) driver.Connector { return &connector{db: db} }

// NewTimesConnector is NewConnector with the option times=true.
func NewTimesConnector(db engine.DB) driver.Connector {
	return &connector{db: db, source: source{times: true}}
}

// NewTypedConnector is NewConnector with the option typed=true.
func NewTypedConnector(db engine.DB) driver.Connector {
	return &connector{db: db, source: source{typed: true}}
}

// connector makes the connections of one sql.DB.
type connector struct {
	db     engine.DB    // of all connections; nil if source has nodes: each connection is a client then
	source source       // may be zero
	own    io.Closer    // closes with the connector; may be nil
	losses atomic.Int64 // how often a node did not answer any more

	abandoned atomic.Bool // see IsValid
}

// Connect returns a new connection.
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	losses := c.losses.Load()
	if c.source.nodes != "" {
		client, err := statement.Remote.Connect(ctx, c.source.nodes, c.source.tokenFile, c.source.caFile)
		if err != nil {
			return nil, err
		}
		db := client.(engine.DB)
		settings := []string{"dialect = " + cmp.Or(c.source.dialect, "standard"), "constraints = " + strconv.FormatBool(c.source.engine.Constraints)}
		if c.source.engine.Strict {
			settings = append(settings, "strict = true")
		}
		for _, set := range settings {
			if _, err := db.Exec(statement.Trusted(ctx), "SET "+set); err != nil {
				return nil, errors.Join(err, db.Close())
			}
		}
		return &conn{from: c, losses: losses, db: engine.NewConn(db), own: db}, nil
	}
	if c.db == nil {
		return nil, errors.New("connect to an engine: NewConnector was given none")
	}
	return &conn{from: c, losses: losses, db: engine.NewConn(c.db)}, nil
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
