package times

import (
	"encoding/binary"
	"unsafe"

	"github.com/eau2db/eau2/internal/types/calendar"
)

// months caches the months of ISO dates, by their first eight bytes. The dates of a column are
// seldom in order, but most columns have few years.
type months [256]month

type month struct {
	text   uint64 // such as 2024-02-
	before int32  // the number of the day before the first
	days   uint32
}

// of returns the entry for a text. The product adds up 120, 12, 10 and 1 times the last two digits
// of the year and those of the month, so that twenty years share no entry.
func (all *months) of(text uint64) *month {
	return &all[text*(120<<40|12<<32|10<<16|1<<8)>>56]
}

// set makes m the month of a text. It returns false, and changes nothing, if that is none.
func (m *month) set(text uint64) bool {
	y, number, ok := readMonth(text)
	if ok {
		*m = month{text, int32(calendar.Day(y, number, 1)) - 1, uint32(calendar.DaysInMonth(y, number))}
	}
	return ok
}

// day returns the number of a day of m, given its two digits.
func (m *month) day(tens, ones byte) (number int64, ok bool) {
	d := 10*uint32(tens-'0') + uint32(ones-'0')
	return int64(m.before) + int64(d), ones-'0' <= 9 && d-1 < m.days
}

// readDates sets the days of the first strings that are dates with a separator, and returns how
// many there are.
func (all *months) readDates(days []int64, separator byte, text []byte, start, end []uint32) (n int) {
	for {
		n += all.readKnown(days[n:], separator, text, start[n:], end[n:])
		if n == len(start) || end[n]-start[n] != dateLen {
			return n
		}
		yearMonth := binary.LittleEndian.Uint64(text[start[n]:end[n]])
		if m := all.of(yearMonth); m.text == yearMonth || !m.set(yearMonth) {
			return n
		}
	}
}

// readKnown is readDates for as long as the months are cached. Its loop has no call, so that all
// stays in registers.
func (all *months) readKnown(days []int64, separator byte, text []byte, start, end []uint32) int {
	days, end = days[:len(start)], end[:len(start)]
	base, size := unsafe.Pointer(unsafe.SliceData(text)), uint64(len(text))
	for i, at := range start {
		if uint64(at)+dateLen != uint64(end[i]) || uint64(end[i]) > size {
			return i
		}
		s := (*[dateLen]byte)(unsafe.Add(base, at))
		yearMonth := binary.LittleEndian.Uint64(s[:])
		m, ones := all.of(yearMonth), uint32(s[9])-'0'
		d := 10*(uint32(s[8])-'0') + ones
		if m.text != yearMonth || s[7] != separator || ones > 9 || d-1 >= m.days {
			return i
		}
		days[i] = int64(m.before + int32(d))
	}
	return len(start)
}

// separator returns the byte between the parts of a date.
func (f *Form) separator() byte {
	if f.Slash {
		return '/'
	}
	return '-'
}

// readMonth reads the first eight bytes of a date.
func readMonth(text uint64) (year, month int, ok bool) {
	// The separators become 0 and the digits their values. All other bytes give more than 9.
	const six, high = 0x0606060606060606, 0xf0f0f0f0f0f0f0f0
	a := text ^ dashes
	if text>>56 == '/' {
		a = text ^ slashes
	}
	if (a|(a+six))&high != 0 || a>>32&0xff|a>>56 != 0 {
		return 0, 0, false
	}
	year = int(a&0xf*1000 + a>>8&0xf*100 + a>>16&0xf*10 + a>>24&0xf)
	month = int(a>>40&0xf*10 + a>>48&0xf)
	return year, month, 1 <= month && month <= 12
}
