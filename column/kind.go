package column

// TextKind says what the strings of a STRING column stand for. It decides how they are compared,
// and never changes them.
type TextKind uint8

// The kinds of STRING.
const (
	NoKind     TextKind = iota // text, compared by its bytes; also columns of other types
	Date                       // compared by the instant of its midnight in UTC
	Timestamp                  // compared by its instant
	Digits                     // integers with leading zeros; an INT in calculations
	LongDigits                 // integers beyond 64 bits; a FLOAT in calculations
	// JSON is objects and arrays, which JSON output does not quote. They are compared as text, and
	// results show them as NoKind.
	JSON
	Time     // a time of day
	Interval // months, days and microseconds
	Amount   // a number with a currency, separators or a fraction, whose text must stay
	Decimal  // the only kind of FLOAT: it is exact to a number of digits after the point
	Nested   // lists, structs and maps, as JSON text of a known shape
)

// String returns the word for the kind in SQL, or "" for NoKind.
func (k TextKind) String() string {
	if k > Nested {
		return ""
	}
	return [...]string{"", "DATE", "TIMESTAMP", "DIGITS", "LONG_DIGITS", "JSON", "TIME", "INTERVAL", "AMOUNT", "DECIMAL", "NESTED"}[k]
}

// IsTime reports whether k is Date or Timestamp.
func (k TextKind) IsTime() bool { return k == Date || k == Timestamp }

// IsNumber reports whether k is that of strings that stand for numbers: Digits, LongDigits or
// Amount.
func (k TextKind) IsNumber() bool { return k == Digits || k == LongDigits || k == Amount }
