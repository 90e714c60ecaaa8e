package statement

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/times"
)

// Old rows are deleted retentionDelay after the engine has first seen a table with retention, and
// then every retentionPeriod.
const (
	retentionDelay  = 10 * time.Second
	retentionPeriod = time.Minute
)

// checkRetention returns an error if the options of retention are incomplete or wrong.
func (d *definition) checkRetention() error {
	if d.Retain == "" && d.RetainBy == "" {
		return nil
	}
	col, _ := d.column(syntax.Ref{Name: d.RetainBy})
	age, ok := times.ParseInterval(d.Retain)
	switch {
	case d.Retain == "" || col < 0:
		return errors.New("retention needs both options, as in (retain = '30 days', retain_by = ts)")
	case !ok || !strings.ContainsFunc(d.Retain, unicode.IsLetter) || age == times.Interval{} || age.Months < 0 || age.Days < 0 || age.Micros < 0:
		return fmt.Errorf("retain is a positive interval such as '30 days', not %s", syntax.QuoteString(d.Retain))
	case !d.typeOf(col).Of.IsTime():
		return fmt.Errorf("retain_by needs a DATE or a TIMESTAMP, and %s is %s", d.RetainBy, d.typeOf(col).Seen().Brief())
	}
	return nil
}

// retaining returns the names of the tables with retention.
func (c *Core) retaining() (tables []string) {
	for name, s := range c.Node.Logged() {
		if s.Retain != "" {
			tables = append(tables, name)
		}
	}
	return tables
}

// startRetention starts the timer that calls expire, unless it runs already.
func (c *Core) startRetention() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.retention == nil && c.stopped == nil {
		c.retention = time.AfterFunc(retentionDelay, c.expire)
	}
}

// expire deletes the old rows of all tables with retention, and old versions, unless the process is
// about to end. In a cluster only the leader does.
func (c *Core) expire() {
	ctx, end, err := c.Begin(context.Background())
	if err != nil {
		return // the engine is closed
	}
	defer end()
	c.mu.Lock()
	defer c.retention.Reset(retentionPeriod) // Close waits for end before it stops the timer
	for r := range c.running {
		if task.IsOnce(r.ctx) {
			c.mu.Unlock()
			return
		}
	}
	c.mu.Unlock()
	if c.Node.LogStatus().Role != cluster.RoleLeader {
		return
	}
	c.expireVersions(ctx)
	for _, name := range c.retaining() {
		if err := task.Run(func() error { return c.expireRows(ctx, name) }); err != nil && ctx.Err() == nil {
			c.Logger.Error("retention has not deleted the old rows", "table", name, "error", err.Error())
		}
	}
}

// expireRows deletes the old rows of a table. A text that is no time has no age.
func (c *Core) expireRows(ctx context.Context, name string) error {
	s := &statement{core: c, ctx: ctx, session: NewSession(c)}
	s.tables = s.session.newTables(ctx)
	defer func() { s.tables.release() }()
	_, err := s.change(syntax.Ref{Name: names.Absolute(name)}, false, func(_ *cluster.Tx, name string) (*Result, error) {
		t, err := c.Node.Table(s.ctx, name) // under the lock, because ALTER may change the options
		if err != nil {
			return nil, err
		}
		schema := t.Schema()
		t.Release()
		if schema.Retain == "" {
			return &Result{}, nil
		}
		s.text = fmt.Sprintf("DELETE FROM %s WHERE %s < NOW() - CAST(%s AS INTERVAL) AND TRY_CAST(%[2]s AS TIMESTAMP) IS NOT NULL",
			sqltext.QuoteName(name), sqltext.QuoteName(schema.RetainBy), syntax.QuoteString(schema.Retain))
		st, err := sql.Parse(s.text)
		if err != nil {
			return nil, err
		}
		return s.dispatch(st)
	})
	return err
}
