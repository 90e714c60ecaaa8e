package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/tables/access"
)

// ErrKilled is the error of a statement that KILL has ended.
var ErrKilled = errors.New("the statement was killed by a KILL")

// running is a statement that has not ended.
type running struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	memory *exec.Memory
	job    *schedule.Job // nil for the request of another node

	text   string         // "" if SHOW QUERIES does not list the statement; then nothing below is set
	client string         // the client's address, or "local"
	user   catalog.RoleID // see Client.User
	begun  time.Time
	number int // a part of the id; 0 until SHOW QUERIES first lists the statement, so that ids stay short
}

// yieldAbove is the number of running statements above which a new one yields the processor.
var yieldAbove = runtime.GOMAXPROCS(0)

// Begin starts a statement that SHOW QUERIES does not list. Its context ends with ctx or when the
// Core closes. Call end when the statement is over.
func (c *Core) Begin(ctx context.Context) (_ context.Context, end func(), err error) {
	return c.begin(ctx, "", nil)
}

// begin does what Begin does for a statement with a text, which SHOW QUERIES lists.
func (c *Core) begin(ctx context.Context, text string, client *Client) (_ context.Context, end func(), err error) {
	if c == nil {
		return nil, nil, asError(errNoEngine)
	}
	r := &running{ctx: ctx, text: text}
	if text != "" {
		r.begun, r.client = time.Now(), "local"
	}
	if client != nil {
		r.client, r.user = client.Addr, client.User
	}
	ctx, r.job = c.BeginJob(ctx, client)
	if ctx, end, err = c.register(ctx, r); err != nil {
		r.job.End()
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
	return c.register(ctx, &running{ctx: ctx})
}

// register adds r to the running statements, and gives it a budget.
func (c *Core) register(ctx context.Context, r *running) (_ context.Context, end func(), err error) {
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
	crowded = len(c.running) > yieldAbove
	if c.stopped != nil {
		return nil, nil, asError(c.stopped)
	}
	if err := context.Cause(ctx); err != nil {
		return nil, nil, Refine(ctx, err)
	}
	c.files.Busy()
	c.active.Add(1)
	ctx, r.cancel = context.WithCancelCause(tempfile.WithSpace(ctx, c.temp))
	c.running[r] = true
	r.memory = exec.MemoryOf(ctx, c.Memory).For(ctx)
	return exec.WithMemory(ctx, r.memory), sync.OnceFunc(func() {
		r.job.End()
		c.mu.Lock()
		delete(c.running, r)
		if len(c.running) == 0 {
			c.files.Idle()
		}
		c.mu.Unlock()
		r.cancel(nil)
		c.active.Done()
	}), nil
}

// Running returns the number of running statements.
func (c *Core) Running() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.running)
}

// The requests that nodes send each other with Fetch.
const (
	kindQueries = "queries" // nothing; the node's list of queries
	kindKill    = "kill"    // the number of a query; whether it was running
	kindWaiting = "waiting" // nothing; what the node's jobs wait for, by their Ticket.Order
)

func (c *Core) serveQueries() {
	c.Runner.Handle(kindQueries, func(_ context.Context, _ []byte, out func([]byte) error) error {
		return out(cluster.Encode(c.queries()))
	})
	c.Runner.Handle(kindWaiting, func(_ context.Context, _ []byte, out func([]byte) error) error {
		return out(cluster.Encode(c.Runner.Scheduler.Waiting()))
	})
	c.Runner.Handle(kindKill, func(_ context.Context, request []byte, out func([]byte) error) error {
		var number int
		if err := cluster.Decode(request, &number); err != nil {
			return err
		}
		return out(cluster.Encode(c.kill(number)))
	})
}

// query is a running statement in the list of its node.
type query struct {
	Number  int
	Client  string
	Seconds float64 // the time since the statement began
	Memory  int64   // bytes that it has taken
	Text    string
	User    catalog.RoleID `json:",omitzero"` // see Client.User
	Order   int64          `json:",omitzero"` // that of its ticket
}

// queries returns the running statements of this node.
func (c *Core) queries() []query {
	c.mu.Lock()
	defer c.mu.Unlock()
	var listed []*running
	for r := range c.running {
		if r.text != "" {
			listed = append(listed, r)
		}
	}
	slices.SortFunc(listed, func(a, b *running) int { return a.begun.Compare(b.begun) })
	all := make([]query, len(listed))
	for i, r := range listed {
		if r.number == 0 {
			c.numbered++
			r.number = c.numbered
		}
		text := oneLine(objstore.Redact(r.text))
		all[i] = query{
			Number: r.number, Client: r.client, Seconds: time.Since(r.begun).Seconds(), Memory: r.memory.Used(),
			Text: text, User: r.user, Order: r.job.Ticket().Order,
		}
	}
	return all
}

// maxShownText is the number of bytes after which SHOW QUERIES cuts a statement.
const maxShownText = 1000

// oneLine returns the beginning of a statement in one line.
func oneLine(text string) string {
	end := ""
	if len(text) > maxShownText {
		text, end = text[:maxShownText], "…"
	}
	return strings.Join(strings.Fields(strings.ToValidUTF8(text, "")), " ") + end
}

