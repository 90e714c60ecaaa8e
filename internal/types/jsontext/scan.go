package jsontext

// State says what a Scan has found.
type State uint8

// The values of State.
const (
	Whole State = iota // a value
	Cut                // the beginning of a value
	Wrong              // no value
)

// Scan reads the value at the start of s, and returns the position where it ends, or where s stops
// being JSON. It calls token for each string, bracket, comma, colon and word, such as a number,
// and stops where that returns false. token may be nil. Scan does not look into words, and the
// only thing that a string cannot have is a line break.
func Scan[T string | []byte](s T, token func(lo, hi int) bool) (end int, state State) {
	const (
		value  = iota
		member // a value, or the end of an array
		name   // the name of a member
		first  // the name of the first member, or the end of an object
		colon
		next // a comma or the end of the object or array
	)
	var brackets []byte // the stack of open brackets
	expected := value
	for i := 0; i < len(s); {
		lo, c := i, s[i]
		i++
		switch c {
		case ' ', '\t', '\r', '\n':
			continue
		case '{', '[':
			if expected > member {
				return lo, Wrong
			}
			expected = first
			if c == '[' {
				expected = member
			}
			brackets = append(brackets, c)
		case '}', ']':
			if len(brackets) == 0 || c != brackets[len(brackets)-1]+2 || expected != next && expected != first && expected != member {
				return lo, Wrong
			}
			brackets, expected = brackets[:len(brackets)-1], next
		case ',':
			if expected != next {
				return lo, Wrong
			}
			expected = name
			if brackets[len(brackets)-1] == '[' {
				expected = value
			}
		case ':':
			if expected != colon {
				return lo, Wrong
			}
			expected = value
		case '"':
			if expected >= colon {
				return lo, Wrong
			}
			for ; i < len(s) && s[i] != '"'; i++ {
				if s[i] == '\\' {
					i++
				}
				if i < len(s) && s[i] == '\n' {
					return i, Wrong
				}
			}
			if i >= len(s) {
				return len(s), Cut
			}
			i++
			if expected == name || expected == first {
				expected = colon
			} else {
				expected = next
			}
		default:
			if expected > member {
				return lo, Wrong
			}
			for i < len(s) && !endsWord(s[i]) {
				i++
			}
			expected = next
		}
		if token != nil && !token(lo, i) {
			return lo, Wrong
		}
		if expected == next && len(brackets) == 0 {
			return i, Whole
		}
	}
	return len(s), Cut
}

// endsWord reports whether c does not belong to a word before it.
func endsWord(c byte) bool { return kinds[c] != letter }
