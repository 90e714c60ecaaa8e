package statement

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A node reserves the values of a sequence in blocks, each by a transaction of its own. So a value
// is never given twice, also after a crash, and nobody waits for the transaction of a caller. The
// blocks double from one value up to maxBlock, and Close gives back what is left.

const maxBlock = 1024

// block is the values of a sequence that a node has reserved.
type block struct {
	turn   chan struct{} // has an element while a goroutine gives out values
	mu     sync.Mutex    // guards the fields below
	stored catalog.Sequence
	left   int64 // the last values up to stored.Last, which are not given out yet
	size   int64
}

// blocks are those of a node, by the stored names of their sequences.
type blocks struct{ all sync.Map }

func (bs *blocks) of(name string) *block {
	b, ok := bs.all.Load(name)
	if !ok {
		b, _ = bs.all.LoadOrStore(name, &block{turn: make(chan struct{}, 1)})
	}
	return b.(*block)
}

// take fills the first of values from the block, if it is of an epoch, and returns the others.
func (b *block) take(epoch string, values []int64) []int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	for ; len(values) > 0 && b.left > 0 && b.stored.Epoch == epoch; values = values[1:] {
		b.left--
		values[0] = b.stored.Last - b.left*b.stored.Increment
	}
	return values
}

// used returns q without the values that are reserved last, if these are the unused ones of b.
// b.mu must be held.
func (b *block) used(q catalog.Sequence) catalog.Sequence {
	if q.Epoch == b.stored.Epoch && q.Last == b.stored.Last {
		q.Last -= b.left * q.Increment
	}
	return q
}

// giveBack returns the unused values of this node to q, a sequence that is about to be stored.
func (bs *blocks) giveBack(name string, q *catalog.Sequence) {
	b := bs.of(name)
	b.mu.Lock()
	defer b.mu.Unlock()
	*q, b.left = b.used(*q), 0
}

// closeSequences gives back the unused values of all sequences, so that they leave no gap.
func (c *Core) closeSequences() {
	ctx, cancel := context.WithTimeout(context.Background(), cleanupTime)
	defer cancel()
	for name, b := range c.sequences.all.Range {
		if b.(*block).left > 0 && !c.Node.Clustered() { // the values stay unused after an error
			_, _ = c.editSequenceAlone(ctx, name.(string), func(q *catalog.Sequence) error {
				c.sequences.giveBack(name.(string), q)
				return nil
			})
		}
	}
}

// Sequence implements sql.Session.
func (pl *planner) Sequence(
	ctx context.Context, reader access.Reader, written string, anyOf access.Privilege,
) (sql.Sequence, error) {
	pl.uncacheable, pl.hasSequence = true, true
	now := pl.tables.snapshot()
	name, err := pl.session.resolve(now, names.Sequence.Of(written))
	if err != nil {
		return nil, err
	} else if !now.Has(name) {
		q, err := pl.identitySequence(ctx, written)
		if err != nil {
			return nil, err
		}
		return q, pl.allow(ctx, reader, anyOf, q.table)
	} else if err := pl.allow(ctx, reader, anyOf, name); err != nil {
		return nil, err
	}
	q := &sequence{sequenceUse: pl.sequenceUse(ctx), name: name}
	if t := pl.session.Tx; cluster.TxOf(ctx) != nil && t.Open() {
		q.inTx = slices.Contains(t.sequences, name)
	}
	pl.usesTx = pl.usesTx || q.inTx
	return q, nil
}

// sequenceUse is what a sequence knows of the statement that uses it.
type sequenceUse struct {
	ctx     context.Context
	planner *planner
	refusal error // why the statement may not change anything, or nil
}

func (pl *planner) sequenceUse(ctx context.Context) sequenceUse {
	return sequenceUse{ctx, pl, pl.session.checkWrite(ctx, "a change of a sequence")}
}

// ReadOnly implements sql.Sequence.
func (u sequenceUse) ReadOnly() bool { return u.refusal != nil || u.planner.core.readOnly }

// sequence is a stored sequence in a statement.
type sequence struct {
	sequenceUse
	name string
	inTx bool // see statement.noteSequence
}

// current returns the sequence as it is stored now.
func (q *sequence) current() catalog.Sequence {
	now := q.planner.core.Node.Snapshot()
	if q.inTx {
		now = q.planner.core.Node.SnapshotOf(q.ctx)
	}
	stored, _ := q.planner.core.catalog(now).Sequence(q.name)
	return stored
}

func (q *sequence) edit(f func(*catalog.Sequence) error) (catalog.Sequence, error) {
	if !q.inTx {
		return q.planner.core.editSequenceAlone(q.ctx, q.name, f)
	}
	q.planner.txUse.Lock()
	defer q.planner.txUse.Unlock()
	return q.planner.core.editSequence(q.ctx, q.name, f)
}

func (q *sequence) Next(values []int64) error {
	if !q.planner.mode.hasEffects() || len(values) == 0 {
		clear(values)
		return nil
	} else if q.refusal != nil {
		return q.refusal
	}
	b := q.planner.core.sequences.of(q.name)
	if q.inTx { // a rollback would take its values back
		b = &block{turn: make(chan struct{}, 1)}
	}
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
	case <-q.ctx.Done():
		return q.ctx.Err()
	}
	for rest := b.take(q.current().Epoch, values); len(rest) > 0; {
		size, count := max(int64(len(rest)), min(2*b.size, maxBlock)), int64(0)
		stored, err := q.edit(func(stored *catalog.Sequence) error {
			if _, count = stored.Reserve(size); count == 0 {
				return sqlstate.Errorf(sqlstate.SequenceLimitExceeded, "sequence %s has no more values after %d", q.name, stored.Last)
			}
			return nil
		})
		if err != nil {
			return err
		}
		b.mu.Lock()
		b.stored, b.left, b.size = stored, count, size
		b.mu.Unlock()
		rest = b.take(stored.Epoch, rest)
	}
	q.planner.session.noteNextValue(q.name, values[len(values)-1])
	return nil
}

