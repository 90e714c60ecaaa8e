package main

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"
)

// Private characters, for keys that readline does not have and for characters that its lines cannot
// hold.
const (
	runePrompt  = '\U000FFF00' // readline's whole prompt; render_view.go paints the real one
	runePaste   = '\U000FFF01' // a key: the next piece of pasted text
	runeNewline = '\U000FFF02' // a line break within a line
	runeTab     = '\U000FFF03' // a tab within a line
	runeDelete  = '\U000FFF04' // the key Del, which readline would take for Ctrl-D
	runeUp      = '\U000FFF05' // the keys Up, Down, Home and End, within a line of several rows
	runeDown    = '\U000FFF06'
	runeHome    = '\U000FFF07'
	runeEnd     = '\U000FFF08'
	runeEnter   = '\U000FFF09' // the key Enter in a statement that is not complete
)

// toLine returns text as a line that readline can hold.
func toLine(text string) []rune {
	var line []rune
	for _, r := range strings.ReplaceAll(text, "\r\n", "\n") {
		switch {
		case r == '\n' || r == '\r':
			line = append(line, runeNewline)
		case r == '\t':
			line = append(line, runeTab)
		case r < ' ' || r >= 0x7f && r < 0xa0 || r >= runePrompt && r <= runeEnter:
		default:
			line = append(line, r)
		}
	}
	return line
}

// fromLine is the reverse of toLine.
func fromLine(line string) string {
	return strings.NewReplacer(string(runeNewline), "\n", string(runeTab), "\t", string(runePaste), "").Replace(line)
}

// maxSequence is the length of the longest escape sequence of a key.
const maxSequence = 32

// keys translates what a terminal sends into what readline understands. A bracketed paste (between
// ESC[200~ and ESC[201~) becomes a single key, so that its tabs and control characters have no
// effect and it is painted only once. Sequences for keys that readline does not know are
// translated or dropped. The zero value is ready to use.
type keys struct {
	out    []byte   // keys for readline
	pastes []string // the text of each runePaste in out
	held   bool     // the next keys wait until the last one of a read has had its effect

	state    keyState
	sequence []byte // bytes of an escape sequence after ESC[
	paste    []byte // text pasted so far
}

type keyState uint8

const (
	keyPlain    keyState = iota
	keyEscape            // ESC was read
	keyCSI               // ESC[ was read
	keySS3               // ESC O was read
	keyFunction          // ESC[[ was read, which the Linux console sends
	keyPasting
)

// burst is the least number of bytes that arrive together if a terminal does not mark pasted text.
// Nobody types as fast.
const burst = 256

// write takes bytes from the terminal.
func (k *keys) write(b []byte) {
	isControl := func(c byte) bool { return c < ' ' && c != '\r' && c != '\n' && c != '\t' || c == 0x7f }
	if k.state == keyPlain && len(b) >= burst && !slices.ContainsFunc(b, isControl) {
		// The last character may not be complete.
		end := bytes.LastIndexFunc(b, func(r rune) bool { return r < utf8.RuneSelf }) + 1
		k.addPaste(string(b[:end]))
		b = b[end:]
	}
	for _, c := range b {
		k.writeByte(c)
	}
}

func (k *keys) writeByte(c byte) {
	switch k.state {
	case keyPlain:
		switch c {
		case 0: // readline would take it for the end of the input
		case 0x1b:
			k.state = keyEscape
		default:
			k.out = append(k.out, c)
		}
	case keyEscape:
		k.escape(c)
	case keyCSI:
		k.sequence = append(k.sequence, c)
		switch {
		case len(k.sequence) == 1 && c == '[':
			k.state = keyFunction
		case c >= 0x40 && c <= 0x7e:
			k.state = keyPlain
			k.handleCSI(string(k.sequence))
		case c < 0x20 || len(k.sequence) > maxSequence:
			k.state = keyPlain
		}
	case keySS3:
		k.state = keyPlain
		if strings.IndexByte("ABCDHF", c) >= 0 {
			k.handleArrow(c)
		} else if c == 'M' {
			k.out = append(k.out, '\r')
		}
	case keyFunction:
		k.state = keyPlain
	case keyPasting:
		k.pasteByte(c)
	}
}

