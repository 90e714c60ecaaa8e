package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/kernel"
)

// report writes the results as Markdown that is also easy to read in a terminal.
type report struct {
	out      io.Writer
	options  options
	means    []mean
	failures []string
}

// A mean sums up the lines of a suite in which eau2 is compared with DuckDB.
type mean struct {
	title          string
	lines, slower  int
	limit          float64 // a greater ratio counts as this one; 0 is no limit
	logs           float64 // the sum of those of the ratios
	worst          line
	eau2, peer     time.Duration
	peak, peerPeak int64
}

func (m *mean) add(l line) {
	if m.lines++; m.lines == 1 || l.ratio() < m.worst.ratio() {
		m.worst = l
	}
	if l.ratio() < 1 {
		m.slower++
	}
	m.logs += math.Log(min(l.ratio(), cmp.Or(m.limit, math.Inf(1))))
	m.eau2, m.peer = m.eau2+l.best[0].Took, m.peer+l.peer().Took
	m.peak, m.peerPeak = max(m.peak, l.best[0].Peak), max(m.peerPeak, l.peer().Peak)
}

func (m mean) geometric() float64 { return math.Exp(m.logs / float64(m.lines)) }

// peer returns the least time and the least memory of the sides after the first.
func (l line) peer() sample {
	best := l.best[1]
	for _, s := range l.best[2:] {
		best.Took, best.Peak = min(best.Took, s.Took), min(best.Peak, s.Peak)
	}
	return best
}

func (l line) ratio() float64 { return float64(l.peer().Took) / float64(l.best[0].Took) }

// nameWidth is that of a column with the names of queries.
const nameWidth = 24

// suite writes the table of a suite, with the lines that measure adds.
func (r *report) suite(s suite, measure func(add func(line, error)) error) {
	m, sides, name := mean{title: s.title + ", " + s.mode.title}, r.options.sides(s.mode), s.name+"/"+s.mode.name
	compared, onDisk := len(sides) == len(s.mode.sides), s.source.tables == nil && sides[0].Stored
	if s.mode.writes {
		m.limit = 10
	}
	showsCores := !r.options.cpu && (s.mode.writes || s.source.tables == nil)
	head := []string{"ms"}
	columns := func(suffix string) {
		for _, side := range sides {
			head = append(head, side.Name+suffix)
		}
	}
	columns("")
	if compared {
		head = append(head, "times faster")
	}
	if showsCores {
		columns(", cores busy")
	}
	columns(", MB")
	if onDisk {
		columns(", MB on disk")
	}
	fmt.Fprintf(r.out, "\n## %s (%s)\n\n", m.title, name)
	t, notes := newTable(r.out, nameWidth, head...), ""
	err := measure(func(l line, err error) {
		if err != nil {
			r.failures = append(r.failures, fmt.Sprintf("%s/%s: %v", name, l.Name, err))
			t.row(l.Name, "failed")
			return
		}
		row := []string{l.Name}
		for _, best := range l.best {
			row = append(row, milliseconds(best.Took))
		}
		if compared {
			row = append(row, fmt.Sprintf("%.2f", l.ratio()))
		}
		for i := 0; i < len(sides) && showsCores; i++ {
			row = append(row, ratioText(float64(l.best[i].CPU), float64(l.best[i].Took)))
		}
		for _, best := range l.best {
			row = append(row, fmt.Sprint(best.Peak/1e6))
		}
		for i := 0; i < len(sides) && onDisk; i++ {
			row = append(row, fmt.Sprintf("%.1f", float64(l.stored[i])/1e6))
		}
		if l.Statistics {
			row[0] += " †"
		} else if compared {
			m.add(l)
		}
		t.row(row...)
		if l.note != "" {
			notes += "\n" + l.note + "\n"
		}
	})
	fmt.Fprint(r.out, notes)
	if err != nil {
		r.failures = append(r.failures, fmt.Sprintf("%s: %v", name, err))
	}
	if m.lines > 0 {
		r.means = append(r.means, m)
	}
}

