package column

import "testing"

func TestCodedTextLenFollowsTheRows(t *testing.T) {
	b := NewBuilder(String, NewDictBuilder(0))
	expect := func(want int) {
		t.Helper()
		if got := b.CodedTextLen(); got != want {
			t.Errorf("%d bytes in %d rows, want %d", got, b.Len(), want)
		}
	}
	b.AppendNull()
	expect(0)
	b.AppendString("four")
	expect(4)
	b.AppendString("four")
	b.AppendString("one")
	expect(11)
	b.Truncate(2)
	expect(4)
	b.Finish()
	b.AppendString("one")
	expect(3)
	b.AppendString(string(make([]byte, maxDictString+1)))
	expect(0)
}
