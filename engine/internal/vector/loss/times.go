package loss

import "github.com/eau2db/eau2/internal/types/times"

// The Effects and the Advice for an offset in the text of a local time, and for digits beyond
// microseconds.
const (
	OffsetIgnored = "the offset was ignored in"
	OffsetAdvice  = "a TIMESTAMPTZ keeps the instant"
	NanosCut      = "only microseconds were kept of"
	NanosAdvice   = "TEXT keeps all digits"
)

// OfTimeInput returns the Effect and the Advice for the text of a time whose type has no place for
// its offset, or for its last digits.
func OfTimeInput(text string) (effect, advice string) {
	if times.HasNanos(text) {
		return NanosCut, NanosAdvice
	}
	return OffsetIgnored, OffsetAdvice
}

// OfTimeOfDay returns the loss of a timestamp that has entered a DATE column. example is a literal.
func OfTimeOfDay(column, example string) Loss {
	return Loss{Column: column, Effect: "the type DATE has dropped the time of day of", Example: example, Rows: 1,
		Advice: "DATE(…) does so without a warning, and a TIMESTAMP column keeps it"}
}
