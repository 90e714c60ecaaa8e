package statement

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/files/source"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// Options are the options of a Core.
type Options struct {
	Space    *spool.Space // nil if nothing goes to disk
	Dir      string       // "" is in memory
	ReadOnly bool         // change nothing in Dir
	Memory   int64        // bytes for all statements together, and for tables in memory
	Threads  int          // workers that compute at a time; 0 is one per core
	Logger   *slog.Logger
	Settings Settings // the settings of the local session, until SET changes them
}

// Core is an engine without its public API.
type Core struct {
	Node   *cluster.Node      // has the tables
	Memory *exec.Memory       // the budget of all statements
	Runner *distribute.Runner // runs plans, with Node and Memory
	loader *load.Loader       // makes tables, with Runner

	readOnly bool // see Options

	Logger  *slog.Logger
	Watcher Watcher         // may be nil
	temp    *tempfile.Space // the context of each statement has this space

	// Optimize replaces optimize.OptimizeWith, for tests that run a query by many plans.
	Optimize func(plan.Node) plan.Node

	// Departed is called when the node has handed everything over and must end. nil without a
	// cluster.
	Departed func()

	unreported atomic.Pointer[[]string] // the warnings of Open, until a statement has shown them

	local       *Session
	expiring    sync.Map // has each expiryJob that runs
	connections sync.Map // the keys are *Connection
	temporary   sync.Map // the keys are the temporary schemas of the sessions that have not ended
	sequences   blocks
	advisory    advisoryLocks
	attached    attachments
	latestRoles rolesCache
	txRoles     rolesCache // the roles in the snapshots of transactions

	mu          sync.Mutex
	closed      bool
	stopped     error          // refuses new statements
	running     int            // statements
	runningOnce int            // those of them for which task.IsOnce holds
	stallCheck  *time.Timer    // nil unless checkStalls is due
	active      sync.WaitGroup // counts the running statements
	cleanup     *time.Timer    // see scheduleCleanup
	plans       planCache
	screens     screenCache
	index       *catalog.Index
	definitions pgcatalog.Cache
	files       *source.Cache
	closing     []func() // the functions given to OnClose

	retention *time.Timer // nil until a table has retention or a history
	Expired   ExpiryStats

	FrameBindings atomic.Int64 // how often a DataFrame or a part of one was parsed and bound
}

// Open opens a Core, with the tables in its directory. It removes what an interrupted load has left
// there.
func Open(ctx context.Context, o Options) (*Core, error) {
	memory := exec.NewMemory(o.Memory)
	scheduler := schedule.New(exec.Options{Threads: o.Threads}.ThreadCount(), o.Memory)
	memory.SetScheduler(scheduler)
	tables := memory.Part(o.Memory - o.Memory/4)
	node, err := cluster.Open(ctx, cluster.Options{Dir: o.Dir, ReadOnly: o.ReadOnly, Memory: tables})
	if err != nil {
		return nil, err
	}
	c := &Core{Node: node, Memory: memory, Logger: o.Logger}
	c.index = catalog.NewIndex(sql.RewriteNames)
	if warnings := node.Warnings(); len(warnings) > 0 {
		c.unreported.Store(&warnings)
		for _, warning := range warnings {
			c.Logger.Warn(warning)
		}
	}
	c.local = NewSession(c)
	c.local.Defaults, c.local.Memory, c.local.Principal = o.Settings, memory, WriteToken
	c.Runner = &distribute.Runner{Node: node, Memory: memory, Space: o.Space, Threads: o.Threads}
	c.Runner.Scheduler, c.Runner.Begin = scheduler, c.beginRequest
	c.temp = new(tempfile.Space)
	if o.Space != nil {
		c.temp = &o.Space.Space
	}
	c.loader = &load.Loader{Runner: c.Runner, BindCast: sql.BindCast, Screen: c.screenRows}
	if !o.ReadOnly {
		c.loader.Dir = o.Dir
	}
	c.readOnly = o.ReadOnly
	c.files = source.NewCache(c.loader, c.temp)
	c.Runner.File = c.files.Shared
	c.attached.memory = tables
	tables.SetEvict(func() bool { return c.attached.evict() || node.Evict() })
	memory.SetEvict(func() bool { return c.files.Evict() || c.attached.evict() || node.Evict() })
	node.SetKeyCheck(c.checkKeys)
	node.SetRowCheck(c.checkRows)
	node.SetPrerequisites(c.prerequisites)
	node.SetRewriter(c.loader.Rewrite, c.loader.FullChunkRows)
	c.Runner.Serve()
	c.loader.Serve()
	c.Runner.Handle(kindEncode, c.serveEncode)
	c.serveActivity()
	warn := func(ctx context.Context, text string) { Warn(ctx, text) }
	c.Node.SetHooks(cluster.Hooks{Warn: warn, Retention: c.startRetention, Needs: c.objectsOf})
	if !o.ReadOnly && (c.retaining() != nil || len(c.periods()) > 0) {
		c.startRetention()
	}
	if !o.ReadOnly && c.Node.LogStatus().Voters <= 1 && !c.Node.Clustered() {
		c.dropAbandoned()
	} else if !o.ReadOnly && c.abandoned() != nil {
		c.scheduleCleanup()
	}
	return c, nil
}

