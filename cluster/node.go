package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/liveness"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Options say where a Node stores its values. The zero value stores them in memory.
type Options struct {
	Dir string // "" is in memory
	FS  vfs.FS // the file system of Dir; nil is that of the operating system

	// ReadOnly opens Dir for reading, even while another process has it open. The node writes nothing
	// there, and every change is an ErrReadOnly. Refresh shows what the other process has changed.
	ReadOnly bool

	// Memory is the budget for tables in memory, and for the caches; see
	// Node.Evict. nil has no limit.
	Memory column.Budget

	// Replicas is the number of nodes that store each chunk and value; 0 means 1. If there are fewer
	// nodes, all of them do.
	Replicas int
}

// unpackedBytes returns the limit of the cache: half of what tables in memory may take.
func unpackedBytes(b column.Budget) int64 {
	if limited, ok := b.(storage.LimitedBudget); ok {
		return limited.Limit() / 2
	}
	return cacheBytes
}

type noLimit struct{}

func (noLimit) Grow(int64, string) error { return nil }
func (noLimit) Shrink(int64)             {}

// Node is a store and a catalogue. It works alone or as one of the nodes of a cluster. It may be
// used by any number of goroutines.
type Node struct {
	id       string
	backend  storage.Backend
	reader   *storage.Directory // the backend of a read-only node
	store    *store
	net      Network // nil without a cluster
	replicas int
	tableID  func(context.Context) string // returns a new id; simulations derive them from their seed

	remote          *remote // reads what other nodes have
	memory          column.Budget
	recoded         *storage.Cache // arrays of segments, with the codes of the whole table
	unpacked        *storage.Cache // arrays and dictionaries of a directory
	placements      placements
	withdrawn       withdrawals
	damaged         map[string]storage.EntryDamage // tables, by id, when the node was opened
	suspects        suspects
	disk            *disk
	clocks          clocks
	liveness        *liveness.Monitor
	joining         atomic.Bool // the Network is fetching the entries of the others
	pace            scrubPace
	underReplicated underReplicated
	missed          sync.Map // when an entry came without its values, by its id; see copyMissed
	pulled          sync.Map // the arrivals of each node whose segments are here, by its id

	checkKeys     KeyCheck
	checkRows     RowCheck
	prerequisites Prerequisites
	rewriter      Rewriter
	chunkRows     func() int    // see SetRewriter
	births        atomic.Uint64 // counts the stored pieces
	hooks         Hooks
	group         atomic.Pointer[consensus.Group] // nil unless it has joined, and can replicate the log
	aloneUntil    atomic.Pointer[<-chan struct{}] // see servesAlone
	stalled       atomic.Pointer[error]           // why it cannot store the commits of the others, or nil
	revisions     revisions
	pending       pendingPieces
	required      requirements
	compactor     compactor
	sorter        compactor // sorts take long, and appends may wait for merges
	retention     retention
	activity      activity.Registry
	copying       ctxMutex    // held by a repair, and by copyLoneReplicas
	commits       ctxMutex    // serializes commits and renames in a cluster
	locks         locks.Table // the locks that this node manages, for other nodes too
	change        sync.Mutex  // held while the catalogue is changed, on disk and in memory
	mu            sync.RWMutex
	catalogue     catalogue
	arrivals      arrivals
	streams       map[string]storage.RowRange // the last rows that it has appended, by the id of the table
	tablesChanged chan struct{}               // closed when there is a new table or a new name
	tables        map[string]*stored          // keyed by id; nil once closed
	pieces        map[string]*stored          // the pieces of the tables in the log, by id
	transactions  map[*Tx]bool                // the transactions that have a snapshot
	handlers      map[string]fetchHandler
	prepared      map[string]*prepared // tables that are not in the catalogue yet, by id
	repair        *repairer
	dirty         map[string]bool      // ids of tables whose entries are newer than those on disk; see markDirty
	coordinating  map[string]bool      // ids of the tables that this node loads into the cluster
	loads         map[string]*incoming // tables whose values are arriving, by id
	loading       chan struct{}        // closed at the next entry in loads
}

