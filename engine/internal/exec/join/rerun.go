package join

// A recursion runs a join in each round, mostly on fewer rows than its buffers have room for.

// Rewind forgets the probe rows, so that the same build rows can meet others.
func (j *Join) Rewind() {
	if j.matched != nil {
		j.matched = make([]bitmap, j.threads)
	}
}

// Inherit takes over the compiled conditions and the buffers of an earlier Join of the same
// operator, which may have been released.
func (j *Join) Inherit(earlier *Join) { j.probers = earlier.probers }
