package function

import "testing"

func TestPrefixEndFollowsAllStringsWithThePrefix(t *testing.T) {
	for prefix, want := range map[string]string{"": "", "ab": "ac", "a\xff\xff": "b", "\xff": "", "a\x7f": "a\x80"} {
		if got, _ := appendPrefixEnd(nil, prefix); string(got) != want {
			t.Errorf("the end of %q is %q, want %q", prefix, got, want)
		}
	}
}
