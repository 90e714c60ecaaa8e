package jsontext

// Cursor returns the Members of an object or array one at a time. The zero Cursor has none.
type Cursor struct {
	rest   string // from the bracket or comma before the next member, or what follows the last
	object bool
	more   bool
}

// NewCursor returns a Cursor before the first member of s.
func NewCursor(s string) Cursor {
	if s = trimLeft(s); s == "" || s[0] != '{' && s[0] != '[' {
		return Cursor{}
	}
	if rest := trimLeft(s[1:]); rest != "" && (rest[0] == '}' || rest[0] == ']') {
		return Cursor{rest: rest, object: s[0] == '{'}
	}
	return Cursor{rest: s, object: s[0] == '{', more: true}
}

// Next returns the next member. Its value is "" if there is none.
func (c *Cursor) Next() (key, value string) {
	if !c.more {
		return "", ""
	}
	s := trimLeft(c.rest[1:])
	c.more = false
	if c.object {
		n := end(s)
		if n < 0 {
			return "", ""
		}
		if key, s = s[:n], trimLeft(s[n:]); key[0] != '"' || s == "" || s[0] != ':' {
			return "", ""
		}
		s = trimLeft(s[1:])
	}
	n := end(s)
	if n < 0 {
		return "", ""
	}
	c.rest = trimLeft(s[n:])
	c.more = c.rest != "" && c.rest[0] == ','
	return key, s[:n]
}

// Complete reports whether the members that Next has returned were all of a whole object or array.
func (c *Cursor) Complete() bool {
	bracket := byte(']')
	if c.object {
		bracket = '}'
	}
	return c.rest != "" && c.rest[0] == bracket && trimLeft(c.rest[1:]) == ""
}
