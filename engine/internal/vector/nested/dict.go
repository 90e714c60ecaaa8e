package nested

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// parsedDict has the lists or maps of a dictionary, so that each is parsed once. A function of a
// column with few strings returns such a dictionary.
type parsedDict struct {
	dict   *column.Dict
	wait   int           // the rows that must still come before parsing is worth it
	values *column.Array // a row for each code, NULL for an empty string; nil until parsed
}

// maxDictText limits the dictionaries that are parsed, since no budget counts their memory.
const maxDictText = 256 << 10

// has reports whether values has all rows of v, which has a dictionary.
func (d *parsedDict) has(v *vector.Vec, layout column.Layout) bool {
	if v.Dict != d.dict {
		*d = parsedDict{dict: v.Dict, wait: v.Dict.Len()}
	}
	if 0 < d.wait && d.wait <= v.Len() {
		d.parse(layout)
	}
	d.wait -= v.Len()
	if d.values == nil || d.values.Layout != layout {
		return false
	}
	for i, code := range v.Code {
		if !v.IsNull(i) && d.values.IsNull(int(code)) {
			return false
		}
	}
	return true
}

func (d *parsedDict) parse(layout column.Layout) {
	if _, text := d.dict.Text(); len(text) > maxDictText {
		return
	}
	var texts Texts
	for _, s := range d.dict.Strings() {
		if s == "" {
			texts.AddNull()
		} else {
			texts.Add(s)
		}
	}
	d.values = parseAs(texts.Child(false), layout)
}
