package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// openVersion is a version of a table that a statement holds.
type openVersion struct {
	timetravel.Version
	rows    *cluster.Table
	objects []timetravel.Object
}

// candidates returns the stored names that a table may have had, in the order of the search path.
func (s *Session) candidates(written string) (all []string) {
	schema, own := names.Split(written)
	if schema != "" {
		return []string{names.Join(schema, own)}
	}
	for _, schema := range s.creationPath() {
		all = append(all, names.Join(schema, own))
	}
	return all
}

// lastDropped returns the last version of the table that was last dropped under a written name.
func (s *Session) lastDropped(now cluster.Snapshot, written string) (_ timetravel.Version, ok bool) {
	dropped := droppedTables(now)
	for _, name := range s.candidates(written) {
		at := slices.IndexFunc(dropped, func(v timetravel.Version) bool { return v.Name == name })
		if at < 0 {
			at = slices.IndexFunc(dropped, func(v timetravel.Version) bool { return strings.EqualFold(v.Name, name) })
		}
		if at >= 0 {
			return dropped[at], true
		}
	}
	return timetravel.Version{}, false
}

// timeline returns the stored name for a written one, which no table need have now, and its
// versions. The error wraps cluster.ErrNoTable if there is neither a table nor a version.
func (s *Session) timeline(now cluster.Snapshot, written string) (string, timetravel.Timeline, error) {
	name, err := s.resolve(now, written)
	if err != nil {
		return "", nil, err
	} else if now.Has(name) {
		return name, now.Versions(name), nil
	} else if v, ok := s.lastDropped(now, written); ok {
		return v.Name, now.Versions(v.Name), nil
	}
	for _, name := range s.candidates(written) {
		if versions := now.Versions(name); versions != nil && name != "" {
			return name, versions, nil
		}
	}
	return "", nil, fmt.Errorf("%w: %w", sql.ErrNoTable, cluster.ErrNoTable)
}

// tableAt returns the table that had the name at ref.At, as it was.
func (pl *planner) tableAt(ctx context.Context, ref sql.TableRef) (plan.Table, error) {
	pl.uncacheable, pl.point = true, ref.At
	v, err := pl.versionAt(ctx, ref)
	if err != nil {
		return nil, err
	}
	pl.noteEnums(ctx, v)
	return v.rows, nil
}

// HasVersions reports whether any table has a history.
func (pl *planner) HasVersions() bool { return pl.core.Node.Snapshot().HasVersions() }

func (pl *planner) versionAt(ctx context.Context, ref sql.TableRef) (*openVersion, error) {
	name, versions, err := pl.session.timeline(pl.tables.snapshot(), ref.Name)
	if err != nil {
		return nil, err
	} else if versions == nil {
		return nil, sqlstate.Errorf(sqlstate.ObjectNotInPrerequisiteState,
			"%s has no history: %s", name, syntax.AtIsFor)
	}
	v, err := versions.Find(*ref.At)
	if err != nil { // the error tells of other versions
		return nil, cmp.Or(pl.allowVersion(ctx, ref.Reader, name, versions[len(versions)-1]), err)
	} else if err := pl.allowVersion(ctx, ref.Reader, name, v); err != nil {
		return nil, err
	}
	if ref.At.Time != nil && v.EndedBy(*ref.At.Time) {
		Warn(ctx, fmt.Sprintf("the version of %s at that time is no longer kept: this is version %d, "+
			"which ended earlier, at %s+00", name, v.Number, timetravel.FormatTime(v.Until)))
	} else if ref.At.Time != nil && v.Until.Truncate(time.Second).Equal(*ref.At.Time) {
		Warn(ctx, fmt.Sprintf("the time has whole seconds, and %s changed later in that second: this is version %d, "+
			"and SHOW HISTORY lists the others", name, v.Number))
	}
	return pl.tables.openVersion(ctx, v)
}

func (s *Tables) openVersion(ctx context.Context, v timetravel.Version) (*openVersion, error) {
	t, objects, err := s.snapshot().TableAt(ctx, v)
	if err != nil {
		s.stale = s.stale || errors.Is(err, cluster.ErrStaleSnapshot)
		return nil, err
	}
	s.hold(t)
	return &openVersion{v, t, objects}, nil
}

// WithUser returns a context whose versions name who has logged in, and any role that they have
// taken since.
func (s *Session) WithUser(ctx context.Context) context.Context {
	user, id := s.UserName(), s.Identity()
	if id.Role == noRole {
		id.Role = ""
	}
	role := cmp.Or(id.Role, id.User, user)
	if role == user { // a client with a token may log in under a name of any length
		return timetravel.WithUser(ctx, fmt.Sprintf("%.100s", user))
	}
	return timetravel.WithUser(ctx, fmt.Sprintf("%.100s as %.100s", user, role))
}

// shownVersions returns the versions that SHOW HISTORY lists for a written name, which may be "".
func (s *statement) shownVersions(written string) (timetravel.Timeline, error) {
	now := s.planner.tables.snapshot()
	if written == "" {
		all := now.Versions("")
		sorting.Stable(all, func(a, b timetravel.Version) int { return cmp.Compare(a.Name, b.Name) })
		return s.readableVersions("", all)
	}
	name, all, err := s.session.timeline(now, written)
	if err != nil {
		return nil, err
	} else if all == nil {
		Warn(s.ctx, name+" has no history: ALTER TABLE … SET (history = '7 days') gives a table one")
	}
	return s.readableVersions(name, all)
}

func (s *statement) showHistory(st *syntax.ShowHistory) (*Result, error) {
	versions, err := s.shownVersions(st.Table.Name)
	if err != nil {
		return nil, s.at(st.Table, err)
	}
	offset := ""
	if s.session.Settings().Dialect.Rules().SessionZones { // AT would read times without an offset in the zone
		offset = "+00"
	}
	var rows [][]any
	for _, v := range versions {
		var until, user any
		if v.User != "" {
			user = v.User
		}
		if !v.Until.IsZero() {
			until = timetravel.FormatTime(v.Until) + offset
		}
		began := timetravel.FormatTime(v.Time) + offset
		rows = append(rows, []any{
			names.Show(v.Name), int64(v.Number), began, until, v.Rows, v.Deleted, v.IsDropped(), user,
		})
	}
	r := table([]column.Field{
		{Name: "table", Type: column.String}, {Name: "version", Type: column.Int},
		{Name: "time", Type: column.String}, {Name: "until", Type: column.String},
		{Name: "rows", Type: column.Int}, {Name: "deleted", Type: column.Int}, {Name: "dropped", Type: column.Bool},
		{Name: "user", Type: column.String},
	}, rows...)
	r.Kinds.Set(2, sqltype.Instant)
	r.Kinds.Set(3, sqltype.Instant)
	return r, nil
}
