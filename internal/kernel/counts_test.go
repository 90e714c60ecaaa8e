package kernel

import (
	"bytes"
	"math/rand"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// withCounters calls test for each width of registers.
func withCounters(t *testing.T, test func()) {
	if NewCounter(2) == nil {
		t.Skip("the processor has no Counter")
	}
	defer func(own int) { lightWidth = own }(lightWidth)
	for _, lightWidth = range []int{0, lightWidth} {
		test()
	}
}

func TestCounterTakesOnlyFullRegularLines(t *testing.T) {
	refusedSoR := regexp.MustCompile(`[0-9.][eE]|[0-9]{127}|[^>]\r\n$|[^>\r]\n$`)
	withCounters(t, func() {
		r, counted := rand.New(rand.NewSource(1)), 0
		for i := range 4000 {
			isSoR, fields, between := i%2 == 0, csvFields, ","
			if isSoR {
				fields, between = append(sorFields[:6:6], "<then>"), ""
			}
			text := rowsWithFaults(r, 1+r.Intn(2000), fields[:1+r.Intn(len(fields))], between)
			m := Marker{Slots: make([]uint64, 4000+MarkSlack)}
			mark := func(text []byte) Marked {
				text = slices.Grow(slices.Clip(text), 64)
				if isSoR {
					return m.SoR(text)
				}
				return m.CSV(text, ',')
			}
			marks := max(2, mark(text[:bytes.IndexByte(text, '\n')+1]).Slots)
			length, lines := NewCounter(marks).CSV(text, ',', nil)
			if isSoR {
				length, lines = NewCounter(marks).SoR(text)
			}
			if lines != bytes.Count(text[:length], []byte{'\n'}) {
				t.Fatalf("%d lines in %q", lines, text[:length])
			}
			for line := range bytes.Lines(text[:length]) {
				found, isRefused := mark(line), isSoR && refusedSoR.Match(line)
				if found.Bytes != len(line) || found.Slots != marks || isRefused {
					t.Fatalf("%q counts as a line of %d marks: %+v", line, marks, found)
				}
			}
			counted += lines
		}
		if counted < 20_000 {
			t.Errorf("only %d lines were counted", counted)
		}
	})
}

func TestCounterStopsWithinTheBlockOfAnOddLine(t *testing.T) {
	check := func(row, odd string, count func(text []byte) (length, lines int)) {
		t.Helper()
		for rows := 20; rows < 20+64; rows++ {
			before := strings.Repeat(row, rows)
			length, lines := count([]byte(before + odd + before))
			if length > len(before) || length < len(before)-64-len(row) || length != lines*len(row) {
				t.Fatalf("%q after %d bytes: %d lines of %d bytes", odd, len(before), lines, length)
			}
		}
	}
	withCounters(t, func() {
		for _, odd := range []string{
			"\n", "\r\n", "<1>\n", "<1><2><3>\n", "<1><2> \n", "<1><2>\r\r\n", "<1>\r<2>\n", "<1><2E9>\n",
			"<1><2.e9>\n", "<1><a b>\n", "<1><\"\n\">\n", "<1><" + strings.Repeat("9", 127) + ">\n",
		} {
			check("<then><\"1e5 >\">\r\n", odd, NewCounter(3).SoR)
		}
		for _, odd := range []string{"\n", "1\n", "1,2,3\n", "a,b\n", "1,\"\n\"\n", "1,2\"\n", "1,\"2\"3\n", "1\r,2\n"} {
			check("a,\",\"\"b\"\r\n", odd, func(text []byte) (int, int) { return NewCounter(2).CSV(text, ',', []byte("a,b")) })
		}
	})
}

// Each text has one fault of two bytes, at each place of a row and of a block.
func TestCounterTakesNoFaultThatAMarkerFinds(t *testing.T) {
	const faults = "<>\",;^ \t\r\n1.eEx\x00\x7f\xa2\xbe"
	exponent := regexp.MustCompile(`<[0-9.]*[0-9.][eE]`)
	m, counted := Marker{Slots: make([]uint64, 100+MarkSlack)}, 0
	check := func(row string, marks int, count func([]byte) (int, int), mark func([]byte) Marked) {
		for i := range len(row) * len(faults) * len(faults) {
			at, pair := i%len(row), i/len(row)
			text := []byte(strings.Repeat(row, 200/len(row)))
			at += pair % 7 * len(row)
			text[at], text[at+1] = faults[pair/len(faults)], faults[pair%len(faults)]
			length, lines := count(text)
			for line := range bytes.Lines(text[:length]) {
				found := mark(slices.Grow(slices.Clip(line), 64))
				if found.Bytes != len(line) || found.Slots != marks || row[0] == '<' && exponent.Match(line) {
					t.Fatalf("%q counts as a line of %d marks: %+v", line, marks, found)
				}
			}
			counted += lines
		}
	}
	withCounters(t, func() {
		check("<12.5><\"a b\"><>\n", 4, NewCounter(4).SoR, m.SoR)
		c := NewCounter(3)
		for _, delimiter := range []byte(",;\t ^\x7f\xbe") {
			row := strings.ReplaceAll("12.5|\"a\"\"b\"|x\r\n", "|", string([]byte{delimiter}))
			check(row, 3, func(text []byte) (int, int) { return c.CSV(text, delimiter, nil) },
				func(text []byte) Marked { return m.CSV(text, delimiter) })
		}
	})
	if counted < 100_000 {
		t.Errorf("only %d lines were counted", counted)
	}
}
