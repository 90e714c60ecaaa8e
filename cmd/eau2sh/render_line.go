package main

import (
	"strings"

	"github.com/eau2db/eau2/engine"
)

// lines writes each value on its own line. Line mode puts a blank line between rows, and vertical
// mode puts a line with the row's number before each row.
type lines struct {
	separator string
	null      string
	numbered  bool
	width     int
	names     []string // column names, escaped and right-aligned
	rows      int64
}

func newLine(o renderOptions) renderer { return &lines{separator: " = ", null: o.null} }

func newVertical(o renderOptions) renderer {
	return &lines{separator: ": ", null: o.null, numbered: true, width: o.width}
}

func (l *lines) begin(b []byte, columns []engine.Column) []byte {
	widest := 0
	for _, c := range columns {
		name := string(appendVisible(nil, c.Name))
		l.names = append(l.names, name)
		widest = max(widest, displayWidth(name))
	}
	for i, name := range l.names {
		l.names[i] = strings.Repeat(" ", widest-displayWidth(name)) + name
	}
	return b
}

func (l *lines) row(b []byte, r result) []byte {
	l.rows++
	switch {
	case l.numbered:
		stars := strings.Repeat("*", l.starWidth())
		b = append(b, stars+" "+itoa(l.rows)+". row "+stars+"\n"...)
	case l.rows > 1:
		b = append(b, '\n')
	}
	for i, name := range l.names {
		b = append(append(b, name...), l.separator...)
		switch v := r.Value(i); {
		case !v.Valid:
			b = appendVisible(b, l.null)
		case v.Type == engine.String:
			b = appendVisible(b, v.Str)
		default:
			b = v.Append(b)
		}
		b = append(b, '\n')
	}
	return b
}

// starWidth returns 27, as in other shells, or less in a narrow terminal.
func (l *lines) starWidth() int {
	if l.width == 0 {
		return 27
	}
	return max(1, min(27, (l.width-len(" 1000. row "))/2))
}

func (l *lines) end(b []byte) []byte { return b }
