package statement

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// loadTally is the outcome of loading some files.
type loadTally struct {
	files, rows int64
	dropped     int64 // rows
	mismatches  int64 // values that became NULL
	warnings    []fileWarning
	unshown     int64 // the warnings beyond maxFileWarnings
	failures    []error
	checksum    uint64 // only in the tally of a single file
}

// fileWarning is a warning about one file.
type fileWarning struct {
	text    string
	key     string // the text without the name of the file
	further int64  // the other files that it stands for
}

const (
	maxFileWarnings  = 100
	maxAlikeWarnings = 5 // of those that differ only in the file
)

func (t *loadTally) add(more loadTally) {
	t.files += more.files
	t.rows += more.rows
	t.dropped += more.dropped
	t.mismatches += more.mismatches
	t.unshown += more.unshown
	t.failures = append(t.failures, more.failures...)
	for _, w := range more.warnings {
		t.addWarning(w)
	}
}

// warn adds the warnings about a file.
func (t *loadTally) warn(file string, texts ...string) {
	for _, text := range texts {
		t.addWarning(fileWarning{text: text, key: strings.Replace(text, file, "", 1)})
	}
}

func (t *loadTally) addWarning(w fileWarning) {
	alike, last := 0, 0
	for i, old := range t.warnings {
		if old.text == w.text {
			return
		} else if old.key == w.key {
			alike, last = alike+1, i
		}
	}
	switch {
	case alike < maxAlikeWarnings && len(t.warnings) < maxFileWarnings:
		t.warnings = append(t.warnings, w)
	case alike > 0:
		t.warnings[last].further += 1 + w.further
	default:
		t.unshown += 1 + w.further
	}
}

// lines returns the warnings. If some are not shown, the totals come last.
func (t *loadTally) lines() (lines []string) {
	showsAll := t.unshown == 0
	for _, w := range t.warnings {
		if w.further > 0 {
			w.text += "; likewise in " + plan.Plural(w.further, "further file")
			showsAll = false
		}
		lines = append(lines, w.text)
	}
	if t.unshown > 0 {
		lines = append(lines, "the files have "+plan.Plural(t.unshown, "further warning"))
	}
	if showsAll {
		return lines
	}
	return append(lines, t.totals()...)
}

// totals returns a line about what all files have lost, or nil if that is nothing.
func (t *loadTally) totals() []string {
	if t.dropped == 0 && t.mismatches == 0 {
		return nil
	}
	return []string{fmt.Sprintf("in all files: %s dropped, and %s became NULL",
		plan.Plural(t.dropped, "row"), plan.Plural(t.mismatches, "value"))}
}
