package main

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine"
)

// A statement shows its progress after progressDelay, and then at most once per progressInterval.
const (
	progressDelay    = 500 * time.Millisecond
	progressInterval = 100 * time.Millisecond
)

// progressBar shows on the last line of a terminal how far a statement is. It is drawn when the
// engine reports, from any goroutine, and never after close.
type progressBar struct {
	w     io.Writer // nil without a terminal: nothing is drawn
	width func() int

	mu     sync.Mutex
	drawn  time.Duration // elapsed time when it was last drawn, or 0
	closed bool
}

// update draws the bar if it is time to.
func (p *progressBar) update(at engine.Progress) {
	if p.w == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || at.Elapsed < progressDelay || p.drawn > 0 && at.Elapsed < p.drawn+progressInterval {
		return
	}
	p.drawn = at.Elapsed
	io.WriteString(p.w, "\r"+progressLine(at, p.width()-1)+"\x1b[K")
}

// close removes the bar permanently. It may be called twice.
func (p *progressBar) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closed && p.drawn > 0 {
		io.WriteString(p.w, "\r\x1b[K")
	}
	p.closed = true
}

// progressLine returns the progress as text of at most width columns. It leaves out what does not
// fit.
func progressLine(at engine.Progress, width int) string {
	line := at.Statement
	if len(line) > width {
		line = ""
	}
	for _, part := range progressParts(at) {
		next := strings.TrimPrefix(line+"  "+part, "  ")
		if len(next) > width {
			continue
		}
		line = next
	}
	return line
}

// progressParts returns what is known of: percent and bar, remaining time, rows, bytes, rate, and
// elapsed time. For a query they say how much it has read; how long grouping and sorting will then
// take is not known.
func progressParts(at engine.Progress) (parts []string) {
	seconds, elapsed := at.Elapsed.Seconds(), roundDuration(at.Elapsed.Round(100*time.Millisecond))
	rows := shortCount(float64(at.Rows)) + " rows"
	if at.Waiting == "lock" {
		return []string{"waiting for a lock", elapsed, "(see SHOW ALL QUERIES)"}
	} else if at.Waiting != "" {
		return []string{"waiting for " + at.Waiting, elapsed, "(see SHOW QUERIES)"}
	}
	done := -1.0 // the fraction of the work that is done, or -1 if it is not known
	switch {
	case at.Total > 0:
		done = min(1, float64(at.Bytes)/float64(at.Total))
	case (at.Statement == "BACKUP" || at.Statement == "RESTORE") && at.TotalRows > 0:
		done = min(1, float64(at.Rows)/float64(at.TotalRows))
	}
	switch {
	case done >= 0:
		parts = append(parts, percent(done), bar(done))
		if done > 0 && done < 1 {
			left := time.Duration(seconds / done * (1 - done) * float64(time.Second))
			parts = append(parts, max(time.Second, left.Round(time.Second)).String()+" to go")
		}
	case at.TotalRows > 0 && at.Rows >= at.TotalRows:
		return []string{rows + " read", "computing the result", elapsed}
	case at.TotalRows > 0:
		done := float64(at.Rows) / float64(at.TotalRows)
		parts = append(parts, percent(done)+" read", bar(done))
	}
	if at.Rows > 0 {
		parts = append(parts, rows)
	}
	if at.Bytes > 0 {
		parts = append(parts, byteSize(at.Bytes))
		if seconds > 0 {
			parts = append(parts, byteSize(int64(float64(at.Bytes)/seconds))+"/s")
		}
	} else if at.Rows > 0 && seconds > 0 {
		parts = append(parts, shortCount(float64(at.Rows)/seconds)+" rows/s")
	}
	return append(parts, elapsed)
}

func percent(done float64) string { return fmt.Sprintf("%3d%%", int(done*100)) }

func bar(done float64) string {
	const width = 20
	filled := int(done * width)
	return "[" + strings.Repeat("#", filled) + strings.Repeat(".", width-filled) + "]"
}

// shortCount returns 12.3 M for 12300000.
func shortCount(n float64) string {
	for _, unit := range []string{"", " k", " M", " G"} {
		if n < 999.5 {
			return threeDigits(n, unit == "") + unit
		}
		n /= 1000
	}
	return threeDigits(n, false) + " T"
}

// threeDigits returns 1.23, 12.3 or 123.
func threeDigits(n float64, whole bool) string {
	switch {
	case whole || n >= 99.95:
		return fmt.Sprintf("%.0f", n)
	case n >= 9.995:
		return fmt.Sprintf("%.1f", n)
	}
	return fmt.Sprintf("%.2f", n)
}

// byteSize returns 1.50 MB for 1500000.
func byteSize(n int64) string {
	if n < 1000 {
		return itoa(n) + " B"
	}
	return shortCount(float64(n)) + "B"
}

// roundDuration returns a time with the digits that matter.
func roundDuration(d time.Duration) string {
	switch {
	case d < time.Millisecond:
		return d.Round(time.Microsecond).String()
	case d < time.Second:
		return d.Round(100 * time.Microsecond).String()
	case d < time.Minute:
		return d.Round(100 * time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}
