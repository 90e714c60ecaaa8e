package compare

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// outcome is what a program has made of an input.
type outcome struct {
	program   string
	rows      [][]engine.Value // sorted, unless their order is defined
	warnings  []string
	err       error
	cpu       time.Duration
	isStopped bool // it has passed its limit of CPU time, and has neither rows nor an error
}

func (o outcome) hasAnswer() bool { return o.err == nil && !o.isStopped }

func (o outcome) String() string {
	switch {
	case o.isStopped:
		return fmt.Sprintf("%s: stopped after %d ms", o.program, o.cpu.Milliseconds())
	case o.err != nil:
		return fmt.Sprintf("%s: %v", o.program, o.err)
	}
	return fmt.Sprintf("%s: %d rows in %d ms", o.program, len(o.rows), o.cpu.Milliseconds())
}

// trial runs one input on one program, and stops it after so much CPU time.
type trial func(limit time.Duration) outcome

// verdict is the result of a comparison.
type verdict string

const (
	same            verdict = "the same"
	releasesDiffer  verdict = "like one of the releases, which differ"
	asIntended      verdict = "changed as intended"
	releasesFail    verdict = "an error only in the releases"
	allFail         verdict = "an error in all programs"
	releasesAreSlow verdict = "too slow in the releases"

	changedAnswer verdict = "A CHANGED ANSWER"
	newError      verdict = "A NEW ERROR"
	slower        verdict = "SLOWER"
	wrongPages    verdict = "WRONG PAGES"
)

func (v verdict) isFinding() bool {
	return slices.Contains([]verdict{changedAnswer, newError, slower, wrongPages}, v)
}

const (
	releaseLimit = 200 * time.Millisecond  // a release that needs more is not compared
	testedLimit  = 1500 * time.Millisecond // it only bounds the figure in a report
	repeats      = 3                       // further measurements before an input is called slower
)

// allowance returns the CPU time that an input may take if the faster release takes so much.
func allowance(fastest time.Duration) time.Duration { return 3*fastest + 20*time.Millisecond }

// judge compares the program under test with releases. Its text has the figures of all programs.
func judge(tested trial, releases []trial) (verdict, string) {
	var before []outcome
	fastest := releaseLimit
	for _, release := range releases {
		o := release(min(releaseLimit, allowance(fastest)))
		before = append(before, o)
		if o.hasAnswer() {
			fastest = min(fastest, o.cpu)
		}
	}
	if !slices.ContainsFunc(before, outcome.hasAnswer) {
		if slices.ContainsFunc(before, func(o outcome) bool { return o.isStopped }) {
			return releasesAreSlow, figures(before...)
		}
		now := tested(testedLimit)
		if now.err != nil {
			return allFail, figures(append(before, now)...)
		}
		return releasesFail, figures(append(before, now)...)
	}
	now := tested(testedLimit)
	if v, _ := weigh(now, before); v == changedAnswer {
		for i, o := range before {
			if o.isStopped {
				before[i] = releases[i](testedLimit)
			}
		}
	}
	v, details := weigh(now, before)
	// Noise only adds time, so the least of several measurements counts.
	for i := 0; i < repeats && v == slower; i++ {
		now = faster(now, tested(2*allowance(fastest)))
		v, details = weigh(now, before)
	}
	return v, figures(append(before, now)...) + details
}

// faster returns the better of two measurements. If both were stopped, the longer one says more.
func faster(first, second outcome) outcome {
	if second.isStopped || second.hasAnswer() && first.hasAnswer() && first.cpu < second.cpu {
		return first
	}
	return second
}

// weigh judges outcomes, of which at least one release has an answer. If the releases differ, one
// of them is wrong: then either answer passes, and the time of the other does not count.
func weigh(now outcome, before []outcome) (v verdict, details string) {
	if now.err != nil {
		return newError, ""
	}
	if now.isStopped {
		return slower, ""
	}
	v = same
	var times []time.Duration
	for _, o := range before {
		if !o.hasAnswer() {
			continue
		}
		if err := enginetest.SameRows(now.rows, o.rows); err != nil {
			v, details = releasesDiffer, fmt.Sprintf("\nagainst %s: %v", o.program, err)
		} else {
			times = append(times, o.cpu)
		}
	}
	switch {
	case times == nil:
		return changedAnswer, details
	case now.cpu > allowance(slices.Min(times)):
		return slower, details
	}
	return v, details
}

func figures(outcomes ...outcome) string {
	var lines []string
	for _, o := range outcomes {
		lines = append(lines, o.String())
	}
	return strings.Join(lines, "\n")
}

// judgePages checks that the first page of a query and the rest have each of its rows once.
func judgePages(q query, run func(query) outcome) (verdict, string) {
	first, rest := q, q
	first.sql += fmt.Sprint(" LIMIT ", q.page)
	rest.sql += fmt.Sprint(" OFFSET ", q.page)
	whole, a, b := run(q), run(first), run(rest)
	details := fmt.Sprintf("all rows, LIMIT %d, and OFFSET %[1]d:\n%s", q.page, figures(whole, a, b))
	if !whole.hasAnswer() {
		return same, "" // that is for judge to say
	}
	if !a.hasAnswer() || !b.hasAnswer() {
		return wrongPages, details
	}
	if err := enginetest.SameRows(sorted(slices.Concat(a.rows, b.rows)), whole.rows); err != nil {
		return wrongPages, details + "\n" + err.Error()
	}
	return same, ""
}

// sorted sorts rows. Floats cannot upset the order, since the keys of a group come before them.
func sorted(rows [][]engine.Value) [][]engine.Value {
	slices.SortFunc(rows, func(a, b []engine.Value) int { return slices.CompareFunc(a, b, engine.Value.Compare) })
	return rows
}
