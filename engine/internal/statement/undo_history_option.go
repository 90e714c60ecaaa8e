package statement

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// checkHistory returns an error if the table with a stored name cannot have a period.
func checkHistory(table, period string) error {
	if period != "" && names.IsTemp(names.SchemaOf(table)) {
		return sqlstate.New(sqlstate.FeatureNotSupported, "a temporary table cannot have a history")
	}
	return nil
}

func (d *definition) setHistory(period string) error {
	if period == "" && d.History != "" {
		Warn(d.s.ctx, "the earlier versions of "+d.table+" are erased with the option history")
		if slices.ContainsFunc(d.s.now().Versions(d.table), timetravel.Version.IsDropped) {
			Warn(d.s.ctx, "the history of "+d.table+" keeps the tables that it has replaced: "+
				"VACUUM (HISTORY) "+d.s.nameInAdvice(d.table)+" erases it")
		}
	}
	d.History = period
	return checkHistory(d.table, period)
}

// periods returns those of the tables with a history, also of the dropped ones, by name.
func (c *Core) periods() map[string]string {
	all := map[string]string{}
	for name, s := range c.Node.Logged() {
		if s.History != "" {
			all[name] = s.History
		}
	}
	return all
}

// expireVersions removes the versions of a table that are older than its period at a time.
func (c *Core) expireVersions(ctx context.Context, name string, now time.Time) error {
	snapshot := c.Node.Snapshot()
	s := snapshot.LoggedSchema(name)
	if s == nil || s.History == "" {
		return nil
	}
	cutoff := timetravel.Start(s.History, now)
	if err := c.Node.ExpireVersions(ctx, name, cutoff); err != nil {
		return err
	}
	if c.Node.Snapshot().Serial() == snapshot.Serial() { // Versions looks at all tables
		return nil
	}
	isKept := func(v timetravel.Version) bool { return v.Table != name || v.Until.IsZero() || !v.Until.Before(cutoff) }
	if expired := slices.DeleteFunc(snapshot.Versions(name), isKept); len(expired) > 0 {
		last := expired[len(expired)-1]
		c.Expired.Versions.Add(int64(len(expired)))
		c.Logger.Info("old versions have expired", "table", names.Show(last.Name), "dropped", last.IsDropped(),
			"versions", len(expired), "cutoff", cutoff.UTC())
	}
	return nil
}

// historiesOf returns the tables that VACUUM names, or all, as far as they have a history. These
// include the dropped ones that have had such a name.
func (s *statement) historiesOf(st *syntax.Vacuum) []string {
	if st.Tables == nil {
		return slices.Sorted(maps.Keys(s.core.periods()))
	}
	tables := map[string]bool{}
	for _, ref := range st.Tables {
		name, versions, _ := s.session.timeline(s.now(), ref.Name) // VACUUM warns of an unknown name
		for _, v := range versions {
			if v.Table == name || v.IsDropped() {
				tables[v.Table] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(tables))
}

// endOfTime is after all versions, whatever the clocks of their nodes said.
var endOfTime = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// eraseHistory removes all earlier versions of some tables, and frees their space. It writes no
// rows.
func (s *statement) eraseHistory(tables []string) error {
	if len(tables) == 0 {
		return nil
	}
	for _, name := range tables {
		if err := s.core.Node.ExpireVersions(s.ctx, name, endOfTime); err != nil {
			return err
		}
	}
	if err := s.core.Node.Purge(s.ctx); !errors.Is(err, cluster.ErrUnavailable) { // VACUUM warns of that
		return err
	}
	return nil
}

// expireHistory removes the expired versions of some tables, and warns of those that stay.
func (s *statement) expireHistory(tables []string) {
	if len(tables) == 0 {
		return
	}
	now, err := s.core.Node.MajorityTime(s.ctx)
	for _, name := range tables {
		if err == nil {
			_ = s.core.expireVersions(s.ctx, name, now) // the versions stay after an error
		}
		versions := s.now().Versions(name)
		isEarlier := func(v timetravel.Version) bool { return v.Table == name && !v.Until.IsZero() }
		if slices.ContainsFunc(versions, isEarlier) {
			table := versions[len(versions)-1].Name
			Warn(s.ctx, fmt.Sprintf("the history of %s keeps deleted values: VACUUM (HISTORY) %s erases it",
				table, s.nameInAdvice(table)))
		}
	}
}
