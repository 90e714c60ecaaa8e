package match

import (
	"math/bits"
	"strings"
	"unicode/utf8"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// maxGap is the number of bytes between two strings up to which they are searched as one text. It
// is far less than a page, so all of that text can be read.
const maxGap = 256

// Contains sets found[i] to whether strs[i] contains lit. Strings that lie one after the other in
// memory, as those of a chunk or a dictionary do, are searched together with vector instructions.
func Contains(found []bool, strs []string, lit string) {
	found = found[:len(strs)]
	for len(strs) > 0 {
		n, size := len(strs), 0
		if lit != "" && kernel.Vectorized() {
			n, size = adjacent(strs)
		}
		done := 0
		if size >= 64+len(lit) {
			done = searchAdjacent(found, strs[:n], size, lit)
		}
		for i := done; i < n; i++ {
			found[i] = lit == "" || strings.Contains(strs[i], lit)
		}
		strs, found = strs[n:], found[n:]
	}
}

func address(s string) uintptr { return uintptr(unsafe.Pointer(unsafe.StringData(s))) }

// adjacent returns how many of the first strings follow each other in memory, and the number of
// bytes from the start of the first to the end of the last. Empty strings may be among them.
func adjacent(strs []string) (n, size int) {
	if strs[0] == "" {
		return 1, 0
	}
	start := address(strs[0])
	end := start
	for ; n < len(strs); n++ {
		if s := strs[n]; s != "" {
			if address(s)-end > maxGap {
				break
			}
			end = address(s) + uintptr(len(s))
		}
	}
	return n, int(end - start)
}

// AdjacentASCII reports whether strs, which is not empty, lie one after the other in memory and
// have only ASCII. It may still return false, as it does for a short text.
//
//go:nocheckptr // the text may span several allocations
//go:norace // and others may write to the gaps between the strings
func AdjacentASCII(strs []string) bool {
	n, size := adjacent(strs)
	if n < len(strs) || size < 64 || !kernel.Vectorized() { // other processors may need alignment
		return false
	}
	for at, text := 0, unsafe.Pointer(unsafe.StringData(strs[0])); at < size; at += 64 {
		w := (*[8]uint64)(unsafe.Add(text, min(at, size-64)))
		if (w[0]|w[1]|w[2]|w[3]|w[4]|w[5]|w[6]|w[7])&0x8080808080808080 != 0 {
			return false
		}
	}
	return true
}

// Joined returns strs as one string if they follow each other in memory without gaps, and otherwise
// "". It is valid only as long as strs are kept.
//
//go:nocheckptr // the text may span several allocations
func Joined(strs []string) string {
	for len(strs) > 0 && strs[0] == "" {
		strs = strs[1:]
	}
	if len(strs) == 0 {
		return ""
	}
	start, size := address(strs[0]), 0
	for _, s := range strs {
		if address(s) != start+uintptr(size) && s != "" {
			return ""
		}
		size += len(s)
	}
	return unsafe.String(unsafe.StringData(strs[0]), size)
}

// AdjacentUTF8 reports whether strs can be Joined, and each is valid UTF-8.
//
//go:nocheckptr // as for Joined
func AdjacentUTF8(strs []string) bool {
	text := Joined(strs)
	if text == "" || !kernel.ValidUTF8(unsafe.Slice(unsafe.StringData(text), len(text))) {
		return false
	}
	for _, s := range strs {
		if s != "" && !utf8.RuneStart(s[0]) {
			return false
		}
	}
	return true
}

// searchAdjacent is Contains for adjacent strings of size bytes, but for the last few. It returns
// the number of strings that it has searched.
//
//go:nocheckptr // the text may span several allocations; only assembly reads it
func searchAdjacent(found []bool, strs []string, size int, lit string) (done int) {
	clear(found[:len(strs)])
	text := unsafe.Slice(unsafe.StringData(strs[0]), size)
	start, whole := address(strs[0]), (size-len(lit)+1)&^63
	var candidates [128]uint64
	searched := -1
	for at := 0; at < whole; at += 64 * len(candidates) {
		m := candidates[:min(len(candidates), (whole-at)/64)]
		kernel.Candidates(m, text[at:], lit)
		for k, word := range m {
			for ; word != 0; word &= word - 1 {
				place := start + uintptr(at+64*k+bits.TrailingZeros64(word))
				for strs[done] == "" || address(strs[done])+uintptr(len(strs[done])) <= place {
					done++
				}
				// One search decides a string, so many candidates in it take no more time.
				if s := strs[done]; done != searched && place >= address(s) {
					s = s[place-address(s):]
					found[done], searched = strings.HasPrefix(s, lit) || strings.Contains(s, lit), done
				}
			}
		}
	}
	for done = len(strs); done > 0; done-- {
		if s := strs[done-1]; s != "" && address(s)+uintptr(len(s)) <= start+uintptr(whole) {
			break
		}
	}
	return done
}
