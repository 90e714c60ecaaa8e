package times

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/eau2db/eau2/internal/codec"
)

// SampleSize is the number of values that decide whether a column has times.
const SampleSize = 1000

// Notes describe the times in a STRING column of a chunk. A chunk without times has none.
type Notes struct {
	// Seen counts the first values that are not empty, missing or infinite, up to SampleSize. Of
	// them, Clear are times by themselves, NeedOrder are times with an Order, and Short with
	// ShortYears.
	Seen, Clear, NeedOrder, Short int
	// OfDay counts the times of day among them, in a chunk with strings. It is negative if there are
	// values such as 25:10, because then all are rather durations.
	OfDay int

	Clock  bool   // a value has a time of day
	Zone   bool   // a value has an offset or a zone, in a chunk with strings; older releases omit it
	Orders Order  // the orders that some value needs: DayFirst for 31/12/2023, ShortYears for 1/2/24
	Odd    string // a value that is not a time in any order, in quotes; "" if there is none

	// The rest is for a chunk that has numbers in place of strings.
	Unit   Unit   // 0 if it has strings
	Lo, Hi int64  // bounds of the rows whose form is not verbatim; Lo > Hi if there are none
	Forms  []Form // indexed by code
}

// Sample counts the next value of the chunk, and reports whether more are wanted.
func (n *Notes) Sample(s string) (more bool) {
	if n.Seen < SampleSize {
		n.Count(ClassOf(s))
	}
	return n.Seen < SampleSize
}

// Count counts one of the first values of the chunk by its class.
func (n *Notes) Count(c Class) {
	switch c {
	case NoValue:
		return
	case ClearTime:
		n.Clear++
	case NeedsOrder:
		n.NeedOrder++
	case ShortYear:
		n.Short++
	case TimeOfDay:
		n.OfDay++
	case Elapsed:
		n.OfDay = -2 * SampleSize
	case NoTime:
	}
	n.Seen++
}

// inAnyOrder is Parse with the first Order that makes s a time. Digits alone are rather a code.
func inAnyOrder(s string) (t Time, ok bool) {
	const shortest = len("1/1/24")
	if len(s) < shortest || len(s) > 2*maxTail || !mayBegin(s) || strings.TrimLeft(s, "0123456789") == "" {
		return t, false
	}
	for _, o := range [...]Order{MonthFirst, DayFirst, YearFirst} {
		if t, ok = Parse(s, o|ShortYears); ok {
			break
		}
	}
	return t, ok
}

// mayBegin reports whether a time can begin as s does: not with three letters of no month or day.
func mayBegin(s string) bool {
	if len(s) < 3 || s[0] < 'A' {
		return true
	}
	switch string([]byte{s[0] | 0x20, s[1] | 0x20, s[2] | 0x20}) {
	case "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
		"mon", "tue", "wed", "thu", "fri", "sat", "sun":
		return true
	}
	return false
}

// Look notes what a value shows. It must see each different value of the chunk.
func (n *Notes) Look(s string) {
	p := parser{s: s}
	t, ok := p.time(n.Orders) // once there is an order, most values need nothing more
	if !ok {
		var o Order
		if t, o, p.zoned, ok = orders(s); !o.Known() {
			o &= ShortYears
		}
		n.Orders |= o
	}
	n.Clock, n.Zone = n.Clock || ok && t.Clock, n.Zone || ok && p.zoned
	if !ok && n.Odd == "" && Infinity(s) == "" {
		n.Odd = Quote(s)
	}
}

// Quote returns the beginning of a text in quotes, for a message.
func Quote(s string) string {
	if len(s) > maxTail {
		s = strings.ToValidUTF8(s[:maxTail], "") + "…"
	}
	return "'" + s + "'"
}

// Bounds returns the least and the greatest text of a chunk with numbers. ok is false unless they
// are those of its first and last time.
func (n *Notes) Bounds() (least, greatest string, ok bool) {
	if len(n.Forms) != 1 || !n.Forms[0].ordered() {
		return "", "", false
	}
	return string(n.Forms[0].Append(nil, n.Unit.Time(n.Lo))), string(n.Forms[0].Append(nil, n.Unit.Time(n.Hi))), true
}

// OfOneForm returns the Notes of a chunk whose values are numbers from lo to hi, in one form.
func OfOneForm(f Form, u Unit, lo, hi, values int64) *Notes {
	seen := int(min(values, SampleSize))
	return &Notes{Seen: seen, Clear: seen, Clock: f.HasClock(), Unit: u, Lo: lo, Hi: hi, Forms: []Form{f}}
}

// Append appends n, which may be nil, to b.
func (n *Notes) Append(b []byte) []byte {
	b = codec.AppendFlag(b, n != nil)
	if n == nil {
		return b
	}
	for _, count := range [...]int{n.Seen, n.Clear, n.NeedOrder, n.Short} {
		b = binary.AppendUvarint(b, uint64(count))
	}
	b = codec.AppendText(append(codec.AppendFlag(b, n.Clock), byte(n.Orders)), n.Odd)
	lo, hi := n.Lo, n.Hi
	if n.Unit == 0 { // older releases do not look at them then
		lo, hi = int64(n.OfDay), 0
		if n.Zone {
			hi = 1
		}
	}
	b = binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(b, int64(n.Unit)), lo), hi)
	return appendForms(b, n.Forms)
}

// ReadNotes reads what Append wrote.
func ReadNotes(r *codec.Reader) *Notes {
	if !r.Flag() {
		return nil
	}
	count := func() int { return r.Count(math.MaxInt16) }
	n := &Notes{
		Seen: count(), Clear: count(), NeedOrder: count(), Short: count(), Clock: r.Flag(), Orders: Order(r.Byte()), Odd: r.Text(),
		Unit: Unit(r.Varint()), Lo: r.Varint(), Hi: r.Varint(), Forms: readForms(r),
	}
	if n.Unit == 0 {
		n.OfDay, n.Zone, n.Lo, n.Hi = int(n.Lo), n.Hi == 1, 0, 0
	} else if !n.Unit.Valid() || len(n.Forms) == 0 {
		r.Failf("times in %d forms and units of %d ns", len(n.Forms), n.Unit)
	}
	return n
}
