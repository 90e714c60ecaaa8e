package compare

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// change is one difference between what the release and the program under test make of a load.
type change struct {
	of          aspect
	before, now string // "" for a warning or an error that only the other has
	// isLikeCopy says that an INSERT now does what a COPY of its files does in this aspect.
	isLikeCopy bool
	// isLikeCSV says the same of the strings of a Parquet file, and a CSV file with them.
	isLikeCSV bool
	// errorOfCopy is the error of a COPY of the files of an INSERT, if it has one.
	errorOfCopy string
}

type aspect string

const (
	ofValues  aspect = "values"
	ofWarning aspect = "warning"
	ofError   aspect = "error"
	ofTime    aspect = "time"
)

// loaded is the result of a load.
type loaded struct {
	rows, warnings []string
	err            string
}

// without returns the texts that others lack.
func without(texts, others []string) []string {
	texts = slices.Clone(texts)
	for _, other := range others {
		if i := slices.Index(texts, other); i >= 0 {
			texts = slices.Delete(texts, i, i+1)
		}
	}
	return texts
}

var digits = regexp.MustCompile(`\d+`)

func hasSameWords(a, b string) bool {
	return digits.ReplaceAllString(a, "") == digits.ReplaceAllString(b, "")
}

var example = regexp.MustCompile(`such as "([^"]*)"`)

// hasOtherExample reports whether two warnings differ only in the value that they show.
func hasOtherExample(a, b string) bool {
	return a != b && example.ReplaceAllString(a, "") == example.ReplaceAllString(b, "")
}

// changesBetween returns the differences of two results. Warnings that differ only in numbers or
// examples, or are reworded, are one change, and others are two.
func changesBetween(before, now loaded) (all []change) {
	if now.err != "" {
		return []change{{of: ofError, now: now.err}}
	}
	if !slices.Equal(before.rows, now.rows) {
		first := func(rows []string) string {
			if len(rows) > 2 {
				return fmt.Sprintf("%s; … (%d rows)", rows[0], len(rows))
			}
			return cmp.Or(strings.Join(rows, "; "), "no such row")
		}
		all = append(all, change{
			of: ofValues, before: first(without(before.rows, now.rows)), now: first(without(now.rows, before.rows)),
		})
	}
	added := without(now.warnings, before.warnings)
	for _, gone := range without(before.warnings, now.warnings) {
		c := change{of: ofWarning, before: gone}
		isAlike := func(w string) bool {
			return hasSameWords(gone, w) || hasOtherExample(gone, w) || isReworded(gone, w)
		}
		if i := slices.IndexFunc(added, isAlike); i >= 0 {
			c.now = added[i]
			added = slices.Delete(added, i, i+1)
		}
		all = append(all, c)
	}
	for _, w := range added {
		all = append(all, change{of: ofWarning, now: w})
	}
	return all
}

// agrees reports whether a change has made the result of a load more like another result.
func (c change) agrees(now, other loaded) bool {
	if other.err != "" || !slices.Equal(now.rows, other.rows) {
		return false
	}
	own, others := withoutPlaces(now.warnings...), withoutPlaces(other.warnings...)
	isAdded := c.of == ofWarning && slices.Contains(others, withoutPlaces(c.now)[0])
	return c.of == ofValues || isAdded || c.dropsWarning("") && len(without(others, own)) == 0
}

var readerInAdvice = regexp.MustCompile(`read_\w+\(…, `)

// withoutPlaces also writes the options in advice as for a COPY.
func withoutPlaces(warnings ...string) (all []string) {
	for _, w := range warnings {
		w = readerInAdvice.ReplaceAllString(w, "WITH (")
		all = append(all, places.ReplaceAllString(w, ""))
	}
	return all
}

// findings groups the changes of loads. Several goroutines may add to it.
type findings struct {
	mu       sync.Mutex
	groups   map[string]*group
	intended map[string]int // the number of changes, by the words of an intention
}

// group has the loads with the same subject that have changed in the same way.
type group struct {
	loads   []*load
	changes []change // those of the first load
}

// places matches what differs between the messages for one fault in several formats.
var places = regexp.MustCompile(`f[\d*]\.\w+(\.gz)?(:\d+)?|(line|row|byte|column) \d+`)

// add adds the changes of a load, and reports whether all are intended.
func (f *findings) add(l *load, changes []change) (areIntended bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.groups == nil {
		f.groups, f.intended = map[string]*group{}, map[string]int{}
	}
	var others []change
	key := l.subject()
	for _, c := range changes {
		if i := slices.IndexFunc(intentions, func(in intention) bool { return in.covers(l, c) }); i >= 0 {
			f.intended[intentions[i].words]++
			continue
		}
		others, key = append(others, c), key+places.ReplaceAllString(fmt.Sprint("\n", c.of, c.before, c.now), "")
	}
	if others == nil {
		return true
	}
	g := cmp.Or(f.groups[key], &group{})
	if g.loads = append(g.loads, l); l.number <= g.loads[0].number {
		g.changes = others
	}
	slices.SortFunc(g.loads, func(a, b *load) int { return a.number - b.number })
	f.groups[key] = g
	return false
}

// String lists the groups by their subjects.
func (f *findings) String() string {
	var b strings.Builder
	subject := ""
	for _, key := range slices.Sorted(maps.Keys(f.groups)) {
		g := f.groups[key]
		if own := g.loads[0].subject(); own != subject {
			subject = own
			fmt.Fprintf(&b, "\n%s\n", subject)
		}
		fmt.Fprintf(&b, "  LOAD=%d (%d): %s\n", g.loads[0].number, len(g.loads), g.traits())
		for _, c := range g.changes {
			if c.before != "" {
				fmt.Fprintf(&b, "    - %s: %s\n", c.of, c.before)
			}
			if c.now != "" {
				fmt.Fprintf(&b, "    + %s: %s\n", c.of, c.now)
			}
		}
	}
	return b.String()
}

// traits lists the values that each trait has in the group.
func (g *group) traits() string {
	values := make([][]string, len(g.loads[0].traits()))
	for _, l := range g.loads {
		for i, value := range l.traits() {
			values[i] = append(values[i], value)
		}
	}
	var lists []string
	for _, all := range values {
		slices.Sort(all)
		lists = append(lists, strings.Join(slices.Compact(all), " "))
	}
	return strings.Join(lists, " | ")
}
