package main

import (
	"os"
	"unicode/utf16"
	"unicode/utf8"
	"unsafe"

	"golang.org/x/sys/windows"
	"golang.org/x/term"
)

// keyboard waits for the events of a console, and returns its keys as a terminal would send them.
type keyboard struct {
	console windows.Handle
	woken   windows.Handle // an event that ends a wait
	resized func()

	unread []byte
	high   rune // the first half of a surrogate pair, or 0
}

// inputRecord is INPUT_RECORD, with the fields of a KEY_EVENT_RECORD.
type inputRecord struct {
	kind                     uint16
	isDown                   int32
	repeats, key, scan, char uint16
	modifiers                uint32
}

var readConsoleInput = kernel32.NewProc("ReadConsoleInputW")

func newKeyboard(terminal *os.File, resized func()) (*keyboard, error) {
	woken, err := windows.CreateEvent(nil, 0, 0, nil)
	return &keyboard{console: windows.Handle(terminal.Fd()), woken: woken, resized: resized}, err
}

// wait returns the keys that were pressed. It may return none, as when it was woken.
func (k *keyboard) wait(b []byte) (int, error) {
	if len(k.unread) == 0 {
		which, err := windows.WaitForMultipleObjects([]windows.Handle{k.woken, k.console}, false, windows.INFINITE)
		if err != nil || which == windows.WAIT_OBJECT_0 {
			return 0, err
		}
		var records [4096]inputRecord
		var n uint32
		ok, _, err := readConsoleInput.Call(uintptr(k.console), uintptr(unsafe.Pointer(&records)), uintptr(len(records)),
			uintptr(unsafe.Pointer(&n)))
		if ok == 0 {
			return 0, err
		}
		for _, r := range records[:n] {
			k.handle(r)
		}
	}
	n := copy(b, k.unread)
	k.unread = k.unread[n:]
	return n, nil
}

// keySequences has the keys without a character. Current consoles send these sequences themselves.
var keySequences = map[uint16]struct{ plain, control string }{
	windows.VK_UP:     {"\x1b[A", "\x1b[A"},
	windows.VK_DOWN:   {"\x1b[B", "\x1b[B"},
	windows.VK_RIGHT:  {"\x1b[C", "\x1b[1;5C"},
	windows.VK_LEFT:   {"\x1b[D", "\x1b[1;5D"},
	windows.VK_HOME:   {"\x1b[H", "\x1b[H"},
	windows.VK_END:    {"\x1b[F", "\x1b[F"},
	windows.VK_DELETE: {"\x1b[3~", "\x1b[3;5~"},
}

func (k *keyboard) handle(r inputRecord) {
	if r.kind == windows.WINDOW_BUFFER_SIZE_EVENT {
		k.resized()
	}
	// A character that is typed as a number with Alt comes when Alt is released.
	if r.kind != windows.KEY_EVENT || r.isDown == 0 && r.key != windows.VK_MENU {
		return
	}
	alt := r.modifiers&(windows.LEFT_ALT_PRESSED|windows.RIGHT_ALT_PRESSED) != 0
	control := r.modifiers&(windows.LEFT_CTRL_PRESSED|windows.RIGHT_CTRL_PRESSED) != 0
	char, text := rune(r.char), ""
	switch {
	case char == 0 && control:
		text = keySequences[r.key].control
	case char == 0:
		text = keySequences[r.key].plain
	case utf16.IsSurrogate(char) && k.high == 0:
		k.high = char
	case utf16.IsSurrogate(char):
		text, k.high = string(utf16.DecodeRune(k.high, char)), 0
	case alt && !control && char < utf8.RuneSelf: // AltGr is both
		text = "\x1b" + string(char)
	default:
		text = string(char)
	}
	for range max(r.repeats, 1) {
		k.unread = append(k.unread, text...)
	}
}

// wake ends the present or the next wait.
func (k *keyboard) wake() { _ = windows.SetEvent(k.woken) }

func (k *keyboard) close() error { return windows.CloseHandle(k.woken) }

// makeRaw lets a console send each key at once, and not show it.
func makeRaw(terminal int) (restore func() error, _ error) {
	enableEscapes() // another program may have turned them off
	before, err := term.GetState(terminal)
	if err != nil {
		return nil, err
	}
	var mode uint32
	console := windows.Handle(terminal)
	_ = windows.GetConsoleMode(console, &mode) // it has just worked
	mode &^= windows.ENABLE_ECHO_INPUT | windows.ENABLE_LINE_INPUT | windows.ENABLE_PROCESSED_INPUT
	mode |= windows.ENABLE_WINDOW_INPUT
	if windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_INPUT) != nil { // it marks pasted text
		if err := windows.SetConsoleMode(console, mode); err != nil {
			return nil, err
		}
	}
	return func() error { return term.Restore(terminal, before) }, nil
}

// suspend does nothing: Windows does not stop programs at Ctrl-Z.
func (*readlineEditor) suspend() {}
