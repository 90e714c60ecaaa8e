package statement

import (
	"context"
	"fmt"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// loadedFiles returns the record of a table. A transaction does not come to depend on it.
func (s *statement) loadedFiles(name string) (loaded.Files, error) {
	t, err := s.peek(name)
	if err != nil {
		return loaded.Files{}, err
	}
	defer t.Release()
	return t.LoadedFiles(), nil
}

// addLoadedFiles adds to the record of a table. The error is ErrConflict if that has one of the
// files.
func addLoadedFiles(ctx context.Context, tx *cluster.Tx, name string, added loaded.Files) error {
	if added.Len() == 0 {
		return nil
	}
	return tx.ChangeLoadedFiles(ctx, name, func(files *loaded.Files) error {
		for id, f := range added.All() {
			if files.Has(id) {
				return fmt.Errorf("%w: another statement has loaded %s meanwhile", cluster.ErrConflict, id)
			}
			files.Set(id, f)
		}
		return nil
	})
}

// copyLoadedFiles gives its record to a table that has been copied.
func (b *fullBackup) copyLoadedFiles(ctx context.Context, name string, files loaded.Files) error {
	tx := b.to.Begin()
	defer tx.Rollback()
	if err := addLoadedFiles(ctx, tx, name, files); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

// HasLoadedFiles reports whether a table that was not handed over has a record of files.
func (h *HeldTables) HasLoadedFiles() bool {
	for _, t := range h.tables {
		if t.LoadedFiles().Len() > 0 {
			return true
		}
	}
	return false
}

// warnOfLostFiles warns if a table with a record is about to be replaced.
func (s *statement) warnOfLostFiles(name string) {
	if s.now().LoggedSchema(name) == nil {
		return
	}
	if files, _ := s.loadedFiles(name); files.Len() > 0 { // a damaged table can be replaced, too
		Warn(s.ctx, name+" loses its record of loaded files: LOAD … WITH (once) loads them again")
	}
}

// forgetFiles runs ALTER TABLE … FORGET FILES.
func (s *statement) forgetFiles(tx *cluster.Tx, name string, st *syntax.AlterTable) (*Result, error) {
	pattern, err := match.Compile(st.ForgetFiles, `\`)
	if err != nil {
		return nil, err
	}
	var count int64
	err = tx.ChangeLoadedFiles(s.ctx, name, func(files *loaded.Files) error {
		for id := range files.All() {
			if pattern.Match(id) {
				files.Delete(id)
				count++
			}
		}
		return nil
	})
	if err != nil {
		return nil, s.at(st.Table, err)
	}
	return done("%s: %s forgotten", name, plan.Plural(count, "file")), nil
}

// LoadedFiles implements sql.Inspector.
func (pl *planner) LoadedFiles(of plan.Table) (*plan.Values, error) {
	t, ok := of.(*cluster.Table)
	if !ok || t.View() != "" {
		return nil, sqlstate.New(sqlstate.WrongObjectType, "only a stored table has loaded files")
	}
	number, instant := sqltype.Type{Storage: column.Int}, sqltype.NewType(column.String, sqltype.Instant)
	v := &plan.Values{}
	v.Add("file", textType)
	v.Add("size", number)
	v.Add("modified", instant)
	v.Add("etag", textType)
	v.Add("rows", number)
	v.Add("loaded_at", instant)
	pl.uncacheable = true
	if pl.hidesRows {
		return v, nil
	}
	const timesBytes = 64
	rowBytes := int64(len(v.Columns))*int64(unsafe.Sizeof(column.Value{})) + timesBytes
	texts, bytes := &pl.tables.texts, rowBytes*int64(t.LoadedFiles().Len())
	if err := texts.memory.Grow(bytes, "the rows of LOADED_FILES"); err != nil {
		return nil, err
	}
	texts.reserved += bytes
	for id, f := range t.LoadedFiles().All() {
		etag := column.Value{Type: column.String, Valid: f.ETag != "", Str: f.ETag}
		v.Rows = append(v.Rows, []column.Value{
			column.StringValue(id), column.IntValue(f.Size), instantOfMicros(f.Modified), etag,
			column.IntValue(f.Rows), instantOfMicros(f.Time),
		})
	}
	return v, nil
}

// instantOfMicros returns a time as a TIMESTAMPTZ stores it, or NULL for 0.
func instantOfMicros(micros int64) column.Value {
	if micros == 0 {
		return column.Null(column.String)
	}
	return column.StringValue(timetravel.FormatTime(time.UnixMicro(micros).UTC()))
}
