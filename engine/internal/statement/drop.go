package statement

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// drop drops all tables, views or macros of st, or none. Without a majority, where a transaction
// changes only one table, it checks all names and then drops them in turn.
func (s *statement) drop(st *sql.Drop) (*Result, error) {
	if len(st.Names) == 1 || !s.core.Node.CanCommit(s.ctx) {
		return s.dropInTurn(st)
	}
	first := slices.MinFunc(st.Names, func(a, b sql.Ref) int { return strings.Compare(a.Name, b.Name) })
	return s.changeWith((*cluster.Tx).LockLocal, first, func(*cluster.Tx, string) (*Result, error) { return s.dropInTurn(st) })
}

// dropInTurn drops in the order of the names, so that two statements do not wait for each other.
func (s *statement) dropInTurn(st *sql.Drop) (*Result, error) {
	var dropped, missing []string
	refs := map[string]sql.Ref{}
	for _, ref := range st.Names {
		name, err := s.nameToDrop(st, ref)
		switch {
		case errors.Is(err, cluster.ErrNoTable) && st.IfExists:
			missing = append(missing, ref.Name)
		case err != nil:
			return nil, s.dropError(st, ref, err)
		default:
			refs[name] = ref
		}
	}
	for _, name := range slices.Sorted(maps.Keys(refs)) {
		err := s.core.Node.Drop(s.ctx, name)
		switch {
		case errors.Is(err, cluster.ErrNoTable) && st.IfExists:
			missing = append(missing, refs[name].Name)
		case err != nil && dropped != nil && cluster.TxOf(s.ctx) == nil:
			// The error has no cause, because a retry would not find the tables that are gone.
			return nil, sql.NewCodedError(sqlstate.Of(err), s.text, refs[name].Pos, err.Error()+"; dropped before that: "+strings.Join(dropped, ", "), "", nil)
		case err != nil:
			return nil, s.dropError(st, refs[name], err)
		default:
			dropped = append(dropped, strings.TrimPrefix(name, sql.MacroPrefix))
		}
	}
	var parts []string
	if dropped != nil {
		parts = append(parts, strings.Join(dropped, ", ")+" dropped")
	}
	if missing != nil {
		parts = append(parts, "there was no "+strings.Join(missing, ", "))
	}
	return done("%s", strings.Join(parts, "; ")), nil
}

// nameToDrop returns the name in the catalogue of what ref stands for in st.
func (s *statement) nameToDrop(st *sql.Drop, ref sql.Ref) (name string, err error) {
	if st.Macro {
		name = sql.MacroName(ref.Name)
	} else if name, err = s.nameOf(ref.Name); err == nil {
		err = s.isView(ref, st.View)
	}
	if err == nil && len(st.Names) > 1 && !s.core.Node.SnapshotOf(s.ctx).Has(name) { // Drop checks a single one
		err = cluster.ErrNoTable
	}
	return name, err
}

func (s *statement) dropError(st *sql.Drop, ref sql.Ref, err error) error {
	if st.Macro && errors.Is(err, cluster.ErrNoTable) {
		return sql.NewError(s.text, ref.Pos, "unknown macro "+ref.Name, "SHOW FUNCTIONS lists the macros, too", err)
	}
	return s.at(ref, err)
}
