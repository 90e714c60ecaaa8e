package loss

import "github.com/eau2db/eau2/internal/match"

// The Effect and the Advice for an offset in the text of a local time.
const (
	OffsetIgnored = "the offset was ignored in"
	OffsetAdvice  = "a TIMESTAMPTZ keeps the instant"
)

var beyondMicros = match.Regexp(`[.,]\d{6}0*[1-9]`)

// OfTimeInput returns the Effect and the Advice for the text of a time whose type has no place for
// its offset, or for its last digits.
func OfTimeInput(text string) (effect, advice string) {
	if beyondMicros().MatchString(text) {
		return "only microseconds were kept of", "TEXT keeps all digits"
	}
	return OffsetIgnored, OffsetAdvice
}

// OfTimeOfDay returns the loss of a timestamp that has entered a DATE column. example is a literal.
func OfTimeOfDay(column, example string) Loss {
	return Loss{Column: column, Effect: "the type DATE has dropped the time of day of", Example: example, Rows: 1,
		Advice: "DATE(…) does so without a warning, and a TIMESTAMP column keeps it"}
}
