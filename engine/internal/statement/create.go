package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// createTable makes a table of the rows of a query.
func (s *statement) createTable(st *sql.CreateTableAs) (*Result, error) {
	if st.IfNotExists && s.exists(st.Name.Name) {
		return done("%s exists already", st.Name.Name), nil
	}
	name, n, err := st.Name.Name, int64(0), error(nil)
	if st.Replace {
		name, n, err = s.replaceTable(st)
	} else {
		var rows *Result
		if rows, err = s.query(st.Query); err == nil {
			defer rows.Close()
			rows.End = nil // see restarting
			var w *load.Writer
			if w, err = s.NewWriter(s.ctx, name, "", rows.Columns, rows.OfResult()...); err == nil {
				s.warnings = append(s.warnings, w.LostTypes()...)
				n, err = save(s.ctx, w, rows)
			}
		}
	}
	if errors.Is(err, cluster.ErrTableExists) {
		if st.IfNotExists { // another node was faster
			return done("%s exists already", name), nil
		}
		err = s.at(st.Name, err)
	}
	if err != nil {
		return nil, err
	}
	r := done("%s: %s", name, plan.Plural(n, "row"))
	r.Affected, r.Warnings = n, s.underReplicated(name)
	s.warnNotTemporary(st.Name, st.Temporary)
	return r, nil
}

// replaceTable makes a table of the rows of a query, in the place of the one that has its name. If
// the query reads that one, the rows that others append meanwhile stay, as if they came afterwards.
func (s *statement) replaceTable(st *sql.CreateTableAs) (name string, n int64, err error) {
	if name, err = s.nameOf(st.Name.Name); err != nil {
		return "", 0, s.at(st.Name, err)
	}
	if err = s.isView(st.Name, false); err != nil {
		return "", 0, err
	}
	r, err := s.Node.Replacing(s.ctx, name)
	if err != nil {
		return "", 0, err
	}
	defer r.End()
	if s.retrying {
		if err := r.Hold(s.ctx); err != nil {
			return "", 0, err
		}
	}
	rows, err := s.query(st.Query)
	if err != nil {
		return "", 0, err
	}
	defer rows.Close()
	old := s.tables.reads(name)
	if old != nil {
		r.Read(old)
	}
	w, err := s.Replace(s.ctx, r, rows.Columns, rows.OfResult()...)
	if err != nil {
		return "", 0, err
	}
	defer w.Abort()
	s.warnings = append(s.warnings, w.LostTypes()...)
	if n, err = writeAll(s.ctx, w, rows); err != nil {
		return "", 0, err
	}
	if old != nil {
		err = s.addLater(r, w) // most of them, so that others wait for less
	}
	if err == nil {
		err = r.Hold(s.ctx)
	}
	if err == nil && old != nil {
		err = s.addLater(r, w)
	}
	if err != nil {
		return "", 0, err
	}
	return name, n, w.Commit(s.ctx)
}

// addLater adds the rows to w that others have appended to the old table. If w has other columns,
// the statement must be retried, to compute its rows from these, too.
func (s *statement) addLater(r *cluster.Replacement, w *load.Writer) error {
	t, err := r.Later(s.ctx)
	if t == nil || err != nil {
		return err
	}
	tables := s.newTables()
	tables.hold(t)
	rows := s.start(s.ctx, plan.NewScan(t), nil, tables, func() {})
	defer rows.Close()
	if !slices.Equal(rows.Columns, w.Fields()) {
		return cluster.ErrReplaced
	}
	_, err = writeAll(s.ctx, w, rows)
	return err
}

// warnNotTemporary warns that a table will not be dropped, although the statement says TEMPORARY.
func (s *statement) warnNotTemporary(table sql.Ref, temporary bool) {
	if temporary {
		s.warnings = append(s.warnings, fmt.Sprintf("there are no temporary tables: %s stays until you drop it", table.Name))
	}
}

func (s *statement) exists(name string) bool {
	return slices.ContainsFunc(s.Node.Tables(), func(t string) bool { return strings.EqualFold(t, name) })
}
