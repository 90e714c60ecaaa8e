package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A foreign key of a child table refers to a key of its parent. Whoever changes one of the two has
// the lock of the child: an append to the child takes it anyway, and a statement that takes keys
// from the parent asks for it. So each sees what the other has committed, and appends to the parent
// wait for nobody.

// childKey is a foreign key with the stored name of its table.
type childKey struct {
	child string
	cluster.ForeignKey
}

// referringTo returns the foreign keys whose parent is a table, in the order of their tables.
func (s *statement) referringTo(parent string) (all []childKey) {
	now := s.now()
	for _, d := range s.core.catalog(now).Dependents(s.ctx, parent, false) {
		if d.Part != catalog.ForeignKey {
			continue
		}
		for _, k := range now.LoggedSchema(d.Object).ForeignKeys {
			if k.Name == d.Name {
				all = append(all, childKey{d.Object, k})
			}
		}
	}
	return all
}

// hasParent returns the condition that the row c of the child has one in a table.
func hasParent(k cluster.ForeignKey, table string) string {
	var equal []string
	for i, name := range k.Columns {
		equal = append(equal, "p."+sqltext.QuoteName(k.Referenced[i])+" = c."+sqltext.QuoteName(name))
	}
	return "EXISTS (SELECT 1 FROM " + sqltext.QuoteName(names.Absolute(table)) + " AS p WHERE " + strings.Join(equal, " AND ") + ")"
}

// eachColumn returns a text for each column of k, in which it stands for %s, with sep between them.
func eachColumn(k cluster.ForeignKey, text, sep string) string {
	var all []string
	for _, name := range k.Columns {
		all = append(all, fmt.Sprintf(text, sqltext.QuoteName(name)))
	}
	return strings.Join(all, sep)
}

// isOrphan returns the condition that the row c of the child violates k.
func isOrphan(k cluster.ForeignKey) string {
	return eachColumn(k, "c.%s IS NOT NULL", " AND ") + " AND NOT " + hasParent(k, k.Table)
}

func keyViolation(child string, k cluster.ForeignKey) violation {
	return violation{ofKey: true, query: "SELECT " + eachColumn(k, "c.%s", ", ") + fromGiven("c") +
		" WHERE " + isOrphan(k), err: func(row []column.Value) error {
		return sqlstate.Errorf(sqlstate.ForeignKeyViolation,
			"%w: the foreign key %s of %s would refer to %s, which %s would not have", cluster.ErrConstraint, k.Name, child, keyText(row), k.Table)
	}}
}

// pendingKeys are the foreign keys that must be checked later, for all rows: at the end of a
// statement whose actions change further tables, or those that are deferred at COMMIT.
type pendingKeys struct {
	keys     []childKey
	depth    int   // the nesting of a statement's actions; 0 for the keys of a transaction
	deferred *bool // what SET CONSTRAINTS has said, or nil
}

type pendingKeysKey struct{}

func (p *pendingKeys) context(ctx context.Context) context.Context {
	return context.WithValue(ctx, pendingKeysKey{}, p)
}

// postpone reports whether ctx wants the check of a foreign key to wait, and then notes it.
func postpone(ctx context.Context, child string, k cluster.ForeignKey) bool {
	p, _ := ctx.Value(pendingKeysKey{}).(*pendingKeys)
	if p == nil || p.depth == 0 && !(k.Deferrable && *cmp.Or(p.deferred, &k.Deferred)) {
		return false
	}
	if !slices.ContainsFunc(p.keys, func(other childKey) bool { return other.child == child && other.Name == k.Name }) {
		p.keys = append(p.keys, childKey{child, k})
	}
	return true
}

// checkForeignKeys checks some foreign keys for all rows, as far as they still exist and need not
// wait longer.
func (c *Core) checkForeignKeys(ctx context.Context, keys []childKey) error {
	for _, pending := range keys {
		t, err := c.Node.SnapshotOf(ctx).Peek(ctx, pending.child)
		if errors.Is(err, cluster.ErrNoTable) {
			continue
		} else if err != nil {
			return err
		}
		for _, k := range t.Schema().ForeignKeys {
			if k.Name == pending.Name && !postpone(ctx, pending.child, k) {
				err = c.find(ctx, keyViolation(pending.child, k), t, plan.NewScan(t).ChunkList())
			}
		}
		if err = errors.Join(err, t.Release()); err != nil {
			return err
		}
	}
	return nil
}