// ShareFolders sets the folders whose files c reads for other nodes. Call it before they join.
func (c *Core) ShareFolders(folders input.Folders) { c.loader.Folders = folders }

// LoaderForTests returns the Loader, whose sizes and hooks tests set. All others write through
// statements.
func (c *Core) LoaderForTests() *load.Loader { return c.loader }

// OnClose makes Close call f at its end.
func (c *Core) OnClose(f func()) { c.closing = append(c.closing, f) }

// Close ends the running statements, waits for them, rolls back open transactions, and closes the
// node. A second Close does nothing.
func (c *Core) Close() error {
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return nil
	}
	c.closed = true
	c.mu.Unlock()
	c.Stop(distribute.ErrClosed)
	c.active.Wait()
	if c.retention != nil {
		c.retention.Stop()
	}
	if c.cleanup != nil {
		c.cleanup.Stop()
	}
	for _, w := range c.Node.Activity().All() {
		if w.Kind == activity.Transaction {
			w.Abort(distribute.ErrClosed)
		}
	}
	for schema := range c.temporary.Range {
		c.dropTemporary(schema.(string))
	}
	c.closeSequences()
	for _, name := range c.attached.names() {
		c.attached.remove(name)
	}
	err := errors.Join(c.files.Close(), c.Node.Close())
	for _, f := range c.closing {
		f()
	}
	return err
}

// Stop ends the running statements with an error. New ones get the same error.
func (c *Core) Stop(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped == nil {
		c.stopped = err
	}
	if c.stallCheck != nil {
		c.stallCheck.Stop()
	}
	for _, w := range c.Node.Activity().All() {
		if isRegistered(w) {
			w.Cancel(err)
		}
	}
}

var errNoEngine = errors.New("this Engine is empty: make one with engine.Open")

// Inside gives engine/remote and engine/app access to the internals of the types of package engine,
// and back. Package engine sets it, because it imports this package.
var Inside struct {
	Core   func(engine any) *Core   // returns the Core of an *engine.Engine; nil if it is empty
	Rows   func(result *Result) any // returns an *engine.Rows
	Result func(rows any) *Result   // returns the Result of an *engine.Rows
	Error  func(err error) error    // returns err as an *engine.Error
	// Writer returns an *engine.TableWriter for the Sink that open returns.
	Writer func(ctx context.Context, name string, columns []column.Field, open func([]column.Field) (load.Sink, error)) (any, error)
	// Scan is Rows.Scan for one column. The parts of nested values keep all their digits.
	Scan func(rows any, col int, dest any) error
	// Instant is Rows.Time, if the result has the time as a number.
	Instant func(rows any, col int) (t time.Time, ok bool)
	Arg     func(arg any) any // returns the inner value of an *engine.Set or engine.Value
	// Frame returns the *engine.DataFrame that ends with a *frame.Step.
	Frame func(last any) any
}

// Credentials are those of Remote.Connect. Each may be "".
type Credentials struct{ User, Password, TokenFile, CAFile string }

// Remote connects engine and engine/driver to nodes. Package engine/remote sets it, so that
// programs without that package do not link gRPC.
var Remote struct {
	// Connect returns a *remote.Client of the first node that answers. nodes is HOST:PORT,….
	Connect func(ctx context.Context, nodes string, with Credentials) (client any, err error)
	// Fork returns a second *remote.Client of the same node, with a Fork of the session. It returns
	// nil if client is something else.
	Fork func(ctx context.Context, client any) (any, error)
	// Destination returns that of a *remote.Client, or nil.
	Destination func(client any) Destination

	Unavailable error // is remote.ErrUnavailable
}

// DefaultMemory returns the default memory limit of an engine in bytes: 70 % of what this process
// may take, or a little less in small containers.
func DefaultMemory() int64 { return machine.Budget() }
