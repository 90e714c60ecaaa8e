package column

import "strings"

// DictGrower merges dictionaries of one column incrementally, such as those of rows that are
// appended to a table. Codes never change. A few new strings cost little, however many there are
// already. Only one goroutine may use it at a time.
type DictGrower struct {
	dict  *Dict             // all strings so far
	known *Dict             // the first of them, in which others are looked up
	added map[string]uint32 // the codes of those that known lacks
	off   []int32           // strings and text of dict, once some were added; only appended to
	text  []byte
}

// NewDictGrower returns a DictGrower that begins with the strings of first, which may be nil. It
// uses the memory of first, and copies all later strings.
func NewDictGrower(first *Dict) *DictGrower {
	if first == nil {
		first = NewDict(nil)
	}
	return &DictGrower{dict: first, known: first, added: map[string]uint32{}}
}

// Dict returns the dictionary of all strings so far, or nil if there are none.
func (g *DictGrower) Dict() *Dict {
	if g.dict.Len() == 0 {
		return nil
	}
	return g.dict
}

// Bytes returns about the memory that the later strings take, with copies of the first ones.
func (g *DictGrower) Bytes() int64 {
	const entry = 64 // bytes for each entry of g.added
	return int64(4*cap(g.off) + cap(g.text) + entry*len(g.added))
}

// Add adds the strings of dicts, each of which may be nil. It returns the merged code for each
// code of each dictionary, for use in [Array.Recode], or nil for a dictionary whose codes stay the
// same. A string for which there is no room gets NoCode.
func (g *DictGrower) Add(dicts ...*Dict) (codes [][]uint32) {
	codes = make([][]uint32, len(dicts))
	more := 0
	for _, d := range dicts {
		if d != nil {
			more += d.Len()
		}
	}
	if more > g.few() { // a new hash table pays off for this many strings
		m := NewDictMerger()
		m.Add(g.dict)
		for i, d := range dicts {
			if d != nil {
				codes[i] = m.Add(d)
			}
		}
		*g = *NewDictGrower(m.Dict())
		if g.known.Len() > 0 {
			g.off, g.text = g.known.Text()
		}
	} else if more > 0 {
		before := len(g.added)
		for i, d := range dicts {
			if d != nil {
				codes[i] = g.addFew(d)
			}
		}
		if len(g.added) > before {
			g.dict = newTextDict(g.off[:len(g.off):len(g.off)], g.text[:len(g.text):len(g.text)])
			g.dict.first = g.known
		}
		if len(g.added) > g.few() {
			g.dict.Order()
			g.known, g.added = g.dict, map[string]uint32{}
		}
	}
	for i := range codes {
		if isIdentity(codes[i]) {
			codes[i] = nil
		}
	}
	return codes
}

// few is the number of strings that are looked up in known and in added.
func (g *DictGrower) few() int { return 1000 + g.known.Len()/16 }

func (g *DictGrower) addFew(d *Dict) []uint32 {
	codes := make([]uint32, d.Len())
	for i := range codes {
		s := d.Value(uint32(i))
		code, ok := g.known.Find(s)
		if !ok {
			code, ok = g.added[s]
		}
		if !ok {
			code = g.addString(s)
		}
		codes[i] = code
	}
	return codes
}

func (g *DictGrower) addString(s string) (code uint32) {
	if g.off == nil {
		off, text := g.dict.Text()
		g.off, g.text = append(make([]int32, 0, len(off)+len(off)/8+16), off...), append(make([]byte, 0, len(text)+len(text)/8+256), text...)
	}
	if len(g.off) > maxDictStrings || len(g.text)+len(s) > maxDictText {
		return NoCode
	}
	code = uint32(len(g.off) - 1)
	g.added[strings.Clone(s)] = code
	g.text = append(g.text, s...)
	g.off = append(g.off, int32(len(g.text)))
	return code
}

// MergeDicts merges the dictionaries of one column, whose chunks were made separately. A nil in
// dicts is a column without strings. The merged dictionary is nil if all are. It may share the
// memory of the first, whose strings keep their codes. codes has the merged code for each code of
// each dictionary, for use in [Array.Recode]; it is nil where the codes stay the same.
func MergeDicts(dicts []*Dict) (merged *Dict, codes [][]uint32) {
	first := 0
	for first < len(dicts) && dicts[first] == nil {
		first++
	}
	if first == len(dicts) {
		return nil, make([][]uint32, len(dicts))
	}
	g := NewDictGrower(dicts[first])
	codes = append(make([][]uint32, first+1), g.Add(dicts[first+1:]...)...)
	return g.Dict(), codes
}

func isIdentity(codes []uint32) bool {
	for i, c := range codes {
		if c != uint32(i) {
			return false
		}
	}
	return true
}