// summary writes what was measured, on what machine, and the means, from the worst to the best.
func (r *report) summary(ctx context.Context, out io.Writer) error {
	o, clock := r.options, "Clock"
	if o.cpu {
		clock = "Processor"
	}
	duck, err := duckVersion(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintln(r.out)
	fmt.Fprintf(out, "# eau2 and DuckDB, %d rows\n\n%s: eau2 %s, %s, DuckDB %s, on %s, with %s.\n", o.rows,
		time.Now().Format(time.DateOnly), version(), runtime.Version(), duck, machine(), kernel.Instructions())
	fmt.Fprintf(out, "%s time with %d threads, the best of up to %d runs; engine/internal/bench/doc.go describes the method.\n",
		clock, runtime.GOMAXPROCS(0), o.runs)
	fmt.Fprint(out, "Ratios are DuckDB's figure divided by eau2's: **below 1, eau2 is slower**, or takes more memory.\n",
		"Queries marked † can be answered from statistics, and are in none of the means.\n\n")
	slices.SortStableFunc(r.means, func(a, b mean) int { return cmp.Compare(a.geometric(), b.geometric()) })
	t := newTable(out, 54, "suite", "geometric mean", "by total time", "  slower", fmt.Sprintf("%28s", "worst query"), "peak memory")
	for _, m := range r.means {
		t.row(m.title, fmt.Sprintf("%.2f", m.geometric()), fmt.Sprintf("%.2f", float64(m.peer)/float64(m.eau2)),
			fmt.Sprintf("%d of %d", m.slower, m.lines), fmt.Sprintf("%s: %.2f", m.worst.Name, m.worst.ratio()),
			ratioText(float64(m.peerPeak), float64(m.peak)))
	}
	for _, failure := range r.failures {
		fmt.Fprintf(out, "\n**Failed, and in none of the means:** %s\n", failure)
		err = errFailed
	}
	return err
}

func milliseconds(d time.Duration) string {
	ms := d.Seconds() * 1e3
	if ms >= 100 {
		return fmt.Sprintf("%.0f", ms)
	}
	return fmt.Sprintf("%.3g", ms)
}

// A table is a Markdown table that is written row by row. The first column is text, and the others
// are numbers.
type table struct {
	out    io.Writer
	widths []int
}

// newTable writes the head of a table whose first column is at least first characters wide.
func newTable(out io.Writer, first int, head ...string) *table {
	t := &table{out, []int{max(first, len(head[0]))}}
	for _, h := range head[1:] {
		t.widths = append(t.widths, max(len(h), 7))
	}
	t.row(head...)
	fmt.Fprintf(out, "|%s|", strings.Repeat("-", t.widths[0]+2))
	for _, w := range t.widths[1:] {
		fmt.Fprintf(out, "%s:|", strings.Repeat("-", w+1))
	}
	fmt.Fprintln(out)
	return t
}

func (t *table) row(cells ...string) {
	fmt.Fprintf(t.out, "| %-*s |", t.widths[0], cells[0])
	for i, cell := range cells[1:] {
		fmt.Fprintf(t.out, " %*s |", t.widths[i+1], cell)
	}
	fmt.Fprintln(t.out)
}

// version returns the version of this source tree.
func version() string {
	out, err := exec.Command("git", "describe", "--tags", "--always", "--dirty").Output()
	if err != nil {
		return "of unknown version"
	}
	return strings.TrimSpace(string(out))
}

// machine returns the processor, the cores and the memory.
func machine() string {
	return fmt.Sprintf("%s, %d cores, %.0f GiB", procField("/proc/cpuinfo", "model name", runtime.GOARCH), runtime.NumCPU(),
		float64(procBytes("/proc/meminfo", "MemTotal"))/(1<<30))
}

// procBytes returns a size in a file of /proc, or 0 if there is none.
func procBytes(path, name string) int64 {
	var kilobytes int64
	_, _ = fmt.Sscan(procField(path, name, ""), &kilobytes)
	return kilobytes << 10
}

// procField returns the value of "name: value" in a file of /proc, or otherwise if there is none.
func procField(path, name, otherwise string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return otherwise
	}
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return otherwise
}
