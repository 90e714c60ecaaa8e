package main

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/jedib0t/go-pretty/v6/text"
)

// view paints the line being edited. It stands between readline and the terminal, because readline
// miscounts wide characters, moves one column for each character, and cannot show a line break.
// readline works for a terminal of endless width (readlineWidth). From its output the view only
// learns that a line ended, that a search is going on, or that a bell should ring.
type view struct {
	w     io.Writer
	size  func() (width, height int)
	color bool

	mu     sync.Mutex
	active bool // a line is being edited
	prompt string
	line   []rune
	pos    int
	status string // the search status, shown below the line
	row    int    // row of the cursor, counted from the first painted row
}

// readlineWidth is the width of the terminal for readline, so that no line ever wraps.
const readlineWidth = 1 << 20

// eraseBelow erases the screen from the row of the cursor on. The cursor must be at the start of
// its row. The blank moves it away from the corner of the screen: erasing from there would erase
// the whole screen, which tmux keeps in its scrollback. Erasing the end of each row would also
// work, but tmux would then think that rows that were once full continue in the next one, and join
// them when its width changes.
const eraseBelow = " \x1b[J\r"

// begin starts a new line.
func (v *view) begin(prompt string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.active, v.prompt, v.line, v.pos, v.status, v.row = true, prompt, nil, 0, "", 0
}

// current returns the line that was last shown, and the position of the cursor.
func (v *view) current() (line []rune, pos int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.line), v.pos
}

// show paints a line with the cursor before its character pos.
func (v *view) show(line []rune, pos int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.line, v.pos = append(v.line[:0], line...), pos
	v.paint()
}

// repaint paints the line, also after the width of the terminal has changed.
func (v *view) repaint() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.active {
		return
	}
	// The terminal has wrapped the line again, which moved the cursor.
	_, v.row, _ = v.rows()
	v.paint()
}

// printAbove writes text and paints the line again below it.
func (v *view) printAbove(text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	pos := v.pos
	v.pos = len(v.line)
	v.paint()
	io.WriteString(v.w, "\r\n"+text)
	v.pos, v.row = pos, 0
	v.paint()
}

// restore paints the line after another program used the screen.
func (v *view) restore() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.row = 0
	v.paint()
}

// Write handles the output of readline.
func (v *view) Write(b []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	content := string(b)
	switch {
	case strings.HasPrefix(content, string(runePrompt)):
		if line, ended := strings.CutSuffix(content[len(string(runePrompt)):], "\n"); ended {
			v.finish(line)
		} else if v.status != "" {
			v.status = ""
			v.paint()
		}
	case content == "\a":
		io.WriteString(v.w, content)
	case content == "\x1b[H":
		io.WriteString(v.w, "\x1b[H\x1b[2J")
		v.row = 0
		v.paint()
	case strings.Contains(content, "-i-search: "):
		v.status = searchStatus(content)
	}
	return len(b), nil
}

// searchStatus returns "search: text" for the line that readline shows during a search.
func searchStatus(content string) string {
	head, sought, _ := strings.Cut(content, "-i-search: ")
	sought, _, _ = strings.Cut(sought, "\x1b")
	if strings.Contains(head, "failing") {
		return "search: " + sought + " (not found)"
	}
	return "search: " + sought
}

// finish paints a line for the last time, with all its rows, and moves the cursor below it.
func (v *view) finish(line string) {
	v.line = []rune(line)
	v.pos, v.status = len(v.line), ""
	v.paintRows(math.MaxInt)
	if v.active {
		io.WriteString(v.w, "\r\n")
	}
	v.active = false
}

// paint draws the line over the old one, and puts the cursor in its place. If the line has more
// rows than the screen, it draws the part around the cursor.
func (v *view) paint() {
	_, height := v.size()
	v.paintRows(max(1, height-1))
}

// paintRows is paint for a screen with space for most rows.
func (v *view) paintRows(most int) {
	if !v.active {
		return
	}
	width, _ := v.size()
	rows, row, column := v.rows()
	if v.status != "" {
		status := fit(v.status, width-1)
		rows = append(rows, viewRow{text: status, width: displayWidth(status), breaks: true})
	}
	if len(rows) > most {
		from := max(0, min(row-most/2, len(rows)-most))
		rows, row = rows[from:from+most], row-from
	}
	var b bytes.Buffer
	if v.row > 0 {
		fmt.Fprintf(&b, "\x1b[%dA", v.row)
	}
	b.WriteString("\r" + eraseBelow)
	for i, r := range rows {
		if i > 0 && r.breaks {
			b.WriteString("\r\n")
		}
		b.WriteString(r.text)
		if i > 0 && !r.breaks && r.width == 0 {
			b.WriteString(" \r") // makes the terminal begin the row
		}
	}
	if up := len(rows) - 1 - row; up > 0 {
		fmt.Fprintf(&b, "\x1b[%dA", up)
	}
	b.WriteByte('\r')
	if column > 0 {
		fmt.Fprintf(&b, "\x1b[%dC", column)
	}
	v.row = row
	v.w.Write(b.Bytes())
}

// viewRow is a row of the terminal.
type viewRow struct {
	text   string
	width  int
	breaks bool // begins after a line break, not because the row before was full
}

// rows returns the rows of the line for the terminal's width, and the position of the cursor.
func (v *view) rows() (rows []viewRow, row, column int) {
	width, _ := v.size()
	var b []byte        // the text of the current row
	var current viewRow // the current row, apart from its text
	painted := ""       // the style at the end of b
	setStyle := func(style string) {
		if style != painted && v.color {
			b, painted = append(b, "\x1b[0"+strings.TrimSuffix(";"+style, ";")+"m"...), style
		}
	}
	next := func(breaks bool) {
		setStyle("") // because painting may begin and end at any row
		current.text, b = string(b), b[:0]
		rows = append(rows, current)
		current = viewRow{breaks: breaks}
	}
	put := func(s, style string) {
		for _, r := range s {
			w := text.RuneWidth(r)
			if current.width+w > width {
				next(false)
			}
			setStyle(style)
			b = utf8.AppendRune(b, r)
			if current.width += w; current.width >= width {
				next(false)
			}
		}
	}
	put(v.prompt, cyan)
	// A character for each of the line.
	source := strings.NewReplacer(string(runeNewline), "\n", string(runeTab), "\t").Replace(string(v.line))
	styles := highlight(source)
	var prompts []string // the prompts of the continuation lines
	if slices.Contains(v.line, runeNewline) {
		openQuote(source, func(c, quote byte) {
			if c == '\n' {
				prompts = append(prompts, nextPrompt(quote))
			}
		})
	}
	for i, r := range v.line {
		if i == v.pos {
			row, column = len(rows), current.width
		}
		switch r {
		case runeNewline:
			next(true)
			put(prompts[0], cyan)
			prompts = prompts[1:]
		case runeTab:
			put("    ", "")
		default:
			if r == utf8.RuneError || r < ' ' || r >= 0x7f && isUnsafe(r) {
				r = '\uFFFD'
			}
			put(string(r), styles[i])
		}
	}
	if v.pos >= len(v.line) {
		row, column = len(rows), current.width
	}
	next(false)
	return rows, row, column
}
