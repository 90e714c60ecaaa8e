package function

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

// letterCase is a conversion to upper or lower case.
type letterCase struct {
	first byte // the first ASCII letter that changes
	to    func(rune) rune
	// pairs has, for each character of two bytes, those of its result, or 0 if these are not two.
	pairs func() *[1 << 11]uint16
}

var toUpper, toLower = newLetterCase('a', unicode.ToUpper), newLetterCase('A', unicode.ToLower)

func newLetterCase(first byte, to func(rune) rune) *letterCase {
	return &letterCase{first, to, sync.OnceValue(func() *[1 << 11]uint16 {
		pairs := new([1 << 11]uint16)
		for r := rune(utf8.RuneSelf); int(r) < len(pairs); r++ {
			if s := string(to(r)); len(s) == 2 {
				pairs[r] = uint16(s[0]) | uint16(s[1])<<8
			}
		}
		return pairs
	})}
}

// append appends s in this case. Invalid bytes do not change.
func (l *letterCase) append(dst []byte, s string) ([]byte, error) {
	dst, to := extend(dst, len(s))
	if l.convertASCII(to, s) {
		return dst, nil
	}
	done := l.convertOthers(to, s)
	return appendMapped(dst[:len(dst)-len(s)+done], s[done:], l.to), nil
}

// overload returns UPPER or LOWER.
func (l *letterCase) overload() Overload {
	o := text1(l.append)
	byRow := o.Eval
	o.Eval = func(args []*vector.Vec, out *vector.Vec) error {
		strs := args[0].Strings()
		out.Own()
		for done, n := 0, 0; done < len(strs); done += n {
			n = vector.FirstText(strs[done:], 1<<12)
			all := match.Joined(strs[done : done+n])
			if all == "" || len(all) > 1<<12 || !l.convertJoined(out.Str[done:], out.Allocate(len(all)), all, strs[done:done+n]) {
				return byRow(args, out)
			}
			if err := out.Take(len(all)); err != nil {
				return err
			}
		}
		return nil
	}
	return o
}

// convertJoined converts strs, which make up all, as one text into the memory of to. It returns
// false if that would move or join characters.
func (l *letterCase) convertJoined(results []string, to []byte, all string, strs []string) bool {
	if !l.convertASCII(to, all) {
		continues := func(s string) bool { return s != "" && !utf8.RuneStart(s[0]) }
		if slices.ContainsFunc(strs, continues) || l.convertOthers(to, all) < len(all) {
			return false
		}
	}
	text := stringOf(to)
	for i, s := range strs {
		results[i], text = text[:len(s)], text[len(s):]
	}
	return true
}

// convertOthers converts the characters that convertASCII has copied, up to one whose length would
// change. It returns the index of that, or len(s).
func (l *letterCase) convertOthers(to []byte, s string) int {
	pairs := l.pairs()
	for i := 0; i < len(s); {
		c := s[i]
		if c < utf8.RuneSelf {
			i++
			for ; i+8 <= len(s); i += 8 {
				if high := word(s, i) & highBits; high != 0 {
					i += bits.TrailingZeros64(high) >> 3
					break
				}
			}
			continue
		}
		if c&0xe0 == 0xc0 && i+1 < len(s) && s[i+1]&0xc0 == 0x80 {
			if p := pairs[int(c&0x1f)<<6|int(s[i+1]&0x3f)]; p != 0 {
				to[i], to[i+1] = byte(p), byte(p>>8)
				i += 2
				continue
			}
		}
		r, w := utf8.DecodeRuneInString(s[i:])
		if other := l.convert(r); other != r {
			if utf8.RuneLen(other) != w {
				return i
			}
			utf8.EncodeRune(to[i:], other)
		}
		i += w
	}
	return len(s)
}

// convert is l.to, and quick for the scripts of East Asia, which have no case.
func (l *letterCase) convert(r rune) rune {
	if r >= 0x3000 && r < 0xa000 || r >= 0xac00 && r < 0xd800 {
		return r
	}
	return l.to(r)
}

// convertASCII copies s, with its ASCII letters in this case. It reports whether all of s is ASCII.
func (l *letterCase) convertASCII(to []byte, s string) bool {
	var all uint64
	if len(s) < 8 {
		for i, c := range []byte(s) {
			all |= uint64(c)
			to[i] = c ^ boolByte(c-l.first < 26)<<5
		}
		return all&highBits == 0
	}
	first := uint64(0x80-l.first) * lowBits
	convert := func(at int) {
		w := word(s, at)
		all |= w
		moved := w&^highBits + first
		letters := moved &^ (moved - 26*lowBits | w) & highBits
		binary.LittleEndian.PutUint64(to[at:at+8], w^letters>>2)
	}
	for at := 0; at < len(s)-8; at += 8 {
		convert(at)
	}
	convert(len(s) - 8)
	return all&highBits == 0
}

// appendMapped appends s with f applied to every character. Invalid bytes do not change.
func appendMapped(dst []byte, s string, f func(rune) rune) []byte {
	for i := 0; i < len(s); {
		r, w := utf8.DecodeRuneInString(s[i:])
		if r == utf8.RuneError && w == 1 {
			dst = append(dst, s[i])
		} else {
			dst = utf8.AppendRune(dst, f(r))
		}
		i += w
	}
	return dst
}
