package times

import "testing"

// The scale of an older node lists the spellings that it cannot read among the non-time strings.
func TestNumberFollowsTheScaleOfAnOlderNode(t *testing.T) {
	s := &Scale{Unit: Day, Lo: 10, Hi: 20, Above: []string{"Jan 2024"}}
	if n, ok := s.Number("Jan 2024"); n != 21 || !ok {
		t.Errorf("got %d, %v", n, ok)
	}
}
