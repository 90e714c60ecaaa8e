package times

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestAddLikeAddsWhatAddAdds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	forms := []Form{Date, Seconds, Full, {Len: dateLen, Slash: true}, {Len: secondLen, T: true, Digits: 3, Tail: "Z"}, {Len: secondLen, Digits: 5}, {Len: minuteLen}}
	fast := 0
	for range 3000 {
		var text []byte
		var start, end []uint32
		form := forms[r.IntN(len(forms))]
		for range 12 {
			at := len(text)
			if r.IntN(20) == 0 {
				form = forms[r.IntN(len(forms))]
			}
			text = form.Append(text, Time{Sec: firstSec + r.Int64N(lastSec-firstSec), Nano: r.Int32N(1e9)})
			if r.IntN(6) == 0 {
				const others = "02469:/-T .;\x00\xb0\xff"
				text[at+r.IntN(len(text)-at)] = others[r.IntN(len(others))]
			}
			start, end = append(start, uint32(at)), append(end, uint32(len(text)))
		}
		var got, want Collector
		got.Reset()
		want.Reset()
		for i := 0; i < len(start) && want.Add(text[start[i]:end[i]]); i++ {
		}
		for i := 0; i < len(start) && got.Add(text[start[i]:end[i]]); i++ {
			n := got.AddLike(text, start[i+1:], end[i+1:])
			i, fast = i+n, fast+n
		}
		notes, _ := got.Notes(nil)
		wanted, _ := want.Notes(func(int) bool { return false })
		if !reflect.DeepEqual([]any{notes, got.Numbers, got.Codes}, []any{wanted, want.Numbers, want.Codes}) {
			t.Fatalf("%q gives %v %v, want %v %v", text, notes, got.Numbers, wanted, want.Numbers)
		}
	}
	if fast < 5000 {
		t.Errorf("AddLike has added only %d times", fast)
	}
}
