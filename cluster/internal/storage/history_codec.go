package storage

import (
	"bytes"
	"encoding/binary"
	"time"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// tagHistory has Schema.History.
const tagHistory tag = 7<<1 | required

// tagVersions is only for records, and comes with each edit that leaves a table with a History. It
// has the present version, the numbers of the earlier ones that go, and those that come or change.
const tagVersions tag = 8<<1 | required

func encodeVersions(old, h *History) []byte {
	var removed []uint64
	var changed []*delta
	for key := range h.earlier.Diff(old.earlier) {
		if d := h.earlier.Get(key); d != nil {
			changed = append(changed, d)
		} else {
			removed = append(removed, old.earlier.Get(key).Number)
		}
	}
	b := appendList(appendVersion(nil, h.Present), removed, binary.AppendUvarint)
	return appendList(b, changed, appendDelta)
}

func readVersions(r *codec.Reader, old *History) *History {
	h := *old
	h.Present = readVersion(r)
	h.Present.User = old.userOf(h.Present)
	for _, number := range readList(r, r.Uvarint) {
		h.set(versionKey(number), nil)
	}
	for _, d := range readList(r, func() *delta { return readDelta(r) }) {
		d.User = old.userOf(d.Version)
		h.set(versionKey(d.Number), d)
	}
	return &h
}

func appendVersion(b []byte, v timetravel.Version) []byte {
	b = appendNumbers(codec.AppendText(b, v.Name), v.Number, uint64(v.Rows), uint64(v.Deleted))
	return binary.AppendVarint(b, v.Time.UnixMicro())
}

func readVersion(r *codec.Reader) timetravel.Version {
	return timetravel.Version{Name: r.Text(), Number: r.Uvarint(), Rows: r.Size(), Deleted: r.Size(), Time: readTime(r)}
}

func readTime(r *codec.Reader) time.Time { return time.UnixMicro(r.Varint()).UTC() }

func appendDelta(b []byte, d *delta) []byte {
	b = binary.AppendVarint(appendVersion(b, d.Version), d.Until.UnixMicro())
	b = append(appendNumbers(b, d.revision, uint64(d.lost), uint64(len(d.record))), d.record...)
	b = appendList(b, d.changedObjects(), appendObject)
	return appendList(b, d.pieces, func(b []byte, p Piece) []byte {
		return codec.AppendFlag(codec.AppendText(b, p.ID), p.IsPatch)
	})
}

func readDelta(r *codec.Reader) *delta {
	d := &delta{Version: readVersion(r)}
	d.Until, d.revision, d.lost, d.record = readTime(r), r.Uvarint(), r.Size(), bytes.Clone(r.Bytes())
	d.objects = readList(r, func() timetravel.Object { return readObject(r) })
	d.pieces = readList(r, func() Piece { return Piece{ID: r.Text(), IsPatch: r.Flag()} })
	return d
}

func appendObject(b []byte, o timetravel.Object) []byte {
	return appendTexts(append(b, encodeRights(&Schema{Rights: o.Rights})...), o.Name, o.Text)
}

func readObject(r *codec.Reader) timetravel.Object {
	var s Schema
	decodeRights(r, &s)
	return timetravel.Object{Rights: s.Rights, Name: r.Text(), Text: r.Text()}
}