// noteNextValue remembers what a sequence or an identity column has given to s. For the key, see
// overrides.sequences.
func (s *Session) noteNextValue(key string, value int64) {
	s.set.sequences.Store(key, value)
	s.set.lastSequence.Store(&key)
}

// lastValue is LASTVAL.
func (pl *planner) lastValue() (int64, error) {
	key := cmp.Or(pl.session.set.lastSequence.Load(), new(string))
	return pl.currentValue(cmp.Or(pl.generatesFor, *key), "any sequence")
}

func (q *sequence) Current() (int64, error) { return q.planner.currentValue(q.name, q.name) }

// currentValue is CURRVAL for a key of noteNextValue.
func (pl *planner) currentValue(key, name string) (int64, error) {
	if key == pl.generatesFor && key != "" { // the new rows get their values later
		return 0, errIdentitySequence
	}
	if value, ok := pl.session.set.sequences.Load(key); ok {
		return value.(int64), nil
	} else if !pl.mode.hasEffects() {
		return 0, nil
	}
	return 0, sqlstate.Errorf(sqlstate.ObjectNotInPrerequisiteState, "this session has not called NEXTVAL of %s yet", name)
}

func (q *sequence) Set(value int64, called bool) error {
	if !q.planner.mode.hasEffects() {
		return nil
	} else if q.refusal != nil {
		return q.refusal
	}
	_, err := q.edit(func(stored *catalog.Sequence) error {
		stored.MoveTo(value, called)
		stored.Epoch = rand.Text()
		return checkInRange(stored, value)
	})
	if err == nil && called {
		q.planner.session.set.sequences.Store(q.name, value)
	}
	return err
}

func (q *sequence) State() (int64, bool) {
	stored := q.planner.core.sequences.state(q.name, q.current())
	return stored.Last, stored.Called
}

// state returns a stored sequence as users see it: without the values that this node has not used.
func (bs *blocks) state(name string, stored catalog.Sequence) catalog.Sequence {
	b := bs.of(name)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used(stored)
}

// identitySequence is the counter of an identity column, under the name of PostgreSQL's sequence.
type identitySequence struct {
	sequenceUse
	table, id string
	schema    cluster.Schema
}

// identitySequence returns the one with a name as it is written, such as t_id_seq.
func (pl *planner) identitySequence(ctx context.Context, written string) (*identitySequence, error) {
	now, own := pl.tables.snapshot(), names.Own(written)
	for at := 0; at < len(own) && strings.HasSuffix(strings.ToLower(own), "_seq"); at++ {
		if own[at] != '_' {
			continue
		}
		name, _ := pl.session.resolve(now, written[:len(written)-len(own)+at])
		if !now.Has(name) {
			continue
		}
		t, err := now.Peek(ctx, name)
		if err != nil {
			return nil, err
		}
		schema := t.Schema()
		t.Release()
		col := slices.IndexFunc(schema.Columns, isIdentity)
		if col >= 0 && strings.EqualFold(own, catalog.IdentitySequence(own[:at], schema.Columns[col].Name)) {
			pl.usesTx = pl.usesTx || cluster.TxOf(ctx) != nil
			return &identitySequence{pl.sequenceUse(ctx), name, now.Lookup(name).BaseID, schema}, nil
		}
	}
	return nil, fmt.Errorf("%w: %w", sql.ErrNoTable, cluster.ErrNoTable)
}

var errIdentitySequence = sqlstate.New(sqlstate.FeatureNotSupported,
	"only INSERT takes values from the sequence of an identity column, and RETURNING shows them; SETVAL and RESTART move it")

func (*identitySequence) Next([]int64) error        { return errIdentitySequence }
func (q *identitySequence) Current() (int64, error) { return q.planner.currentValue(q.id, q.table) }

func (q *identitySequence) State() (int64, bool) {
	if next := q.schema.NextIdentity; next > identityStart(q.schema) {
		return next - 1, true
	}
	return q.schema.NextIdentity, false
}

// Set cannot go below the values that the column has.
func (q *identitySequence) Set(value int64, called bool) error {
	if !q.planner.mode.hasEffects() {
		return nil
	} else if q.refusal != nil {
		return q.refusal
	} else if called && value < math.MaxInt64 {
		q.planner.session.set.sequences.Store(q.id, value)
		value++
	}
	q.planner.txUse.Lock()
	defer q.planner.txUse.Unlock()
	s := &statement{core: q.planner.core, ctx: q.ctx, session: q.planner.session}
	return s.editSchema(q.table, func(schema *cluster.Schema) { schema.NextIdentity = max(value, 1) })
}

// alter takes RESTART, and the options that say what holds anyway.
func (q *identitySequence) alter(st *syntax.DefineSequence) error {
	if st.Increment != nil || st.Min != nil || st.Max != nil || st.Cycle != nil || st.Start != nil {
		return errIdentitySequence
	} else if !st.Restarts {
		return nil
	}
	return q.Set(*cmp.Or(st.RestartWith, new(identityStart(q.schema))), false)
}
