package storage

import (
	"bytes"
	"reflect"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
)

// A statement that copies the strings of a whole array or dictionary has just read them, so they
// are in the cache if it has room. Their new table gets a copy of their frame, and nothing is
// compressed twice. They are recognized by their content, whichever operators they have passed.

// minCopiedText is the length of a text from which it is worth a search.
const minCopiedText = 64 << 10

// fingerprint is the same for equal lists of strings, and for few others.
type fingerprint struct {
	kind           column.Kind
	strings, bytes int
	end            uint64 // a hash
}

// stringsOf returns the strings of a plain array, or of the dictionary of an array without rows.
// The fingerprint is zero if there are too few.
func stringsOf(a *column.Array) (f fingerprint, off []int32, text []byte) {
	kind := column.KindArray
	if a.Layout == column.Plain {
		off, text = a.Off, a.Data
	} else if a.N == 0 && a.Dict != nil {
		kind = column.KindDict
		off, text = a.Dict.Text()
	}
	if len(text) >= minCopiedText {
		f = fingerprint{kind, len(off), len(text), xxh3.Hash(text[len(text)-256:])}
	}
	return f, off, text
}

// noteFrame says from where the entry that is being fetched was unpacked to a.
func (c *Cache) noteFrame(key CacheKey, a *column.Array, at Location) {
	f, _, _ := stringsOf(a)
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.all[key]; e != nil && e.at == nil {
		e.fingerprint, e.frame = f, at
	}
}

// appendFrame appends the frame of a cached value that equals a, if there is an intact one.
func (c *Cache) appendFrame(dst []byte, a *column.Array) (_ []byte, ok bool) {
	f, off, text := stringsOf(a)
	if c == nil || f == (fingerprint{}) {
		return dst, false
	}
	c.frames.RLock()
	defer c.frames.RUnlock()
	c.mu.Lock()
	e := c.texts[f]
	c.mu.Unlock()
	if e == nil || !bytes.Equal(e.array.Valid, a.Valid) || !reflect.DeepEqual(e.array.Stats, a.Stats) {
		return dst, false
	}
	if _, cachedOff, cachedText := stringsOf(e.array); !slices.Equal(off, cachedOff) || !bytes.Equal(text, cachedText) {
		return dst, false
	}
	at := len(dst)
	err := e.frame.Read(func(b []byte) error {
		dst = append(dst, b...)
		_, err := column.ReadFrame(dst[at:], f.kind)
		return err
	})
	if err != nil {
		return dst[:at], false
	}
	return dst, true
}

// dictFrames returns, by column, the frames of those dicts that equal a cached one, and the others.
func (c *Cache) dictFrames(dicts []*column.Dict) (frames [][]byte, others []*column.Dict) {
	frames, others = make([][]byte, len(dicts)), slices.Clone(dicts)
	for col, d := range dicts {
		if frame, ok := c.appendFrame(nil, &column.Array{Dict: d}); ok {
			frames[col], others[col] = frame, nil
		}
	}
	return frames, others
}

// closeOwner removes the values of an owner, whose packs nobody reads afterwards.
func (c *Cache) closeOwner(id uint64) {
	c.frames.Lock()
	defer c.frames.Unlock()
	c.Invalidate(map[uint64]bool{id: true})
}
