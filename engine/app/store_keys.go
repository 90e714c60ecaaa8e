package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/cluster"
)

// A location is a key of package cluster under which the value of an application's key may be
// stored. A key has one on each node: the first at its home, and the others at the nodes that stand
// in for the home when it is lost, in an order that depends on the key's name. A key without a Home
// has its own name in all of them. Other names get a prefix:
//
//	\0run/RUN/NAME    a key of Key.ForRun
//	\0for/HOME/NAME   a key at a stand-in, which may have a key NAME of its own
//	\0hint/NODE/HASH  no key, but a hint for a lost node
const (
	internalPrefix = "\x00"
	runPrefix      = internalPrefix + "run/"
	standInPrefix  = internalPrefix + "for/"
	hintPrefix     = internalPrefix + "hint/"
)

// cutRun undoes Key.ForRun, and reports whether that has made k.
func cutRun(k Key) (plain Key, forRun bool) {
	k.Home, forRun = strings.CutSuffix(k.Home, Key{}.ForRun().Home)
	return k, forRun
}

// locations returns the locations of a key in their order.
func (s *Store) locations(k Key) (all []Key) {
	k, forRun := cutRun(k)
	scope, standIn := "", ""
	if forRun {
		scope = runPrefix + s.run.id + "/"
	}
	if k.Home != "" {
		all = append(all, Key{Name: scope + k.Name, Home: k.Home})
		standIn = standInPrefix + k.Home + "/"
	}
	for _, m := range cluster.Rank(s.run.members, k.Name) {
		if m.ID != k.Home {
			all = append(all, Key{Name: scope + standIn + k.Name, Home: m.ID})
		}
	}
	return all
}

// keyAt returns the key of a location, unless it has a hint or belongs to another run.
func (s *Store) keyAt(at Key) (k Key, ok bool) {
	name, forRun := strings.CutPrefix(at.Name, runPrefix+s.run.id+"/")
	if strings.HasPrefix(name, runPrefix) || strings.HasPrefix(name, hintPrefix) {
		return k, false
	}
	k = Key{Name: name, Home: at.Home}
	if rest, ok := strings.CutPrefix(name, standInPrefix); ok {
		k.Home, k.Name, _ = strings.Cut(rest, "/")
	}
	if forRun {
		k = k.ForRun()
	}
	return k, true
}

// checkName refuses the names that package cluster would, but for the prefix of a location.
func checkName(name string) error {
	switch {
	case name == "":
		return errors.New("the name is empty")
	case !utf8.ValidString(name):
		return errors.New("the name is not UTF-8")
	}
	return nil
}

// describe returns a key as NAME@NODE.
func (s *Store) describe(k Key) string {
	k, _ = cutRun(k)
	return s.withNames(k.String())
}

// withNames replaces the ids of nodes in a text by their names.
func (s *Store) withNames(text string) string {
	for _, m := range s.run.members {
		text = strings.ReplaceAll(text, m.ID, m.String())
	}
	return text
}

// keyError is the error of a call of a Store.
type keyError struct {
	message string
	causes  []error
}

func (e *keyError) Error() string   { return e.message }
func (e *keyError) Unwrap() []error { return e.causes }

// fail returns an error that says what failed for k, in the application's terms. Package cluster
// speaks of locations and ids, also in the errors of other nodes, of which only the text is left.
func (s *Store) fail(op string, k Key, cause error) error {
	if cause == nil {
		return nil
	}
	text := cause.Error()
	for _, at := range slices.Concat(s.locations(k), []Key{k}) {
		for _, op := range []string{"put", "get", "delete", "list"} {
			text = strings.ReplaceAll(text, op+" key "+at.String()+": ", "")
			text = strings.ReplaceAll(text, op+" key "+at.String()+", ", "")
		}
	}
	return &keyError{fmt.Sprintf("%s key %s: %s", op, s.describe(k), s.withNames(text)), []error{cause}}
}

// errNoHome returns the error for a key without a value whose home is lost.
func (s *Store) errNoHome(home string) error {
	why := fmt.Sprintf("node %s is not in this run", home)
	if i := s.run.indexOf(home); i >= 0 {
		why = fmt.Sprintf("node %s (index %d) %v", s.run.members[i], i, ErrNodeGone)
	}
	causes := []error{ErrNoValue, ErrNodeGone, cluster.ErrNoNode, cluster.ErrUnavailable}
	return &keyError{fmt.Sprintf("%v, and %s", ErrNoValue, why), causes}
}
