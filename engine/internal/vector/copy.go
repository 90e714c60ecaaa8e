package vector

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// Copy is Detach, and also copies all strings that are Borrowed.
func (b *Batch) Copy() *Batch {
	c := b.Detach()
	c.Like(b)
	for _, v := range c.cols {
		if v != nil && v.Borrowed { // times are not loaded
			ownStrings(v.Str)
			v.Borrowed = false
		}
	}
	return c
}

// MarkBorrowed makes the strings of all vectors Borrowed. It is for rows whose memory nobody
// accounts for once they have been passed on.
func (b *Batch) MarkBorrowed() {
	lacksMark := func(v *Vec) bool { return v != nil && !v.Borrowed && v.hasPlainStrings() }
	if !slices.ContainsFunc(b.vecs, lacksMark) {
		return
	}
	if !b.fresh {
		b.vecs = slices.Clone(b.vecs)
		b.unload(b.Width())
	}
	for i, v := range b.vecs {
		if !lacksMark(v) {
			continue
		}
		if !b.fresh { // other workers may read it
			b.vecs[i] = new(*v)
		}
		b.vecs[i].Borrowed = true
	}
}

// hasPlainStrings reports whether each row of v has a string of its own in Str.
func (v *Vec) hasPlainStrings() bool {
	isPlain := v.Type == column.String && v.Dict == nil
	return isPlain && !v.Const && !v.IsNested()
}

// Copy is Clone, and also copies the strings if they are Borrowed and v is not Const.
func (v *Vec) Copy() *Vec {
	v = v.Clone()
	if v.Borrowed && v.hasPlainStrings() {
		ownStrings(v.Str)
		v.Borrowed = false
	}
	return v
}

// Pick returns the rows sel of v, for a caller that drops v. If they are few, their strings are
// copies, so that the others can be freed.
func (v *Vec) Pick(sel []int32) *Vec {
	some := &Vec{}
	some.Gather(v, sel)
	if v.isSparse(sel) && some.hasPlainStrings() {
		ownStrings(some.Str)
		some.Borrowed = false
	}
	return some
}

// isSparse reports whether sel has less than half of the rows of v.
func (v *Vec) isSparse(sel []int32) bool { return 2*len(sel) < v.Len() }
