package statement

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// This file has the steps for any restored table, whether it comes from a history or from a backup.

// checkRestoredKeys checks the foreign keys from and to some tables, when all of them are stored.
// No action of a foreign key runs, and no check is deferred. Errors refer to ref.
func (s *statement) checkRestoredKeys(tables []*definition, ref syntax.Ref) error {
	isRestored := func(k childKey) bool {
		return slices.ContainsFunc(tables, func(d *definition) bool { return d.table == k.child })
	}
	var keys []childKey
	for _, d := range tables {
		children, err := d.lockChildren(ref)
		if err != nil {
			return err
		} else if err := d.changeParents(s.ctx); err != nil {
			return err
		}
		keys = append(keys, slices.DeleteFunc(children, isRestored)...)
		for _, k := range d.ForeignKeys {
			keys = append(keys, childKey{d.table, k})
		}
	}
	err := s.core.checkForeignKeys((*pendingKeys)(nil).context(s.ctx), keys)
	if sqlstate.Of(err) == sqlstate.ForeignKeyViolation {
		return syntax.NewError(s.text, ref.Pos, err.Error(), "restore both tables in one statement", err)
	}
	return err
}

// lockChildren returns the foreign keys that refer to a restored table, or an error if that lacks
// the key for one of them.
func (d *definition) lockChildren(ref syntax.Ref) ([]childKey, error) {
	children := d.s.referringTo(d.table)
	for _, k := range children {
		if !hasKey(d.Schema, k.Referenced) {
			return nil, d.codedErrorf(sqlstate.DependentObjectsStillExist, ref, "drop the foreign key first",
				"the foreign key %s of %s needs a key that the restored %s would lack", k.Name, k.child, d.table)
		} else if err := cluster.TxOf(d.s.ctx).Lock(d.s.ctx, k.child); err != nil {
			return nil, err
		}
	}
	return children, nil
}

// reassignSequences gives each sequence whose column a restored table lacks to the column that uses
// it, or to none.
func (d *definition) reassignSequences() error {
	for _, owned := range d.s.ownedSequences(d.table) {
		if d.find(owned.Name) >= 0 {
			continue
		}
		var user catalog.Dependency
		for _, part := range d.s.catalog().Dependencies(catalog.Object{Name: d.table, Schema: &d.Schema}) {
			if part.Part == catalog.Default && part.On == owned.Object {
				user = part
			}
		}
		if err := d.s.setOwner(owned.Object, user.Object, user.Name); err != nil {
			return err
		}
	}
	return nil
}

// continueIdentity keeps a restored table from generating the numbers of the one that it replaces.
func (d *definition) continueIdentity() {
	if present, err := d.s.peek(d.table); err == nil { // a damaged table can be replaced, too
		defer present.Release()
		d.NextIdentity = max(d.NextIdentity, present.Schema().NextIdentity)
	}
}

// warnOfRetention is for those who restore a table to get back what retention has deleted.
func (d *definition) warnOfRetention() {
	if d.Retain != "" {
		Warn(d.s.ctx, fmt.Sprintf("retention soon deletes the restored rows of %s that are "+
			"older than %s: ALTER TABLE … RESET (retain) stops it", d.table, retentionOf(&d.Schema).age))
	}
}