// Open opens the directory of a node, and makes it if there is none. It removes what an interrupted
// load left. If the error is ErrLocked, ErrForeign or ErrVersion, nothing in the directory has
// changed.
func Open(ctx context.Context, o Options) (*Node, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	n := &Node{tables: map[string]*stored{}, prepared: map[string]*prepared{}, replicas: max(o.Replicas, 1), commits: newCtxMutex()}
	n.arrivals.Process, n.copying = rand.Uint64(), newCtxMutex()
	n.tableID = func(context.Context) string { return storage.NewID() }
	n.tablesChanged = make(chan struct{})
	n.pieces, n.transactions = map[string]*stored{}, map[*Tx]bool{}
	n.coordinating = map[string]bool{}
	n.catalogue, n.streams = newCatalogue(&storage.State{}), map[string]storage.RowRange{}
	n.loads, n.loading = map[string]*incoming{}, make(chan struct{})
	n.store, n.liveness = newStore(n), newMonitor(n)
	n.disk, n.clocks.readings = newDisk(), map[string]clockReading{}
	if n.memory = o.Memory; n.memory == nil {
		n.memory = noLimit{}
	}
	n.recoded, n.unpacked = storage.NewCache(recodedBytes, n.memory), storage.NewCache(unpackedBytes(n.memory), n.memory)
	if o.Dir == "" && o.ReadOnly {
		return nil, errors.New("ReadOnly is for tables in a directory, and Dir names none")
	}
	if o.Dir == "" {
		n.id, n.backend = storage.NewID(), storage.NewMemory(n.memory)
	} else {
		fs := o.FS
		if fs == nil {
			fs, n.disk.path = vfs.OS, o.Dir
		}
		openDir := storage.OpenDirectory
		if o.ReadOnly {
			openDir = storage.OpenReadOnly
		}
		d, err := openDir(n.disk.monitor.Wrap(fs), o.Dir, n.unpacked)
		if err != nil {
			return nil, storage.Wrap(Error{Op: "open", Chunk: -1, File: o.Dir}, err)
		}
		n.id, n.backend = d.NodeID, d
		if o.ReadOnly {
			n.reader = d
		} else {
			n.disk.directory = d
		}
		n.adoptCatalogue(d)
	}
	return n, nil
}

// Evict frees some memory of the node's caches, or a retired table. It returns false if there is
// none.
func (n *Node) Evict() bool {
	return n.unpacked.Evict() || n.recoded.Evict() || n.remote != nil && n.remote.cache.Evict() || n.evictRetained()
}

// ID returns the id of the node. A directory keeps the id of its node.
func (n *Node) ID() string { return n.id }

// Warnings says what Open has left out of the directory, because it was damaged.
func (n *Node) Warnings() []string { return slices.Clone(n.backend.Warnings()) }

// Store returns the node's key-value store.
func (n *Node) Store() Store { return n.store }

// Scratch returns an empty Scratch.
func (n *Node) Scratch() Scratch { return n.backend.Scratch() }

// Close leaves the cluster, waits for the requests of other nodes that it is answering, and closes
// the node. End your queries before you call Close. Tables that are still held stay readable until
// Release.
func (n *Node) Close() error {
	var errs []error
	errs = append(errs, n.Leave())
	_ = n.commits.lock(context.Background()) // waits for a load that is taking its entry back
	defer n.commits.unlock()
	n.change.Lock()
	defer n.change.Unlock()
	n.mu.Lock()
	tables, pieces, prepared := n.tables, n.pieces, n.prepared
	n.tables, n.pieces, n.prepared = nil, nil, nil
	n.mu.Unlock()
	if tables == nil {
		return nil
	}
	n.store.close()
	for _, p := range prepared {
		errs = append(errs, p.close())
	}
	for _, s := range tables {
		errs = append(errs, s.release())
	}
	for _, s := range pieces {
		errs = append(errs, s.release())
	}
	return errors.Join(append(errs, n.backend.Close())...)
}

// openAll opens pieces. It takes over their references.
func openAll(ctx context.Context, name string, all []*stored) ([]*Table, error) {
	pieces := make([]*Table, 0, len(all))
	for i, s := range all {
		p, err := s.table(ctx, name)
		if err != nil {
			for _, s := range all[i+1:] {
				err = storage.WithCleanup(err, s.release())
			}
			return nil, storage.WithCleanup(err, releaseAll(pieces))
		}
		pieces = append(pieces, p)
	}
	return pieces, nil
}

// WaitTable is like Table, but waits until the table exists, ctx ends, or the node is closed.
func (n *Node) WaitTable(ctx context.Context, name string) (*Table, error) {
	for {
		n.mu.RLock()
		named := n.tablesChanged // read before the search, so that no table is missed
		n.mu.RUnlock()
		if err := n.Refresh(); err != nil {
			return nil, err
		}
		t, err := n.Table(ctx, name)
		if !errors.Is(err, ErrNoTable) {
			return t, err
		}
		if err := n.store.wait(ctx, named); err != nil {
			return nil, failTable("wait for", name, err)
		}
	}
}

// find returns a table with a new reference.
func (n *Node) find(name string) (*stored, error) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	if n.tables == nil {
		return nil, ErrClosed
	}
	s := n.tables[n.catalogue.ids.Get(name)]
	if s == nil || !s.acquire() {
		return nil, ErrNoTable
	}
	return s, nil
}