// checkPending checks the deferred foreign keys of t, which may be nil, now. Its lock must be held.
func (t *Transaction) checkPending(s *statement) error {
	if !t.Open() || t.pending.keys == nil {
		return nil
	}
	ctx := s.session.Writing(t.tx.Context(s.ctx))
	// They stay pending, because ROLLBACK TO may bring back rows that violate them.
	return s.core.checkForeignKeys((*pendingKeys)(nil).context(ctx), t.pending.keys)
}

func (s *statement) setConstraints(st *syntax.SetConstraints) (*Result, error) {
	t := s.session.Tx
	if !t.Open() {
		Warn(s.ctx, NoTransaction)
		return new(Result), nil
	}
	if !st.Deferred {
		if err := t.checkPending(s); err != nil {
			return nil, err
		}
	}
	t.pending.deferred = &st.Deferred
	return done("constraints set"), nil
}

// maxActionDepth limits how many actions of foreign keys may cause each other.
const maxActionDepth = 1000

// keepReferences is called when a statement has deleted rows of some tables, or changed their keys.
// before has the tables as they were. action returns what a foreign key does to its rows that have
// lost their parent: see cluster.ForeignKey.OnDelete. It returns false if there can be none.
func (s *statement) keepReferences(action func(childKey) (string, bool), before ...*cluster.Table) error {
	p, _ := s.ctx.Value(pendingKeysKey{}).(*pendingKeys)
	outermost := p == nil || p.depth == 0
	if outermost {
		p = new(pendingKeys)
	}
	if p.depth++; p.depth > maxActionDepth {
		return sqlstate.New(sqlstate.ProgramLimitExceeded,
			"the actions of foreign keys cause each other more than 1,000 times: delete the rows at the end of the chain first")
	}
	defer func() { p.depth-- }()
	for _, parent := range before {
		for _, k := range s.referringTo(parent.Name()) {
			if action, ok := action(k); ok {
				if err := s.act(p.context(s.ctx), k, action, parent); err != nil {
					return err
				}
			}
		}
	}
	if !outermost {
		return nil
	}
	return s.core.checkForeignKeys(s.ctx, p.keys)
}

// act deletes or changes the rows of a child whose parent is only in the table before, or has the
// foreign key checked.
func (s *statement) act(ctx context.Context, k childKey, action string, before *cluster.Table) error {
	if err := cluster.TxOf(ctx).Lock(ctx, k.child); err != nil {
		return err
	}
	text := sqltext.QuoteName(names.Absolute(k.child)) + " AS c"
	switch action {
	case "CASCADE":
		text = "DELETE FROM " + text
	case "SET NULL", "SET DEFAULT":
		text = "UPDATE " + text + " SET " + eachColumn(k.ForeignKey, "%s = "+strings.TrimPrefix(action, "SET "), ", ")
	default:
		postpone(ctx, k.child, k.ForeignKey)
		return nil
	}
	text += " WHERE " + isOrphan(k.ForeignKey)
	if k.Deferrable { // other rows may still wait for their parents
		text += " AND " + hasParent(k.ForeignKey, givenTable)
	}
	st, err := sql.Parse(text)
	if err != nil {
		return err
	}
	child, err := s.core.aclOf(ctx, k.child)
	if err != nil {
		return err
	}
	session := s.session.asOwner(child.Stored.Owner)
	session.given, session.unchecked = before, true
	_, err = (&statement{core: s.core, session: session}).nested(ctx, func(s *statement) (*Result, error) { return s.dispatch(st) })
	return err
}

// action returns what the foreign key k does after the statement of m, for keepReferences.
func (m *modifier) action(k childKey) (string, bool) {
	keepsKey := m.Width == 0 || m.Unchanged != nil &&
		!slices.ContainsFunc(keyOf(m.table, cluster.UniqueKey{Columns: k.Referenced}).Columns, func(col int) bool { return !m.Unchanged[col] })
	switch deletes := m.st.Kind == "DELETE" || m.st.Kind == "MERGE"; {
	case keepsKey:
		return k.OnDelete, deletes
	case deletes, k.OnUpdate == "CASCADE": // nothing tells the new key of a row
		return "", true
	}
	return k.OnUpdate, true
}
