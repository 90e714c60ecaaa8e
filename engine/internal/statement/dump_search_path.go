package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A macro looks up names in the search path of its caller, and stores none. So a dump has to find a
// path in which the macro, or a view that calls it, can be created.

// pathBinding is a search path, and the objects that a statement uses in it.
type pathBinding struct {
	path string // "" is the initial one
	uses []askedTable
}

// searchPaths returns the paths to try. The format layout adds public to a list of schemas.
func (d *dump) searchPaths(layout string) []string {
	var own, others []string
	current := d.session.searchPath()
	for _, name := range d.now().Tables() {
		switch kind, schema := names.KindOf(name); {
		case kind != names.Schema, names.IsTemp(schema):
		case slices.Contains(current, schema):
			own = append(own, sqltext.DoubleQuote(schema))
		default:
			others = append(others, sqltext.DoubleQuote(schema))
		}
	}
	paths, lists := []string{""}, slices.Concat(own, others)
	if len(lists) > 1 {
		lists = append(lists, strings.Join(lists, ", "))
	}
	for _, list := range lists {
		paths = append(paths, fmt.Sprintf(layout, list))
	}
	return paths
}

// findPath returns the first of the searchPaths in which bind succeeds without temporary objects.
func (d *dump) findPath(layout string, bind func() error) (_ pathBinding, first error) {
	pl := d.planner
	defer func(own *Session) { pl.session = own }(pl.session)
	for _, path := range d.searchPaths(layout) {
		pl.session, pl.asked = d.session.withSearchPath(path), nil
		err := bind()
		if err == nil {
			return pathBinding{path, pl.asked}, nil
		}
		first = cmp.Or(first, err)
	}
	return pathBinding{}, first
}

// addInPath adds the objects that a statement uses, and then the statement in its search path.
func (d *dump) addInPath(found pathBinding, mode scriptMode, text string) error {
	if found.path == "" {
		d.add(mode, text)
		return nil
	}
	for _, used := range found.uses {
		if used.table == nil {
			continue
		}
		if err := d.addObject(used.table.Name()); err != nil {
			return err
		}
	}
	d.add(mode, "SET search_path = "+found.path)
	d.add(mode, text)
	d.add(mode, "RESET search_path")
	return nil
}

// withSearchPath returns a session with the role and the settings of s, but with another search
// path and no temporary objects.
func (s *Session) withSearchPath(path string) *Session {
	values := slices.Concat(*cmp.Or(s.set.values.Load(), &none), *cmp.Or(s.Tx.assigned(), &none))
	values = values.with(syntax.Assignment{Name: "search_path", Value: path})
	own := s.Fork()
	own.Tx, own.set.login, own.set.ofRole = nil, s.set.login, s.set.ofRole
	own.set.values.Store(&values)
	return own
}
