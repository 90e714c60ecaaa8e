package vector

// InPlainParts passes the rows of b to f in their order. Each part is one row, or has at most so
// much text when codes and constants are written out: see TextBounds.
func (b *Batch) InPlainParts(text int64, f func(*Batch) error) error {
	all := int64(0)
	for _, bound := range b.TextBounds() {
		all += bound
	}
	if all <= text || b.n <= 1 {
		return f(b)
	}
	step := max(int(int64(b.n)*text/all), 1)
	for lo := 0; lo < b.n; lo += step {
		if err := b.Part(lo, min(lo+step, b.n)).InPlainParts(text, f); err != nil {
			return err
		}
	}
	return nil
}
