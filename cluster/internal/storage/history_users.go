package storage

import (
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// tagUsers follows tagVersions, and has the number and the User of versions that are new in that.
// The number 0 stands for the present one. Other versions keep their users, also in the records of
// a release that skips the field.
const tagUsers tag = 21<<1 | ignorable

// userOf returns the User that h has for a version, or "".
func (h *History) userOf(v timetravel.Version) string {
	own := &h.Present
	if v.Number != own.Number || !v.Time.Equal(own.Time) { // a DROP has the last version's number
		d := h.earlier.Get(versionKey(v.Number))
		if d == nil || !v.Time.Equal(d.Time) {
			return ""
		}
		own = &d.Version
	}
	return own.User
}

// userFields returns tagUsers, if h has users that old lacks.
func userFields(old, h *History) []field {
	var b []byte
	add := func(number uint64, v timetravel.Version) {
		if v.User != old.userOf(v) {
			b = codec.AppendText(appendNumbers(b, number), v.User)
		}
	}
	add(0, h.Present)
	for key := range h.earlier.Diff(old.earlier) {
		if d := h.earlier.Get(key); d != nil {
			add(d.Number, d.Version)
		}
	}
	if b == nil {
		return nil
	}
	return []field{{tagUsers, b}}
}

// readUsers adds tagUsers to the History that was just read after old. h may be nil.
func readUsers(r *codec.Reader, old, h *History) {
	if h == nil {
		r.Failf("the table has no history")
		return
	}
	for len(r.B) > 0 && r.Err == nil {
		number, user := r.Uvarint(), r.Text()
		switch d := h.earlier.Get(versionKey(number)); {
		case number == 0:
			h.Present.User = user
		case d == nil || d == old.earlier.Get(versionKey(number)): // old must not change
			r.Failf("version %d is not in the record", number)
		default:
			d.User = user
		}
	}
}
