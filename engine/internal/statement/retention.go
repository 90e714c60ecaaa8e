package statement

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// Old rows are deleted retentionDelay after the engine has first seen a table with retention, and
// then every retentionPeriod.
const (
	retentionDelay  = 10 * time.Second
	retentionPeriod = time.Minute
)

// ExpiryStats counts what a node has deleted for its age.
type ExpiryStats struct {
	Rows, Versions atomic.Int64
	Failures       atomic.Int64 // attempts that ended with an error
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
// about to end. In a cluster only the leader does, by the time that a majority has reached.
func (c *Core) expire() {
	ctx, end, err := c.Begin(context.Background())
	if err != nil {
		return // the engine is closed
	}
	defer end()
	c.mu.Lock()
	defer c.retention.Reset(retentionPeriod) // Close waits for end before it stops the timer
	endsSoon := c.runningOnce > 0
	c.mu.Unlock()
	if endsSoon || c.Node.LogStatus().Role != cluster.RoleLeader {
		return
	}
	histories, tables := c.periods(), c.retaining()
	if len(histories)+len(tables) == 0 {
		return
	}
	now, err := c.Node.MajorityTime(ctx)
	if err != nil {
		c.expiryFailed(ctx, "old rows and versions are not removed", "error", err.Error())
		return
	}
	for name := range histories {
		c.startExpiry(expiryJob{table: name, versions: true}, now)
	}
	for _, name := range tables {
		c.startExpiry(expiryJob{table: name}, now)
	}
}

// expiryJob removes the old rows of a table, or its old versions.
type expiryJob struct {
	table    string
	versions bool
}

// expiryPatience is how long a job holds up the next one. It may be waiting for a lock.
const expiryPatience = time.Second

// startExpiry starts a job, unless it still runs from an earlier round. Close waits for it.
func (c *Core) startExpiry(job expiryJob, now time.Time) {
	info := activity.Info{Kind: activity.Retention, Text: "table " + job.table}
	ctx, end, err := c.begin(context.Background(), info, nil)
	if err != nil {
		return
	}
	if _, runs := c.expiring.LoadOrStore(job, nil); runs {
		end()
		return
	}
	running, done := context.WithCancel(ctx)
	go func() {
		defer end()
		defer done()
		defer c.expiring.Delete(job)
		c.runExpiry(ctx, job, now)
	}()
	task.Sleep(running, expiryPatience)
}

func (c *Core) runExpiry(ctx context.Context, job expiryJob, now time.Time) {
	if job.versions {
		err := task.Run(func() error { return c.expireVersions(ctx, job.table, now) })
		if err != nil && !errors.Is(err, cluster.ErrConflict) {
			c.expiryFailed(ctx, "old versions are not removed", "error", names.Show(err.Error()))
		}
	} else if err := task.Run(func() error { return c.expireRows(ctx, job.table, now) }); err != nil {
		c.expiryFailed(ctx, "retention has not deleted the old rows", "table", job.table, "error", err.Error())
	}
}

// expiryFailed logs and counts an error, unless the engine is closing.
func (c *Core) expiryFailed(ctx context.Context, msg string, args ...any) {
	if ctx.Err() == nil {
		c.Expired.Failures.Add(1)
		c.Logger.Error(msg, args...)
	}
}

// expireRows deletes the rows of a table that are too old at a time. A text that is no time has no
// age.
func (c *Core) expireRows(ctx context.Context, name string, now time.Time) error {
	s := &statement{core: c, ctx: ctx, session: NewSession(c)}
	s.planner = s.session.newPlanner(ctx)
	defer func() { s.planner.tables.release() }()
	var policy retention
	var cutoff string
	r, err := s.changeWith((*cluster.Tx).LockForMaintenance, syntax.Ref{Name: names.Absolute(name)}, func(_ *cluster.Tx, name string) (*Result, error) {
		t, err := c.Node.Table(s.ctx, name) // under the lock, because ALTER may change the options
		if err != nil {
			return nil, err
		}
		policy = retentionOf(new(t.Schema()))
		t.Release()
		if policy.age == "" {
			return &Result{}, nil
		}
		if cutoff, err = policy.cutoff(now); err != nil {
			return nil, err
		}
		s.text = fmt.Sprintf("DELETE FROM %s WHERE %s < TIMESTAMP '%s' AND TRY_CAST(%[2]s AS TIMESTAMP) IS NOT NULL",
			sqltext.QuoteName(name), sqltext.QuoteName(policy.column), cutoff)
		st, err := sql.Parse(s.text)
		if err != nil {
			return nil, err
		}
		return s.dispatch(st)
	})
	if err == nil && r.Affected > 0 {
		c.Expired.Rows.Add(r.Affected)
		c.Logger.Info("retention has deleted old rows",
			"table", names.Show(name), "rows", r.Affected, "cutoff", cutoff, "zone", policy.columnZone())
	}
	return err
}

// maxClockChange is the most by which a zone's clocks go back when summer time ends.
const maxClockChange = 2 * time.Hour

// cutoff returns the least value of the column that is kept at a time. A value expires only when
// all instants that it may stand for have: a whole day, or both of an hour that occurs twice.
func (r retention) cutoff(now time.Time) (string, error) {
	var zone times.Zone
	if err := zone.Choose(r.columnZone()); err != nil {
		return "", err
	}
	age, ok := times.ParseInterval(r.age)
	if !ok {
		return "", fmt.Errorf("%s is not an interval", syntax.QuoteString(r.age))
	}
	today, clock := calendar.Divide(now.UnixMicro(), times.DayMicros)
	day, ok := calendar.AddMonths(int(today), -int(age.Months))
	t := time.UnixMicro(clock-age.Micros).UTC().AddDate(0, 0, day-int(age.Days))
	if !ok || t.Year() <= 1 {
		return time.Time{}.Format(time.DateTime), nil
	}
	ahead := min(zone.Ahead(t.UnixMicro()), zone.Ahead(t.Add(maxClockChange).UnixMicro()))
	t = t.Add(time.Duration(ahead) * time.Microsecond)
	if r.kind.Of == column.Date {
		t = t.Truncate(24 * time.Hour)
	}
	return t.Format(time.DateTime), nil
}
