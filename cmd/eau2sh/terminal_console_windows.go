package main

import (
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"unsafe"

	"golang.org/x/sys/windows"
)

var (
	kernel32          = windows.NewLazySystemDLL("kernel32.dll")
	fillConsoleOutput = kernel32.NewProc("FillConsoleOutputCharacterW")
)

// console is the screen of a console. As a writer, it carries out the escape sequences of a view
// for one that would show them as text, as the legacy console and that of Wine do.
type console struct{ *os.File }

// enableEscapes asks the console, if there is one, to obey escape sequences.
func enableEscapes() {
	for _, f := range []*os.File{os.Stdout, os.Stderr} {
		console{f}.enableEscapes()
	}
}

func (c console) enableEscapes() bool {
	const escapes = windows.ENABLE_PROCESSED_OUTPUT | windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING
	var mode uint32
	return windows.GetConsoleMode(c.handle(), &mode) == nil && windows.SetConsoleMode(c.handle(), mode|escapes) == nil
}

// consoleObeysEscapes tries a sequence, because Wine accepts the mode for them but ignores it.
var consoleObeysEscapes = sync.OnceValue(func() bool {
	c := console{os.Stdout}
	if !isTerminal(c.File) {
		c.File = os.Stderr
	}
	if !c.enableEscapes() {
		return false
	}
	const plainStyle = "\x1b[m"
	before := c.info().CursorPosition
	c.WriteString(plainStyle)
	if c.info().CursorPosition == before {
		return true
	}
	c.erase(before, len(plainStyle))
	_ = windows.SetConsoleCursorPosition(c.handle(), before) // the worst is an indented line
	return false
})

// screenOf returns the writer for the escape sequences of a view.
func screenOf(terminal *os.File) io.Writer {
	if consoleObeysEscapes() {
		return terminal
	}
	return struct{ io.Writer }{console{terminal}} // hides WriteString
}

// Write takes text with whole sequences.
func (c console) Write(b []byte) (int, error) {
	for rest := string(b); rest != ""; {
		text, sequence, _ := strings.Cut(rest, "\x1b[")
		if _, err := c.WriteString(text); err != nil {
			return 0, err
		}
		end := strings.IndexFunc(sequence, func(r rune) bool { return r >= '@' })
		if end < 0 {
			break
		}
		n, _ := strconv.Atoi(sequence[:end])
		c.obey(sequence[end], int16(n))
		rest = sequence[end+1:]
	}
	return len(b), nil
}

// obey carries out a sequence, given as its last byte and its number. It ignores unknown ones.
func (c console) obey(command byte, n int16) {
	info := c.info()
	at := info.CursorPosition
	switch command {
	case 'A':
		at.Y = max(at.Y-n, 0)
	case 'C':
		at.X = min(at.X+n, info.Size.X-1)
	case 'H':
		at = windows.Coord{Y: info.Window.Top}
	case 'J': // a view erases the whole screen only from its corner
		c.erase(at, int(info.Window.Bottom+1-at.Y)*int(info.Size.X)-int(at.X))
	}
	if at != info.CursorPosition {
		_ = windows.SetConsoleCursorPosition(c.handle(), at) // the next key paints again
	}
}

func (c console) handle() windows.Handle { return windows.Handle(c.Fd()) }

func (c console) info() (info windows.ConsoleScreenBufferInfo) {
	_ = windows.GetConsoleScreenBufferInfo(c.handle(), &info) // writing reports the error
	return info
}

// erase blanks n cells.
func (c console) erase(from windows.Coord, n int) {
	var erased uint32
	coord := uintptr(uint16(from.X)) | uintptr(uint16(from.Y))<<16
	fillConsoleOutput.Call(c.Fd(), ' ', uintptr(max(n, 0)), coord, uintptr(unsafe.Pointer(&erased)))
}
