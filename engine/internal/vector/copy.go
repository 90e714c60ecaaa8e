package vector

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
