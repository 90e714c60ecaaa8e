package sqltype

import (
	"cmp"
	"iter"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/types/times"
)

// Declaration is what the maker of a table has said about a column. With the zero value the
// values decide.
type Declaration struct {
	Kind // Kind.Order applies even without Given
	// Given says that values no longer decide the kind, whoever has chosen it. How new values are
	// converted must not depend on it, except that the shape of a nested column widens without it.
	Given bool
	// Name has the domains of the type, of which Kind is the Base: see Kind.DeclaredName.
	Name string
}

// Declaration returns the one that gives a column the kind k.
func (k Kind) Declaration() Declaration {
	return Declaration{Kind: k.Base(), Given: true, Name: k.DeclaredName()}
}

// Declarations returns those that give the columns of a new table the kinds of s.
func (s Schema) Declarations() []Declaration {
	all := make([]Declaration, len(s.Columns))
	for i := range all {
		all[i] = s.Kinds.At(i).Declaration()
	}
	return all
}

// OfResult is Declarations for a table of the rows of a query. Later rows may widen its shapes
// and its integers.
func (s Schema) OfResult() []Declaration {
	all := s.Declarations()
	for i := range all {
		all[i].Given = !all[i].IsNested()
		if s.Type(i).IsNarrow() {
			all[i].Name += widensMark
		}
	}
	return all
}

// Decide returns the kind of a column. The values at the start of the chunks first decide whether
// it has times and zones, and all chunks whether the day or the month comes first.
func (d Declaration) Decide(first, all iter.Seq[column.Stats]) Kind {
	k := d.Kind
	d.Given = d.Given || k.Sub != NoSubtype
	if k.Of > column.JSON || d.Given && !k.Of.IsTime() {
		k.Order = 0
		return k
	}
	var seen, clear, needOrder, ofDay float64
	clock, zoned := false, false
	for s := range first {
		n := SampleOf(s)
		part := min(1, (times.SampleSize-seen)/float64(max(n.Seen, 1)))
		seen, clear, needOrder = seen+float64(part*float64(n.Seen)), clear+float64(part*float64(n.Clear)), needOrder+float64(part*float64(n.NeedOrder))
		ofDay += float64(part * float64(n.OfDay))
		// Some codes look like dates with short years, so nearly all values must be such.
		if k.Order&times.ShortYears != 0 || n.Orders&times.ShortYears != 0 && 10*(n.Clear+n.NeedOrder+n.Short) >= 9*n.Seen {
			needOrder += float64(part * float64(n.Short))
		}
		if !d.Given && seen >= times.SampleSize && 2*(clear+needOrder) <= seen {
			break
		}
		clock = clock || n.Clock
		if part > 0 && !d.Given { // the chunk has some of the first values
			zoned = zoned || hasZones(s)
		}
	}
	switch {
	case d.Given:
	case 2*ofDay > seen && k.Of == column.NoKind:
		return TimeOfDay
	case 2*(clear+needOrder) <= seen:
		return Kind{Of: k.Of}
	case zoned:
		k.Of, k.Sub = column.Timestamp, WithZone
	case clock:
		k.Of = column.Timestamp
	default:
		k.Of = column.Date
	}
	var orders times.Order
	for s := range all {
		if s.Times != nil {
			orders |= s.Times.Orders
		}
	}
	if k.Unclear() || k.Order == 0 && needOrder > clear {
		k.Order = orders
		if !orders.Known() {
			k.Order |= times.Unclear
		}
	}
	return k
}

// oldSpelling matches the times among those of today that the releases without Notes knew. Other
// columns of their tables stay text.
var oldSpelling = match.Regexp(`(?i)^ *([a-z]+\W+)?(\d{4}[-/]\d+[-/]\d+|(\d\d?\W+\w+|[a-z]+\W+\d+)\W+\d{4})` +
	`([t,: ] *\d[\d:., ]*([ap]m)? *(z|utc|gmt)?([-+][\w: ]*)?)? *$`)

// NoteOld gives Notes to chunks that were made without, as far as their statistics show times: by
// the form of their numbers, or because the least and the greatest value of each are times.
func NoteOld(chunks []column.Stats) {
	notes := make([]*times.Notes, len(chunks))
	for i, s := range chunks {
		switch {
		case s.Nulls == s.Rows:
		case s.Time != 0:
			notes[i] = NotesOf(s)
		default:
			n := &times.Notes{}
			for _, v := range [...]string{s.Min.Str, s.Max.Str} {
				if oldSpelling().MatchString(v) {
					n.Sample(v)
					n.Look(v)
				}
			}
			notes[i] = n
			if n.Clear+n.NeedOrder < 2 {
				return
			}
			half := int(min(s.Rows-s.Nulls+1, times.SampleSize) / 2) // the weight of each
			n.Seen, n.Clear, n.NeedOrder = 2*half, n.Clear*half, n.NeedOrder*half
		}
	}
	for i := range chunks {
		chunks[i].Times = notes[i]
	}
}

// NotesOf returns the Notes of a chunk, also if it has only a column.TimeForm.
func NotesOf(s column.Stats) *times.Notes {
	if s.Times != nil || s.Time == 0 {
		return s.Times
	}
	scale, numbers := s.Time.Scale(), s.Numbers(s.Time)
	return times.OfOneForm(scale.Forms[0], scale.Unit, numbers.Min.Int, numbers.Max.Int, s.Rows-s.Nulls)
}

// SampleOf returns what Decide takes from the first values of a chunk of strings.
func SampleOf(s column.Stats) *times.Notes {
	return cmp.Or(s.Times, &times.Notes{Seen: int(min(s.Rows-s.Nulls, times.SampleSize))})
}
