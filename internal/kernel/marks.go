package kernel

import (
	"bytes"
	"math/bits"
)

// The functions of this file are the first pass over SoR and CSV, after Langdale and Lemire,
// "Parsing Gigabytes of JSON per Second" (2019). They find the marks of a text: the bytes outside
// of quotes that end a field or a line.

// Marker says where marks go.
type Marker struct {
	// Slots get the marks. A pass ends when less than MarkSlack of them are free.
	Slots []uint64
	// First is the slot for the first byte of the text. Each further byte adds 1 to both halves.
	First uint64
}

const (
	// MarkSlack is the number of slots that a block of 64 bytes may overwrite.
	MarkSlack = 64
	// MaxMarked is the most text that a pass takes.
	MaxMarked = longest
)

// Marked describes the whole lines that a pass has found, before any irregular byte.
type Marked struct {
	Slots, Bytes int
	Lines        int  // line breaks, also in quotes
	IsNextOdd    bool // the next line has an irregular byte
	Special      bool // the lines may have what the method names
}

// pass is what a kernel has done with whole blocks. bad has the irregular bytes of the last one.
type pass struct {
	length, slots, lines int
	bad, special         uint64
}

// SoR marks closing brackets and line breaks. The text must begin with a row, and have the capacity
// for a multiple of 64 bytes. It is regular if
//
//   - < stands where a line begins or a > has ended a field, and nowhere else;
//   - blanks and control characters stand only between the last field and the line break;
//   - quotes come in pairs within a line, the first right after < and the second right before >.
//
// So the text between two > is one field: a pair of quotes has no third that could close it earlier
// or later. An e or E outside of quotes is Special.
func (m Marker) SoR(text []byte) Marked {
	var p pass
	whole, room := m.bounds(text)
	if blocks(len(whole)) > 0 {
		p.length, p.slots, p.lines, p.bad, p.special = sorBlocks(width&lightWidth, len(whole), start(m.Slots), start(whole), room, m.First)
		return m.wholeLines(text, p)
	}
	var inside, opened, closed, spaced uint64
	for ended := uint64(1); p.continues(whole, room); {
		block := whole[p.length:]
		quote, line := bitsOf(block, '"'), bitsOf(block, '\n')
		in := PrefixXor(quote) ^ inside
		inside = uint64(int64(in) >> 63)
		open, closing, blank := bitsOf(block, '<')&^in, bitsOf(block, '>')&^in, blanksOf(block)&^in|line
		p.special |= (bitsOf(block, 'e') | bitsOf(block, 'E')) &^ in

		p.bad = quote & in &^ after(open, &opened)
		p.bad |= after(quote&^in, &closed) &^ closing
		p.bad |= after(blank&^line, &spaced) & open
		p.bad |= after(closing|blank, &ended) ^ (open | blank)
		m.add(&p, closing|line, line)
	}
	return m.wholeLines(text, p)
}

// CSV is SoR for delimiters and line breaks. The text is regular if
//
//   - a quote opens where a field begins or another quote has closed;
//   - it closes before a delimiter, the end of the line, or another quote;
//   - outside of quotes, a carriage return stands only before a line break.
//
// Two quotes that stand for one are Special.
func (m Marker) CSV(text []byte, delimiter byte) Marked {
	var p pass
	whole, room := m.bounds(text)
	if blocks(len(whole)) > 0 {
		p.length, p.slots, p.lines, p.bad, p.special = csvBlocks(width&lightWidth, len(whole), start(m.Slots), start(whole), room, m.First, uint64(delimiter))
		return m.wholeLines(text, p)
	}
	var inside, closed, returned uint64
	for ended := uint64(1); p.continues(whole, room); {
		block := whole[p.length:]
		quote, line := bitsOf(block, '"'), bitsOf(block, '\n')
		in := PrefixXor(quote) ^ inside
		inside = uint64(int64(in) >> 63)
		marks, ret := (bitsOf(block, delimiter)|line)&^in, bitsOf(block, '\r')&^in
		afterClosing := after(quote&^in, &closed)
		p.special |= afterClosing & quote

		p.bad = quote & in &^ after(marks|quote, &ended)
		p.bad |= afterClosing &^ (marks | quote | ret)
		p.bad |= after(ret, &returned) &^ line
		m.add(&p, marks, line)
	}
	return m.wholeLines(text, p)
}

// bounds returns the blocks for a pass, and the number of slots up to which it begins another.
func (m Marker) bounds(text []byte) (whole []byte, room int) {
	return text[:min((len(text)+63)&^63, MaxMarked)], len(m.Slots[MarkSlack:])
}

func (p *pass) continues(whole []byte, room int) bool {
	return p.bad == 0 && p.length < len(whole) && p.slots <= room
}

// add ends a block with some marks and line breaks.
func (m Marker) add(p *pass, marks, lines uint64) {
	for ; marks != 0; marks &= marks - 1 {
		m.Slots[p.slots] = m.First + uint64(p.length+bits.TrailingZeros64(marks))*(1<<32+1)
		p.slots++
	}
	p.length += 64
	p.lines += bits.OnesCount64(lines)
}

// wholeLines leaves out what p has found after the last regular line of the text.
func (m Marker) wholeLines(text []byte, p pass) Marked {
	stop := min(len(text), p.length-64+bits.TrailingZeros64(p.bad))
	found := Marked{Slots: p.slots, IsNextOdd: stop < min(len(text), p.length), Special: p.special != 0}
	for ; found.Slots > 0; found.Slots-- {
		if at := int(uint32(m.Slots[found.Slots-1] - m.First)); at < stop && text[at] == '\n' {
			found.Bytes = at + 1
			found.Lines = p.lines - bytes.Count(text[found.Bytes:p.length], []byte{'\n'})
			break
		}
	}
	return found
}

// after returns the bits of the bytes that follow those of x. carry takes the last bit of one word
// to the next.
func after(x uint64, carry *uint64) uint64 {
	next := x<<1 | *carry
	*carry = x >> 63
	return next
}

// PrefixXor returns, for every bit, the parity of the bits up to it. If x has the quotes, the
// result has the bytes from each opening one to the last before the closing one.
func PrefixXor(x uint64) uint64 {
	x ^= x << 1
	x ^= x << 2
	x ^= x << 4
	x ^= x << 8
	x ^= x << 16
	x ^= x << 32
	return x
}
