package main

import (
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"unicode/utf16"
	"unsafe"

	"golang.org/x/sys/windows"
)

// inOwnConsole reports whether the test has a console of its own. If not, it runs the test again in
// a process that has one.
func inOwnConsole(t *testing.T) bool {
	const variable = "EAU2_TEST_CONSOLE"
	if os.Getenv(variable) != "" {
		return true
	}
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$", "-test.timeout", "5m")
	c.Env = append(os.Environ(), variable+"=1")
	c.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NO_WINDOW}
	if out, err := c.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	return false
}

// openConsole returns the keyboard and the screen of the console.
func openConsole(t *testing.T) (in, out *os.File) {
	open := func(name string) *os.File {
		f, err := os.OpenFile(name, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		return f
	}
	return open("CONIN$"), open("CONOUT$")
}

// press sends keys to a console. A key is a text, or the number of a key without a character.
func press(t *testing.T, in *os.File, keys ...any) {
	var records []inputRecord
	add := func(key, char uint16) {
		r := inputRecord{kind: windows.KEY_EVENT, isDown: 1, repeats: 1, key: key, char: char}
		up := r
		up.isDown = 0
		records = append(records, r, up)
	}
	for _, key := range keys {
		text, isText := key.(string)
		for _, char := range utf16.Encode([]rune(text)) {
			add(0, char)
		}
		if !isText {
			add(uint16(key.(int)), 0)
		}
	}
	var n uint32
	ok, _, err := kernel32.NewProc("WriteConsoleInputW").Call(in.Fd(), uintptr(unsafe.Pointer(&records[0])),
		uintptr(len(records)), uintptr(unsafe.Pointer(&n)))
	if ok == 0 {
		t.Fatal(err)
	}
}

// consoleRow returns the text in a row of the screen.
func consoleRow(out *os.File, row int) string {
	var text [40]uint16
	var n uint32
	kernel32.NewProc("ReadConsoleOutputCharacterW").Call(out.Fd(), uintptr(unsafe.Pointer(&text)), uintptr(len(text)),
		uintptr(row<<16), uintptr(unsafe.Pointer(&n)))
	return strings.TrimRight(windows.UTF16ToString(text[:n]), " ")
}

func TestTheLineEditorWorksInAConsole(t *testing.T) {
	if !inOwnConsole(t) {
		return
	}
	in, out := openConsole(t)
	e, err := newTerminalEditor(in, out, false, func([]rune, int) completion {
		return completion{line: []rune("SELECT "), pos: len("SELECT ")}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	e.setHistory([]string{"FROM long_name;"})
	for _, c := range []struct {
		keys []any
		want string
	}{
		{[]any{windows.VK_UP, windows.VK_LEFT, "\b\b\b\b\b", windows.VK_END, "\r"}, "FROM long;"},
		{[]any{"s\t\r12;", windows.VK_LEFT, windows.VK_LEFT, windows.VK_DELETE, "\r"}, "SELECT \n1;"},
		{[]any{"'é😀';\r"}, "'é😀';"},
	} {
		press(t, in, c.keys...)
		if got, err := e.readLine(prompt); got != c.want || err != nil {
			t.Fatalf("got %q, want %q: %v", got, c.want, err)
		}
	}
	for row, want := range []string{"eau2> FROM long;", "eau2> SELECT", "   -> 1;"} {
		if got := consoleRow(out, row); got != want {
			t.Errorf("row %d is %q, want %q", row, got, want)
		}
	}
	e.hangUp()
	if _, err := e.readLine(prompt); err != io.EOF {
		t.Errorf("after hanging up: %v", err)
	}
}
