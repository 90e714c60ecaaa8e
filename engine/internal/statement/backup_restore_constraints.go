package statement

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// This file has what RESTORE … FROM leaves out, so that the rows come back.

// omitForeignKeys removes those from a copy to other tables, and those to tables that were skipped.
func (r *restorer) omitForeignKeys(o *restoredObject) {
	schema := *o.Schema
	schema.ForeignKeys = nil
	for i, k := range o.Schema.ForeignKeys {
		switch {
		case r.isCopy(*o) && o.original.Schema.ForeignKeys[i].Table != o.original.Name:
			Warn(r.s.ctx, fmt.Sprintf("the copy %s lacks the foreign key %s to %s", o.Name, k.Name, k.Table))
		case r.st.SkipsDamaged && !r.has[k.Table] && !r.s.now().Has(k.Table):
			Warn(r.s.ctx, fmt.Sprintf("%s lacks the foreign key %s to the missing table %s", o.Name, k.Name, k.Table))
		default:
			schema.ForeignKeys = append(schema.ForeignKeys, k)
		}
	}
	o.Schema = &schema
}

// omitRetention removes that of a copy, which would delete the rows that it was made to recover.
func (r *restorer) omitRetention(o *restoredObject) {
	if !r.isCopy(*o) || o.Schema.Retain == "" {
		return
	}
	Warn(r.s.ctx, fmt.Sprintf("the copy %s has no retention: ALTER TABLE %s SET (%s) sets that of its original",
		o.Name, syntax.Name(o.Name), retentionOf(o.Schema)))
	o.Schema = new(*o.Schema)
	retention{}.storeIn(o.Schema)
}

func hasExpressions(o backup.Object) bool {
	return o.Schema.Strict && len(o.Schema.Checks)+len(o.Schema.Indexes) > 0
}

// bindConstraints removes the CHECKs and unique indexes of a stored table that cannot be bound. It
// reads no rows, because the constraints have held for the same ones in the backup.
func (r *restorer) bindConstraints(tx *cluster.Tx, o restoredObject) error {
	if !hasExpressions(o.Object) {
		return nil
	}
	s := r.s
	t, err := s.peek(o.Name)
	if err != nil {
		return err
	}
	defer t.Release()
	var transient error
	fails := func(v violation, definition string) bool {
		err := s.core.find(s.ctx, v, t, nil)
		if s.isTransient(err) || errors.Is(err, cluster.ErrStaleSnapshot) || sqlstate.Of(err) == sqlstate.OutOfMemory {
			transient = err
		} else if err != nil {
			r.leftOut = append(r.leftOut, fmt.Sprintf("%s, %s, which cannot be bound: %s",
				v.stored.Name, definition, bindingProblem(err, o.Name)))
		}
		return err != nil
	}
	schema, before := t.Schema(), len(r.leftOut)
	schema.Checks = slices.DeleteFunc(slices.Clone(schema.Checks), func(c cluster.Check) bool {
		if s.core.find(s.ctx, checkViolation(o.Name, "*", c, s.session.Settings()), t, nil) == nil {
			return false
		}
		// A CHECK that only the settings of this session refuse still serves other writers.
		return fails(checkViolation(o.Name, "*", c, Settings{}), "CHECK ("+sqltext.Unmarked(c.Condition)+")")
	})
	schema.Indexes = slices.DeleteFunc(slices.Clone(schema.Indexes), func(x cluster.Index) bool {
		return x.Unique && fails(indexViolation(o.Name, x), uniqueIndexText(x))
	})
	if transient != nil || len(r.leftOut) == before {
		return transient
	}
	return tx.Alter(s.ctx, o.Name, schema)
}

// bindingProblem returns the message of an error of Core.find, without the table and the hint.
func bindingProblem(err error, table string) string {
	if e, ok := errors.AsType[*syntax.Error](err); ok {
		return strings.TrimPrefix(names.Show(e.Msg), names.Show("a constraint of "+table+": "))
	}
	return err.Error()
}

func uniqueIndexText(x cluster.Index) string {
	var keys []string
	for _, key := range x.Keys {
		keys = append(keys, sqltext.Unmarked(key))
	}
	text := "UNIQUE (" + strings.Join(keys, ", ") + ")"
	if x.Where != "" {
		text += " WHERE " + sqltext.Unmarked(x.Where)
	}
	return text
}

// rehearseRestore returns a warning for each constraint that a RESTORE ALL of x would leave out.
func (s *Session) rehearseRestore(ctx context.Context, x *backup.Index) (warnings []string) {
	if !slices.ContainsFunc(x.Objects, hasExpressions) {
		return nil
	}
	own, cancel := context.WithCancel(context.Background()) // without the caller's transaction
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	leftOut, err := restoreDefinitions(own, x, s.Settings())
	if err != nil {
		return []string{names.Show("RESTORE ALL would fail: " + err.Error())}
	}
	for _, constraint := range leftOut {
		warnings = append(warnings, names.Show("RESTORE will leave out "+constraint))
	}
	return warnings
}

// restoreDefinitions restores x without its rows into a new engine in memory, and closes that.
func restoreDefinitions(ctx context.Context, x *backup.Index, like Settings) (leftOut []string, _ error) {
	settings := Settings{Dialect: like.Dialect, TimeZone: like.TimeZone, Strict: like.Strict}
	core, err := Open(ctx, Options{Memory: DefaultMemory(), Logger: slog.New(slog.DiscardHandler), Settings: settings})
	if err != nil {
		return nil, err
	}
	defer core.Close()
	ctx, end, err := core.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	s := &statement{core: core, session: core.local, planner: core.local.newPlanner(ctx)}
	s.ctx = writer{session: s.session, statement: s}.attach(ctx)
	defer func() { s.planner.tables.release() }()
	from := &backup.Reader{Index: backup.Index{Objects: slices.Clone(x.Objects)}}
	for i := range from.Objects {
		from.Objects[i].Chunks = nil
	}
	r := &restorer{s: s, st: &syntax.RestoreBackup{All: true}, has: map[string]bool{}}
	r.st.Place.Pos = -1
	err = task.Run(func() error {
		_, err := r.run(from)
		return err
	})
	return r.leftOut, err
}