// findID returns the table with that id with a new reference, and its name.
func (n *Node) findID(id string) (*stored, string, error) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	if n.tables == nil {
		return nil, "", ErrClosed
	}
	if s := n.piece(nil, id); s != nil && s.acquire() {
		return s, n.catalogue.name(n.entryID(id)), nil
	}
	if s := n.pending.get(id).stored; s != nil && s.acquire() {
		return s, id, nil
	}
	if p := n.prepared[id]; p != nil { // other nodes may have its entry already
		if s := p.acquire(); s != nil {
			return s, id, nil
		}
	}
	return nil, "", ErrNoTable
}

// checkNameFree returns nil if a new table may have the name.
func (n *Node) checkNameFree(name string) error {
	if n.reader != nil {
		return ErrReadOnly
	}
	n.mu.RLock()
	defer n.mu.RUnlock()
	if n.tables == nil {
		return ErrClosed
	}
	if n.catalogue.ids.Get(name) != "" {
		return ErrTableExists
	}
	return nil
}

// Create starts a new table. If the name is taken, Create or Writer.Commit returns ErrTableExists.
func (n *Node) Create(ctx context.Context, name string) (*Writer, error) {
	return n.CreateAt(ctx, name, "")
}

// Replace is like Create, but Writer.Commit replaces the table that has the name then, if there is
// one. Everybody sees either the old table or the new one under the name. If it returns an error,
// the old table may have been replaced anyway.
func (n *Node) Replace(ctx context.Context, name string) (*Writer, error) {
	return n.create(ctx, Entry{Name: name, Replaces: anyTable}, TableOptions{})
}

// CreateView stores a query under a name, as a table without rows that has the columns of the
// query. Table.View returns it. If replace is set, it may replace another view or table.
func (n *Node) CreateView(ctx context.Context, name, query string, columns []column.Field, replace bool) error {
	if names.Role.Has(name) {
		return n.storeRoles(ctx, name, query, columns)
	}
	if len(query) > storage.MaxView {
		return failDefinition(name, fmt.Errorf("its definition is longer than %d bytes", storage.MaxView))
	}
	if !utf8.ValidString(query) {
		return failDefinition(name, errors.New("its definition is not UTF-8"))
	}
	if tx := n.txOf(ctx); tx != nil && replace && names.Sequence.Has(name) && tx.snapshot().Has(name) {
		return failTable("create view", name, tx.setView(ctx, name, query))
	}
	e := Entry{Name: name, View: query}
	if replace {
		e.Replaces = anyTable
	}
	return n.writeView(ctx, e, columns)
}

func (n *Node) writeView(ctx context.Context, e Entry, columns []column.Field) error {
	w, err := n.create(ctx, e, TableOptions{})
	if err != nil {
		return err
	}
	defer w.Abort()
	t, err := w.Commit(ctx, columns, make([]*column.Dict, len(columns)))
	if err != nil {
		return err
	}
	return t.Release()
}

// CreateAt is like Create, but stores a replica of each chunk on the node with the id home while
// that node is a member. If it is no member now, the error is ErrUnavailable. If home is "" the
// replicas are spread over all members.
func (n *Node) CreateAt(ctx context.Context, name, home string) (*Writer, error) {
	return n.CreateWith(ctx, name, TableOptions{Home: home})
}

// TableOptions are what must be known of a new table before its first row.
type TableOptions struct {
	Home string // see CreateAt
	// History is the Schema.History of a permanent table. That of a table whose name it takes comes
	// first, unless HistoryGiven is set.
	History      string
	HistoryGiven bool
}

// CreateWith is Create with options.
func (n *Node) CreateWith(ctx context.Context, name string, o TableOptions) (*Writer, error) {
	return n.create(ctx, Entry{Name: name}, o)
}

func (n *Node) create(ctx context.Context, e Entry, o TableOptions) (*Writer, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	name, home := e.Name, o.Home
	err := storage.CheckName(name)
	if err == nil && n.reader != nil {
		err = ErrReadOnly
	}
	tx := n.txOf(ctx)
	if err == nil && tx != nil {
		err = tx.claim(ctx, name, e.Replaces != "")
	} else if err == nil && e.Replaces == "" {
		err = n.checkNameFree(name)
	}
	if err == nil && home != "" && !n.isMember(home) {
		err = fmt.Errorf("%w: there is no node %s", ErrUnavailable, home)
	}
	if err != nil {
		return nil, failTable("load", name, err)
	}
	w := &Writer{node: n, name: name, home: home, entry: e, options: o}
	if tx != nil {
		w.publisher, w.buffered = logPublisher(tx.create), true
	} else if n.touchesHistory(e, o) {
		w.publisher = logPublisher(n.Begin().createAndCommit)
	}
	rights, err := w.askCreator(ctx)
	if err != nil {
		return nil, err
	}
	w.condition = n.conditionOf(ctx, name, rights)
	if err := w.begin(ctx); err != nil {
		return nil, failTable("load", name, err)
	}
	return w, nil
}

