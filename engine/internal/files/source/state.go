package source

// state is the set of ways that are still open for reading less than all of a text file. A query
// takes the cheapest that suits its plan. When one fails, an event closes it, and the query is
// bound again. No event opens a way, so the attempts end, at the latest with the whole file.
type state uint8

const (
	withFirstSample    state = 1 << iota // bind to the first rows
	withLargerSample                     // bind to more rows, once the first were not like the others
	asShared                             // let all nodes read it
	asStream                             // run the plan while it is parsed
	withTimesAsNumbers                   // read the times of that stream as numbers
	withSampleShapes                     // expect the nested types of the sample in that stream
	asProjection                         // load only the columns in use, or take those that the cache has

	// whole is the last state: load all rows and columns.
	whole state = 0
	// unread is the first state of a file that other nodes may read.
	unread = withFirstSample | withLargerSample | asShared | asStream | withTimesAsNumbers | withSampleShapes | asProjection
)

// allows reports whether a way is still open.
func (s state) allows(way state) bool { return s&way != 0 }

// event is something that a statement has learned about a file.
type event uint8

const (
	notShareable       event = iota // other nodes cannot read it
	columnsMissing                  // the plan needs more than a projection has, or would have
	surveyInsufficient              // the same for a shared table; another survey would have the same columns
	sampleUsedUp                    // the plan cannot stream it, and needs a table
	limitNotReached                 // a LIMIT has not ended the stream near the start of the file
	otherShapes                     // the stream has found other shapes, which the file now has
	otherTimes                      // the stream has found times that the scale of the sample has no numbers for
	otherTypesEarly                 // the stream has found other types, in rows that a larger sample would have
	streamFailed                    // the stream failed in any other way
)

// after returns the state after an event, and whether the file's table is of no more use.
func (s state) after(e event) (next state, reopen bool) {
	switch e {
	case notShareable:
		return s &^ asShared, false
	case columnsMissing:
		return s &^ asProjection, true
	case surveyInsufficient:
		return s &^ (asProjection | asShared), true
	case limitNotReached:
		return s.without(asStream, false)
	case otherShapes:
		return s.without(withSampleShapes, false)
	case otherTimes:
		return s.without(withTimesAsNumbers, false)
	case otherTypesEarly:
		return s.without(withFirstSample, true)
	case sampleUsedUp, streamFailed:
	}
	return whole, true
}

// without closes the way in which a stream has failed. If that is closed already, it closes all, so
// that no attempt is repeated.
func (s state) without(way state, reopen bool) (state, bool) {
	if !s.allows(way) {
		return whole, true
	}
	return s &^ way, reopen
}

// note changes the state of f by an event. The binder then asks for the table again if it must.
func (f *file) note(e event) {
	next, reopen := f.state.after(e)
	f.state = next
	if reopen {
		f.replace(nil, nil)
	}
}
