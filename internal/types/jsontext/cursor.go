package jsontext

// Cursor returns the Members of an object or array one at a time. The zero Cursor has none.
type Cursor struct {
	rest   string // the text from the bracket or comma before the next member, or after the last
	object bool
	more   bool
	plain  bool // the last key has no escapes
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
	key, rest := c.nextKey()
	n := end(rest)
	if n < 0 {
		return "", ""
	}
	c.pass(rest, n)
	return key, rest[:n]
}

// NextValid is Next, but also ends at a member that is not valid. So the text is Valid if the
// cursor is Complete afterwards.
func (c *Cursor) NextValid() (key, value string) {
	key, rest := c.nextKey()
	n := validEnd(rest, 0, maxNesting-1)
	if n < 0 || c.object && !c.plain && validStringEnd(key, 1) != len(key) {
		return "", ""
	}
	c.pass(rest, n)
	return key, rest[:n]
}

// nextKey returns the key of the next member, and the text from its value on, or "" if there is
// none.
func (c *Cursor) nextKey() (key, rest string) {
	if !c.more {
		return "", ""
	}
	c.more = false
	s := c.rest
	at := skipBlanks(s, 1)
	if c.object {
		if at == len(s) || s[at] != '"' {
			return "", ""
		}
		after := PlainEnd(s, at+1) + 1
		c.plain = after <= len(s) && s[after-1] == '"'
		if !c.plain {
			if after = stringEnd(s, after-1); after < 0 {
				return "", ""
			}
		}
		key, at = s[at:after], skipBlanks(s, after)
		if at == len(s) || s[at] != ':' {
			return "", ""
		}
		at = skipBlanks(s, at+1)
	}
	return key, s[at:]
}

// pass moves on after a value that is the first n bytes of rest.
func (c *Cursor) pass(rest string, n int) {
	c.rest = rest[skipBlanks(rest, n):]
	c.more = c.rest != "" && c.rest[0] == ','
}

// name returns the Text of the key that Next has returned last.
func (c *Cursor) name(key string) string {
	if c.plain {
		return key[1 : len(key)-1]
	}
	return Text(key)
}

// broken reports whether s, of which Next has returned all members, has a syntax error.
func (c *Cursor) broken(s string) bool { return !c.Complete() && !Valid(s) }

// Complete reports whether the members that Next has returned were all of a whole object or array.
func (c *Cursor) Complete() bool {
	bracket := byte(']')
	if c.object {
		bracket = '}'
	}
	return c.rest != "" && c.rest[0] == bracket && trimLeft(c.rest[1:]) == ""
}