// escape handles the byte after ESC.
func (k *keys) escape(c byte) {
	k.state = keyPlain
	switch c {
	case '[':
		k.state, k.sequence = keyCSI, k.sequence[:0]
	case 'O':
		k.state = keySS3
	case 0x1b:
		k.state = keyEscape
	case 'b', 'f', 'd', 0x7f:
		k.out = append(k.out, 0x1b, c)
	case 0x08:
		k.out = append(k.out, 0x1b, 0x7f)
	case 3: // works even after Esc
		k.out = append(k.out, c)
	case '\r', '\n':
		k.out = utf8.AppendRune(k.out, runeNewline)
	}
}

// handleArrow handles an arrow, Home or End, given as the last byte of its sequence.
func (k *keys) handleArrow(c byte) {
	switch c {
	case 'A':
		k.out = utf8.AppendRune(k.out, runeUp)
	case 'B':
		k.out = utf8.AppendRune(k.out, runeDown)
	default:
		k.out = append(k.out, 0x1b, '[', c)
	}
}

// handleCSI handles a complete sequence after ESC[.
func (k *keys) handleCSI(sequence string) {
	parameters, final := sequence[:len(sequence)-1], sequence[len(sequence)-1]
	_, modifier, modified := strings.Cut(parameters, ";")
	modified = modified && modifier != "" && modifier != "1"
	switch {
	case sequence == "200~":
		k.state, k.paste = keyPasting, nil
	case final == 'C' && modified:
		k.out = append(k.out, 0x1b, 'f')
	case final == 'D' && modified:
		k.out = append(k.out, 0x1b, 'b')
	case strings.IndexByte("ABCDHF", final) >= 0:
		k.handleArrow(final)
	case sequence == "1~" || sequence == "7~":
		k.out = append(k.out, 1)
	case sequence == "4~" || sequence == "8~":
		k.out = append(k.out, 5)
	case sequence == "3~":
		k.out = utf8.AppendRune(k.out, runeDelete)
	case strings.HasPrefix(sequence, "3;") && final == '~':
		k.out = append(k.out, 0x1b, 'd')
	}
}

// pasteByte handles a byte of a pasted text. Ctrl-C ends the text, in case the terminal never does.
func (k *keys) pasteByte(c byte) {
	k.paste = append(k.paste, c)
	if c == 3 {
		k.state, k.paste = keyPlain, nil
		k.out = append(k.out, c)
		return
	}
	const end = "\x1b[201~"
	if c != '~' || !bytes.HasSuffix(k.paste, []byte(end)) {
		return
	}
	k.addPaste(string(k.paste[:len(k.paste)-len(end)]))
	k.state, k.paste = keyPlain, nil
}

// addPaste adds a pasted text as a key.
func (k *keys) addPaste(text string) {
	if text != "" {
		k.pastes = append(k.pastes, strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text))
		k.out = utf8.AppendRune(k.out, runePaste)
	}
}

// read moves keys to b, at most up to the end of a line or a pasted text: the rest is for the
// reader of the next line, and is held until that asks. readline pauses there itself, but not after
// it has skipped a key, and would then edit the next line before its prompt is shown.
func (k *keys) read(b []byte) int {
	end, size := len(k.out), 0
	if i := bytes.IndexAny(k.out, "\r\n\x03\x04"+string(runePaste)); i >= 0 {
		_, size = utf8.DecodeRune(k.out[i:])
		end = i
	}
	n := min(end, len(b))
	if end+size <= len(b) {
		n = end + size
		k.held = size > 0
	}
	copy(b, k.out[:n])
	k.out = k.out[n:]
	return n
}

// nextPaste returns the text of a runePaste that was read.
func (k *keys) nextPaste() string {
	k.held = false
	if len(k.pastes) == 0 {
		return ""
	}
	text := k.pastes[0]
	k.pastes = k.pastes[1:]
	return text
}

// unread puts Enter and a pasted text before the keys that have not been read.
func (k *keys) unread(text string) {
	first := []byte{'\r'}
	if text != "" {
		first = utf8.AppendRune(first, runePaste)
		k.pastes = append([]string{text}, k.pastes...)
	}
	k.out = append(first, k.out...)
}

// drop forgets all keys that have not been read, and the part of a text that is still being pasted.
func (k *keys) drop() {
	k.out, k.pastes, k.held = nil, nil, false
	if k.state == keyPasting {
		k.paste = k.paste[:0]
	}
}
