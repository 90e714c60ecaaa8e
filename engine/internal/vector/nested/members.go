package nested

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// OpenSplit is Open for lists of the strings between the separators in v.
func (l *Lists) OpenSplit(v, out *vector.Vec, separator string) error {
	l.separators.Fill(column.StringValue(separator), v.Len())
	lists, err := Split(out, v, &l.separators)
	if err != nil {
		return err
	}
	l.Start, l.End = append(l.Start[:0], lists.Off[:lists.N]...), append(l.End[:0], lists.Off[1:]...)
	l.Elements, l.Keys, l.Wrong = lists.Children[0], nil, l.Wrong[:0]
	return nil
}

// OpenMembers is Open for any JSON. The Keys of an array are its indexes, from 0. What is neither
// an array nor an object is its own only element, with NULL as its key.
func (l *Lists) OpenMembers(v, out *vector.Vec) error {
	var keys, values Texts
	err := l.collect(v, &values, func(row int, s string) error {
		if err := out.TakeElements(parsedBytes * int64(len(s))); err != nil {
			return err
		}
		if !jsontext.BeginsNested(s) && jsontext.First(s) != 0 && jsontext.IsValue(s) {
			keys.AddNull()
			values.AddJSON(strings.TrimSpace(s))
			return nil
		}
		c, first := jsontext.NewCursor(s), values.Len()
		for key, value := c.Next(); value != ""; key, value = c.Next() {
			if key == "" {
				key = strconv.Itoa(values.Len() - first)
			}
			keys.Add(jsontext.Text(key))
			values.AddJSON(value)
		}
		if !c.Complete() {
			l.Wrong = append(l.Wrong, int32(row))
		}
		return nil
	})
	l.Elements, l.Keys = values.Child(true), keys.Child(false)
	return err
}

// collect calls add for each string of v, which adds its elements.
func (l *Lists) collect(v *vector.Vec, elements *Texts, add func(row int, s string) error) error {
	l.Start, l.End, l.Wrong = l.Start[:0], l.End[:0], l.Wrong[:0]
	for row, s := range v.Strings() {
		l.Start = append(l.Start, int32(elements.Len()))
		if !v.IsNull(row) {
			if err := add(row, s); err != nil {
				return err
			}
		}
		l.End = append(l.End, int32(elements.Len()))
	}
	return nil
}
