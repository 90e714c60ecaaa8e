package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/match"
)

const (
	maxShownWarnings = 5      // for a statement at the prompt
	maxKeptWarnings  = 10_000 // .watch may bring new ones for days
)

// warningLog has the warnings that the prompt may have left out.
type warningLog struct {
	latest  []string        // those of the last input that had any, for .warnings
	ofStart []string        // those of the files on the command line
	isStale bool            // there has been another input since
	ofFiles map[string]bool // those about files that the session has had
}

func (l *warningLog) add(warnings []string) {
	if l.isStale || len(l.latest) > maxKeptWarnings {
		l.latest, l.isStale = nil, false
	}
	if l.ofFiles == nil || len(l.ofFiles) > maxKeptWarnings {
		l.ofFiles = map[string]bool{}
	}
	for _, w := range warnings {
		if !slices.Contains(l.latest, w) {
			l.latest = append(l.latest, w)
		}
	}
}

// warn prints the warnings of a statement: all for a script, and a few at the prompt.
func (sh *shell) warn(warnings []string) {
	if len(warnings) == 0 {
		return
	}
	sh.warnings.add(warnings)
	if sh.quiet {
		sh.warnings.ofStart = append(sh.warnings.ofStart, warnings...)
	}
	omitted := 0
	if sh.interactive && sh.depth == 0 {
		fresh, repeated := sh.splitRepeated(warnings)
		shown := sh.chooseWarnings(fresh, maxShownWarnings-len(repeated))
		warnings, omitted = append(shown, repeated...), len(fresh)-len(shown)
	} else {
		sh.warnings.isStale = true
	}
	for _, w := range warnings {
		sh.note("warning: " + w)
	}
	if omitted > 0 {
		sh.note(fmt.Sprintf("and %d more; .warnings lists all", omitted))
	}
}

// splitRepeated takes out the warnings about files that the session has had before. It returns at
// most one line for them.
func (sh *shell) splitRepeated(warnings []string) (fresh, repeated []string) {
	var files []string
	for _, w := range warnings {
		file, _ := sh.placeOfWarning(w)
		if sh.warnings.ofFiles[w] {
			repeated, files = append(repeated, w), append(files, file)
			continue
		}
		fresh = append(fresh, w)
		if file != "" {
			sh.warnings.ofFiles[w] = true
		}
	}
	if len(repeated) < 2 {
		return fresh, repeated
	}
	where := files[0]
	if len(slices.Compact(files)) > 1 {
		where += ", …"
	}
	return fresh, []string{fmt.Sprintf("%s: %d warnings as before; .warnings lists them", where, len(repeated))}
}

var (
	fileAndLine = match.Regexp(`^(.+):\d+$`)
	// warningDetails matches that in which warnings of one kind differ.
	warningDetails = match.Regexp(`^.*?: (column .*?: )?|"(\\.|[^"])*"|\d+|[A-Z]+`)
)

// placeOfWarning returns the file with which a warning begins, or "". A node sends only the text.
func (sh *shell) placeOfWarning(warning string) (file string, hasLine bool) {
	place, _, found := strings.Cut(warning, ": ")
	if m := fileAndLine().FindStringSubmatch(place); found && m != nil {
		return m[1], true
	}
	isFile := sh.read[place] || strings.HasSuffix(place, "*") || fileformat.OfName(place) != nil
	if found && isFile {
		return place, false
	}
	return "", false
}

// chooseWarnings returns up to n warnings in their order. It prefers those that are not about a
// line, and then the first of each kind, so that many bad rows do not hide another loss.
func (sh *shell) chooseWarnings(all []string, n int) []string {
	var general, first, others []int
	kinds := map[string]bool{}
	for i, w := range all {
		kind := warningDetails().ReplaceAllString(w, "")
		switch _, hasLine := sh.placeOfWarning(w); {
		case kinds[kind]:
			others = append(others, i)
		case hasLine:
			first = append(first, i)
		default:
			general = append(general, i)
		}
		kinds[kind] = true
	}
	indexes := slices.Concat(general, first, others)[:min(n, len(all))]
	slices.Sort(indexes)
	var chosen []string
	for _, i := range indexes {
		chosen = append(chosen, all[i])
	}
	return chosen
}

func (sh *shell) dotWarnings(_ context.Context, args string) error {
	if args != "" {
		return errors.New(".warnings takes no arguments")
	}
	if sh.warnings.latest == nil {
		sh.note("there were no warnings")
	}
	for _, w := range sh.warnings.latest {
		sh.note("warning: " + w)
	}
	return nil
}
