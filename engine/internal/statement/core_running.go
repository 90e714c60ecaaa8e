package statement

import (
	"cmp"
	"context"
	"runtime"
	"sync"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// ErrKilled is the error of a statement that KILL has ended.
var ErrKilled = activity.ErrKilled

// yieldAbove is the number of running statements above which a new one yields the processor.
var yieldAbove = runtime.GOMAXPROCS(0)

// Begin starts a statement that SHOW QUERIES does not list. Its context ends with ctx or when the
// Core closes. Call end when the statement is over.
func (c *Core) Begin(ctx context.Context) (_ context.Context, end func(), err error) {
	return c.begin(ctx, activity.Info{Kind: activity.Statement}, nil)
}

// BeginListed is Core.Begin for a statement of s that SHOW QUERIES lists with a text.
func (s *Session) BeginListed(ctx context.Context, text string) (_ context.Context, end func(), err error) {
	info := activity.Info{Kind: activity.Statement, Text: text, Client: s.Client.described()}
	if !s.inCall {
		info.LockTimeout = s.LockTimeout()
	}
	if s.Client != nil {
		info.StallLimit = s.timeout(idleTimeout, IdleTime)
	}
	return s.core.begin(ctx, info, s.Client)
}

// begin starts a job, and lists its work. client may be nil.
func (c *Core) begin(ctx context.Context, info activity.Info, client *Client) (_ context.Context, end func(), err error) {
	if c == nil {
		return nil, nil, asError(errNoEngine)
	}
	ctx, job := c.BeginJob(ctx, client)
	if ctx, end, err = c.register(ctx, info, job); err != nil {
		job.End()
	}
	return ctx, end, err
}

// BeginJob begins the job of the next statement of ctx, for a caller who wants its waits. The
// caller must end it. client may be nil.
func (c *Core) BeginJob(ctx context.Context, client *Client) (context.Context, *schedule.Job) {
	user, quota := exec.MemoryOf(ctx, c.Memory).User()
	if client != nil {
		user = cmp.Or(user, int64(client.User))
	}
	return c.Runner.Scheduler.Begin(ctx, schedule.Ticket{User: user}, quota)
}

// beginRequest is Begin without a job, for work that belongs to a statement of another node.
func (c *Core) beginRequest(ctx context.Context) (_ context.Context, end func(), err error) {
	return c.register(ctx, activity.Info{Kind: activity.Statement}, nil)
}

// register adds a statement to the registry, and gives it a budget. Its end ends job, which may be
// nil.
func (c *Core) register(
	ctx context.Context, info activity.Info, job *schedule.Job,
) (_ context.Context, end func(), err error) {
	if err := c.Node.Refresh(); err != nil {
		return nil, nil, asError(err)
	}
	crowded := false
	defer func() {
		if crowded { // a goroutine that runs queries without a pause would keep its thread for 10 ms
			runtime.Gosched()
		}
	}()
	c.mu.Lock()
	defer c.mu.Unlock()
	crowded = c.running > yieldAbove
	if c.stopped != nil {
		return nil, nil, asError(c.stopped)
	}
	if err := context.Cause(ctx); err != nil {
		return nil, nil, Refine(ctx, err)
	}
	c.files.Busy()
	c.active.Add(1)
	c.running++
	isOnce := task.IsOnce(ctx)
	if isOnce {
		c.runningOnce++
	}
	if info.StallLimit > 0 {
		c.scheduleStallCheck()
	}
	ctx, work := c.Node.Activity().Begin(tempfile.WithSpace(ctx, c.temp), info)
	return exec.WithMemory(ctx, exec.MemoryOf(ctx, c.Memory).For(ctx)), sync.OnceFunc(func() {
		job.End()
		work.End()
		c.mu.Lock()
		if isOnce {
			c.runningOnce--
		}
		if c.running--; c.running == 0 {
			c.files.Idle()
		}
		c.mu.Unlock()
		c.active.Done()
	}), nil
}

// isRegistered reports whether register has begun w.
func isRegistered(w *activity.Work) bool {
	return w.Kind == activity.Statement || w.Kind == activity.Retention
}

// Running returns the number of running statements.
func (c *Core) Running() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.running
}

// EndStatementsOf makes the statements of a user on this node fail with err.
func (c *Core) EndStatementsOf(user catalog.RoleID, err error) {
	for _, w := range c.Node.Activity().All() {
		if w.Kind == activity.Statement && w.Client.User == int64(user) {
			w.Kill(err)
		}
	}
}