// publish makes a committed table or segment visible, and holds it for the caller. copies is the
// number of nodes that have stored each chunk.
func (n *Node) publish(ctx context.Context, w *Writer, s *stored, copies int) (*Table, error) {
	if w.entry.Of != "" && w.entry.From == 0 {
		release, err := w.lockTarget(ctx)
		if err != nil {
			return nil, err
		}
		defer release()
		ctx = locks.Holding(ctx, locks.Appending.Of(w.name))
	} else if w.replacement != nil {
		ctx = w.replacement.locks.Context(ctx)
	}
	e := w.entry
	e.ID = s.id
	if e.Of != "" {
		e.View = w.originMark()
	}
	ctx, release := withGuard(ctx, w.condition)
	defer release()
	if n.net != nil {
		return n.announce(ctx, e, w, s, copies)
	} else if err := n.checkGuardOf(ctx, w); err != nil {
		return nil, err
	}
	n.change.Lock()
	defer n.change.Unlock()
	if err := n.checkCommit(&e, w); err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if e.Of != "" && e.From == 0 {
		e.Made = n.nextStamp()
	}
	entries := []Entry{e}
	if e.Replaces != "" && n.needsMajority(e.Name) { // the directory is that of a node of a cluster
		way := n.routeOf(opReplace, e.Name, noMajority)
		if way == refused {
			return nil, errNoGroup
		}
		entries = n.commitEntries(ctx, way, e, w.replacement)
	} else if old, _ := n.entry(e.Replaces); n.supersedes(old) {
		entries = n.commitEntries(ctx, byEntries, e, w.replacement)
	}
	if err := n.backend.PutEntries(entries); err != nil {
		return nil, err
	}
	n.checkQuorum(ctx, w.name, e, nil)
	t, err := s.hold(ctx, cmp.Or(e.Name, n.nameOf(e.Of)))
	if err != nil {
		return nil, err
	}
	n.install(entries[0], s, entries[1:]...)
	if e.Replaces != "" {
		n.applyOverrides()
	}
	n.sweep()
	n.store.wakeTable(s.id)
	return t, nil
}

// anyTable stands for the id of the table, if there is one, that a new one replaces.
const anyTable = "*"

// checkCommit returns nil if the catalogue can take a new entry of w. It sets Replaces to the id
// that the name belongs to now.
func (n *Node) checkCommit(e *Entry, w *Writer) error {
	if e.Of == "" && e.Replaces == "" {
		return n.checkNameFree(e.Name)
	}
	n.mu.RLock()
	defer n.mu.RUnlock()
	if e.Of == "" {
		if n.tables == nil {
			return ErrClosed
		}
		e.Replaces = n.catalogue.ids.Get(e.Name)
		if n.catalogue.hasHistory(e.Name) { // the table has got a history since w began
			return ErrReplaced
		}
		if r := w.replacement; r != nil && r.seen != "" && r.seen != n.catalogue.versionID(e.Name) {
			return ErrReplaced
		}
		return nil
	}
	switch state := n.catalogue.logged.Get(e.Of); {
	case n.tables == nil:
		return ErrClosed
	case !n.catalogue.isNamed(e.Of), schemaVersion(state) != w.schemaVersion, state != nil && n.net == nil && e.From > 0 && e.From <= state.Adopted:
		return ErrReplaced
	}
	return nil
}

// install adds a table to the catalogue in memory, and merges other entries in the same step.
func (n *Node) install(e Entry, s *stored, others ...Entry) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.catalogue.deleteEntry(e.ID)
	n.catalogue.put(append(others, e)...)
	n.setTable(e, s)
	n.notifyWaiters()
}

// setTable makes s the table of an entry. n.mu must be held.
func (n *Node) setTable(e Entry, s *stored) {
	n.tables[e.ID] = s
	if s.view != storage.ViewQuery(e) { // the view never changes once others see the table
		s.view = storage.ViewQuery(e)
	}
}

// notifyWaiters wakes those who wait for a table. n.mu must be held.
func (n *Node) notifyWaiters() {
	close(n.tablesChanged)
	n.tablesChanged = make(chan struct{})
}

// entry returns the entry of a table.
func (n *Node) entry(id string) (Entry, bool) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.entries.Get(id)
}

// onDisk reports whether the node stores its tables in a directory.
func (n *Node) onDisk() bool {
	_, is := n.backend.(*storage.Directory)
	return is
}