// kill ends the statement with a number, and reports whether it was running.
func (c *Core) kill(number int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for r := range c.running {
		if r.number == number && number > 0 {
			r.cancel(ErrKilled)
			return true
		}
	}
	return false
}

// EndStatementsOf makes the statements of a user on this node fail with err.
func (c *Core) EndStatementsOf(user catalog.RoleID, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for r := range c.running {
		if r.user == user {
			r.cancel(err)
		}
	}
}

// letters returns the letters of a node's id. The id of a statement is the first of them, as many
// as tell the node from the others, and the number of the statement there. So it is only a number
// if there is one node.
func letters(m cluster.Member) string {
	return strings.Map(func(r rune) rune {
		if r < 'a' {
			return -1
		}
		return r
	}, m.ID)
}

// prefix returns the first letters of m, which no other member has.
func prefix(m cluster.Member, members []cluster.Member) string {
	own, n := letters(m), 0
	for _, other := range members {
		for other.ID != m.ID && n < len(own) && strings.HasPrefix(letters(other), own[:n]) {
			n++
		}
	}
	return own[:n]
}

// showQueriesTimeout is how long SHOW QUERIES waits for other nodes.
const showQueriesTimeout = time.Second

func (s *statement) showQueries() (*Result, error) {
	ctx, cancel := context.WithTimeout(s.ctx, showQueriesTimeout)
	defer cancel()
	members := s.core.Node.Members()
	lists, errs := make([][]query, len(members)), make([]error, len(members))
	waits := make([]waiting, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		task.Go(&asking, func() (err error) {
			if lists[i], err = s.core.queriesOf(ctx, m); err == nil {
				waits[i], err = s.core.waitingAt(ctx, m)
			}
			return err
		}, func(err error) { errs[i] = err })
	}
	asking.Wait()
	if err := s.ctx.Err(); err != nil {
		return nil, err
	}
	var rows [][]any
	for i, m := range members {
		if errs[i] != nil {
			Warn(s.ctx, fmt.Sprintf("node %s (%s) does not answer, so its statements are missing", m, m.Addr))
		}
		for _, q := range lists[i] {
			if !s.session.seesWorkOf(s.ctx, q.User) {
				continue
			} else if user, ok := s.core.Roles(s.ctx).ByID(q.User); ok {
				q.Client = user.Name + "@" + q.Client
			}
			id := prefix(m, members) + strconv.Itoa(q.Number)
			seconds, reason := math.Round(q.Seconds*1000)/1000, describeWait(q, m, members, waits)
			rows = append(rows, []any{id, m.String(), q.Client, seconds, q.Memory, q.Text, reason})
		}
	}
	slices.SortStableFunc(rows, func(a, b []any) int { return cmp.Compare(b[3].(float64), a[3].(float64)) })
	r := table([]column.Field{
		{Name: "id", Type: column.String}, {Name: "node", Type: column.String}, {Name: "client", Type: column.String},
		{Name: "seconds", Type: column.Float}, {Name: "memory", Type: column.Int}, {Name: "statement", Type: column.String},
		{Name: "waiting", Type: column.String},
	}, rows...)
	return r, nil
}

// queriesOf returns the running statements of a node.
func (c *Core) queriesOf(ctx context.Context, m cluster.Member) (all []query, err error) {
	if m.ID == c.Node.ID() {
		return c.queries(), nil
	}
	err = c.Node.Fetch(ctx, m, kindQueries, nil, func(b []byte) error { return cluster.Decode(b, &all) })
	return all, err
}

// checkKill returns an error unless a node runs a statement with a number, which s may end.
func (s *statement) checkKill(m cluster.Member, number int) error {
	all, err := s.core.queriesOf(s.ctx, m)
	for _, q := range all {
		if q.Number == number {
			return s.session.checkEndsWorkOf(s.ctx, q.User)
		}
	}
	return cmp.Or(err, access.Deniedf("none of your statements has this id"))
}

// killQuery ends a statement, on whichever node it runs.
func (s *statement) killQuery(st *syntax.Kill) (*Result, error) {
	id := strings.ToLower(st.ID)
	first := strings.TrimRight(id, "0123456789")
	number, _ := strconv.Atoi(id[len(first):]) // no statement has the number 0
	nodes := slices.DeleteFunc(slices.Clone(s.core.Node.Members()), func(m cluster.Member) bool { return !strings.HasPrefix(letters(m), first) })
	if len(nodes) == 1 && !s.session.IsSuperuser(s.ctx) {
		if err := s.checkKill(nodes[0], number); err != nil {
			return nil, err
		}
	}
	killed := false
	if len(nodes) == 1 && nodes[0].ID == s.core.Node.ID() {
		killed = s.core.kill(number)
	} else if len(nodes) == 1 {
		err := s.core.Node.Fetch(s.ctx, nodes[0], kindKill, cluster.Encode(number), func(b []byte) error { return cluster.Decode(b, &killed) })
		if err != nil {
			return nil, err
		}
	}
	if !killed {
		return nil, syntax.NewError(s.text, st.Pos, fmt.Sprintf("no statement %s is running", st.ID),
			"SHOW QUERIES lists those that are", nil)
	}
	return done("%s killed", st.ID), nil
}
