package times

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/codec"
)

func TestSpellings(t *testing.T) {
	for _, c := range []struct {
		want  string // the key; "" if they are non-time strings
		order Order
		texts []string
	}{
		{"2024-01-05 00:00:00", 0, []string{"2024-01-05", "2024/1/5", " 2024-1-05 ", "5.1.2024", "05.01.2024", "5 Jan 2024", "Jan 5 2024", "January 5, 2024",
			"05-JAN-2024", "5. Jan. 2024", "Fri, 05 Jan 2024 00:00:00 GMT", "2024-01-05T00:00Z", "2024-01-04 22:30-01:30", "2024-01-05 12:00 AM", "2024-01-05 0:00:00.000"}},
		{"2024-09-05 21:30:00", 0, []string{"2024-09-05 9:30 pm", "Sept 5, 2024, 9:30:00PM", "05/Sep/2024:14:30:00 -0700", "2024-09-05 23:30:00 +0200 CEST", "2024-09-05 21:30:00 UTC"}},
		{"2024-01-05 10:00:00.000000001", 0, []string{"2024-01-05T10:00:00.000000001Z", "2024-01-05 11:00:00,0000000019+01"}},
		{"2024-02-01 00:00:00", DayFirst, []string{"01/02/2024", "1-2-2024", "2024-02-01"}},
		{"2024-01-02 00:00:00", MonthFirst, []string{"01/02/2024", "02.01.2024"}},
		{"1969-02-01 00:00:00", DayFirst | ShortYears, []string{"1/2/69", "1.2.69", "1-Feb-69", "1/2/1969"}},
		{"", DayFirst, []string{"1/2/24", "12/31/2023"}},
		{"", Unclear, []string{"01/02/2024", "31/12/2023"}},
		{"", 0, []string{"", "n/a", "2024-02", "2023-02-29", "2024-01-05 24:00", "2024-01-05 12", "2024-01-05 13:00 PM", "2024-01/05", "2024-01-05x",
			"2024-01-051:00", "10.0.0.1", "01/02/2024", "0000-01-01 00:00+01", "Marching 5 2024", "2024-01-05 10:00 XYZ"}},
	} {
		for _, s := range c.texts {
			if _, ok := Parse(s, c.order); ok != (c.want != "") || Key(s, c.order) != cmp.Or(c.want, s) {
				t.Errorf("%q in order %d has the key %q, want %q", s, c.order, Key(s, c.order), c.want)
			}
		}
	}
}

// collect checks that a Collector and a Scale give back the strings, in the order of their keys.
// It returns the Scale, if there is one.
func collect(t *testing.T, texts []string) *Scale {
	var c Collector
	c.Reset()
	for _, s := range texts {
		if !c.Add([]byte(s)) {
			return nil
		}
	}
	n, _ := c.Notes(nil)
	if again := ReadNotes(&codec.Reader{B: n.Append(nil)}); !reflect.DeepEqual(n, again) {
		t.Fatalf("%+v is read as %+v", n, again)
	}
	scale := ScaleOf([]*Notes{n})
	for i, s := range texts {
		if got := string(c.AppendText(nil, i)); got != s {
			t.Fatalf("%q of %q comes back as %q", s, texts, got)
		}
		if scale == nil {
			continue
		}
		x, ok := scale.Number(s)
		y, _ := scale.Number(texts[0])
		if key := Key(s, 0); !ok || scale.Keys().Text(x) != key || cmp.Compare(x, y) != strings.Compare(key, Key(texts[0], 0)) ||
			!n.Forms[c.Codes[i]].Verbatim() && x != c.Numbers[i]*int64(n.Unit/scale.Unit) {
			t.Fatalf("%q has the number %d in %+v", s, x, scale)
		}
		if scale.Ordered() && cmp.Compare(x, y) != strings.Compare(s, texts[0]) {
			t.Fatalf("%q and %q are not ordered as their numbers", s, texts[0])
		}
		for code := 1; code < len(scale.Forms) && scale.Ranked(); code++ {
			if a, b := scale.AppendText(nil, &Writer{}, x, code-1), scale.AppendText(nil, &Writer{}, x, code); string(a) > string(b) && writes(a, s) && writes(b, s) {
				t.Fatalf("%q has a code below that of %q", a, b)
			}
		}
	}
	return scale
}

// writes reports whether a text has the instant of s.
func writes(text []byte, s string) bool { return Key(string(text), 0) == Key(s, 0) }

func TestNumbersKeepTextsAndOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	layouts := []string{time.DateOnly, time.DateTime, time.RFC3339, time.RFC3339Nano, "2006/01/02 15:04", "2006-01-02 15:04:05.999999", "2006-01-02T15:04:05.000-07:00",
		"2006-01-02 15:04:05.000000 -0700", "2006-1-2 3:04 PM", "2 Jan 2006", "n/a", ""}
	scales := 0
	for range 3000 {
		some := r.Perm(len(layouts))[:1+r.IntN(3)]
		var texts []string
		for range 12 {
			at := time.Unix(r.Int64N(5)*r.Int64N(3)*43200-86400, r.Int64N(3)*r.Int64N(3)*125_000_000).In(time.FixedZone("", 3600*r.IntN(2)))
			texts = append(texts, at.Format(layouts[some[r.IntN(len(some))]]))
		}
		if collect(t, texts) != nil {
			scales++
		}
	}
	if scales < 2000 {
		t.Errorf("only %d columns have a scale", scales)
	}
}

func TestFractionsOfGoAreOneForm(t *testing.T) {
	s := collect(t, []string{"2024-01-05T10:30:00.5Z", "2024-01-05T10:30:00Z", "n/a", "2024-01-05T10:30:00.123456789Z"})
	if len(s.Forms) != 1 || s.Ordered() || !s.Keys().Ordered() {
		t.Errorf("the scale is %+v", s)
	}
}

func FuzzTimes(f *testing.F) {
	f.Add("2024-01-05T10:30:00.5Z|2024-01-05 10:30+01|n/a|2024/02/29")
	f.Add("Jan 5 2024 3 PM|31/12/2023|9999-12-31 23:59:59.999999999")
	f.Add("0:000")
	f.Add("2024-01-05|2024-01-06|9:30")
	f.Fuzz(func(t *testing.T, s string) {
		if scale := collect(t, strings.Split(s, "|")); scale != nil {
			if again, err := DecodeScale(scale.Encode()); err != nil || again.Encode() != scale.Encode() {
				t.Errorf("%+v is read as %+v, %v", scale, again, err)
			}
		}
		if scale, err := DecodeScale(s); err == nil {
			scale.Search(s)
		}
		if want, err := time.Parse(time.RFC3339Nano, s); err == nil {
			if got, ok := Parse(s, 0); ok && !got.UTC().Equal(want) {
				t.Errorf("%q is %v, want %v", s, got.UTC(), want)
			}
		}
	})
}
