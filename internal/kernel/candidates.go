package kernel

// Vectorized reports whether the kernels run in assembly in this process.
func Vectorized() bool { return fast }

// Candidates sets bit i of m if lit may begin at text[i], because its first, middle and last bytes
// are there. lit must not be empty, and text must have 64*len(m)+len(lit)-1 bytes.
func Candidates(m []uint64, text []byte, lit string) {
	middle, last := len(lit)/2, len(lit)-1
	text = text[:64*len(m)+last]
	for n := blocks(64 * len(m)); n > 0; n = blocks(64 * len(m)) {
		candidatesBlocks(width, n, start(m), &text[0], &text[middle], &text[last], uint64(lit[0]), uint64(lit[middle]), uint64(lit[last]))
		m, text = m[n/64:], text[n:]
	}
	clear(m)
	for i := range 64 * len(m) {
		m[i/64] |= bit64(text[i] == lit[0] && text[i+middle] == lit[middle] && text[i+last] == lit[last]) << (i % 64)
	}
}
