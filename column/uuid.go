package column

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

type uuid = [kernel.UUIDBytes]byte

// minUUIDRows is the least number of rows for which the layout UUIDs pays.
const minUUIDRows = 256

// uuidRows is the state of a Builder that may collect the bytes of UUIDs.
type uuidRows struct {
	allowed bool // see Builder.FindUUIDs
	on      bool // Builder.data has the bytes of the rows so far, and Builder.plain is set
	unique  bool // an earlier chunk got the layout UUIDs
	repeat  bool // an earlier chunk was better off with the dictionary
	coder   *uuidCoder
}

// repeatOften reports whether a chunk with this share of distinct values should have codes. A
// column near the limit keeps one layout.
func (u *uuidRows) repeatOften(distinct float64) bool {
	return distinct <= 0.75 || distinct <= 0.9 && !u.unique
}

// repeatInShortRuns reports whether ids, with some distinct values, repeat only as a few equal
// neighbours. A dictionary would then grow with the table, and take more room than their bytes.
func repeatInShortRuns(ids []uuid, distinct float64) bool {
	const longest = 3.5 // the greatest mean length of short runs
	return longest*distinct >= float64(len(ids)) && distinct >= 0.85*float64(countRuns(ids))
}

// FindUUIDs makes an empty Builder give a chunk the layout UUIDs, if all its strings are UUIDs in
// lower case with hyphens, and too few of them repeat for a dictionary. It returns b.
func (b *Builder) FindUUIDs() *Builder {
	b.uuids.allowed, b.times.allowed = b.typ == String, false
	b.reset()
	return b
}

func uuidsIn(data []byte) []uuid {
	return unsafe.Slice((*uuid)(unsafe.Pointer(unsafe.SliceData(data))), len(data)/len(uuid{}))
}

func bytesOfUUIDs(ids []uuid) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(ids))), len(ids)*len(uuid{}))
}

func uuidText(id *uuid) string {
	var text [kernel.UUIDText]byte
	kernel.FormatUUID(&text, id)
	return string(text[:])
}

// extendUUIDs returns n more slots, whose values are undefined. It does not count them as rows.
func (b *Builder) extendUUIDs(n int) []uuid {
	at, size := len(b.data), n*len(uuid{})
	if at+size > cap(b.data) {
		full := ChunkRows * len(uuid{})
		room := 2*at + size
		if at+size <= full && (b.uuids.unique || room > full) {
			room = full
		}
		b.data = append(MakeHuge[byte](room)[:0], b.data...)
	}
	b.data = b.data[:at+size]
	return uuidsIn(b.data[at:])
}

// addsUUID appends a row, if the chunk can still have its rows as UUIDs.
func (b *Builder) addsUUID(s string) bool {
	if !kernel.ParseUUID(&b.extendUUIDs(1)[0], s) {
		b.uuidsToStrings()
		return false
	}
	b.n++
	return true
}

// addsUUIDs is addsUUID for rows whose NULLs are marked. It appends all or none.
func (b *Builder) addsUUIDs(data []byte, start, end []uint32) bool {
	ids, all := b.extendUUIDs(len(start)), unsafe.String(unsafe.SliceData(data), len(data))
	for i, at := range start {
		if end[i] >= at && !kernel.ParseUUID(&ids[i], all[at:end[i]]) {
			b.uuidsToStrings()
			return false
		}
	}
	b.n += len(start)
	return true
}

// uuidsToStrings converts the rows so far to strings.
func (b *Builder) uuidsToStrings() {
	ids := uuidsIn(b.data)[:b.n]
	b.uuids.on, b.plain, b.data, b.n = false, b.lacksDict(), nil, 0
	b.appendAsStrings(ids, len(b.null) > 0, b.isNull)
}

// finishUUIDs makes an Array of the UUIDs, of which first is not NULL. If strings serve better, it
// makes those of the rows and returns false.
func (b *Builder) finishUUIDs(a *Array, first int) bool {
	ids, values := uuidsIn(b.data), b.n-int(a.Stats.Nulls)
	isSmall := b.n < minUUIDRows || b.n < minPlainRows && !(b.lacksDict() || b.uuids.unique)
	if isSmall || 2*values < b.n {
		b.uuidsToStrings()
		return false
	}
	fillNulls(ids, b.null, ids[first])
	least, greatest, distinct := b.describeUUIDs(ids)
	if b.uuids.repeatOften(distinct) && !b.lacksDict() && !repeatInShortRuns(ids, distinct*float64(values)) {
		b.uuids.repeat = true
		b.uuidsToStrings()
		return false
	}
	a.Stats.Min, a.Stats.Max = StringValue(uuidText(&least)), StringValue(uuidText(&greatest))
	a.Stats.Distinct = max(1, int64(distinct*float64(values)))
	fillNulls(ids, b.null, uuid{})
	a.Layout, b.uuids.unique = UUIDs, true
	if free := cap(b.data) - len(b.data); free <= len(b.data)/16 { // the Array may have this memory
		a.Data, b.data = b.data, nil
	} else {
		a.Data = slices.Clone(b.data)
	}
	return true
}

// describeUUIDs returns the bounds of ids, and about which share of them is distinct. It samples by
// hash, which finds all rows of a value wherever they are.
func (b *Builder) describeUUIDs(ids []uuid) (least, greatest uuid, distinct float64) {
	const wanted = 1024
	least, greatest = ids[0], ids[0]
	lo, hi := kernel.WordsOfUUID(&least), kernel.WordsOfUUID(&greatest)
	sample, limit := make([]uint64, 0, 2*wanted), ^uint64(0)/uint64(1+len(ids)/wanted)
	for i := range ids {
		id := kernel.WordsOfUUID(&ids[i])
		if id.High <= lo.High && id.Below(lo) == 1 {
			least, lo = ids[i], id
		}
		if id.High >= hi.High && hi.Below(id) == 1 {
			greatest, hi = ids[i], id
		}
		if h := mixBits(id.High*0x9e3779b97f4a7c15+id.Low) * 0xbf58476d1ce4e5b9; h <= limit && !b.isNull(i) {
			sample = append(sample, h)
		}
	}
	slices.Sort(sample)
	// Far fewer rows than expected mean that frequent values were missed.
	rows := max(len(sample), min(wanted, len(ids))/5)
	return least, greatest, float64(len(slices.Compact(sample))) / float64(rows)
}

// uuidTexts is Texts for the layout UUIDs.
func (a *Array) uuidTexts() *Array {
	r := &Array{Type: String, Layout: Plain, N: a.N, Valid: slices.Clone(a.Valid), Stats: a.Stats, Transient: true}
	r.Off, r.Data = make([]int32, a.N+1), make([]byte, a.N*kernel.UUIDText)
	ids, at := uuidsIn(a.Data), int32(0)
	for i := range ids {
		if !a.IsNull(i) {
			kernel.FormatUUID((*[kernel.UUIDText]byte)(r.Data[at:]), &ids[i])
			at += kernel.UUIDText
		}
		r.Off[i+1] = at
	}
	r.Data = r.Data[:at]
	return r
}
