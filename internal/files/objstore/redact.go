package objstore

import "strings"

// Redact returns a string, such as a statement or a message, with *** for the secrets of the URLs,
// connection strings and options of ATTACH in it, and for the passwords of roles.
func Redact(text string) string {
	text, _ = RedactAt(text, 0)
	return text
}

// RedactAt is like Redact, and also returns the offset that byte pos has in the result.
func RedactAt(text string, pos int) (string, int) {
	if mayHaveLogin(text) {
		all := []finder{findInRoles, findStrayPasswords, findInOptions, findInConnectionStrings, findInDatabaseURLs}
		for _, find := range all {
			text, pos = find.redact(text, pos)
		}
	}
	if !strings.Contains(text, "://") {
		return text, pos
	}
	return finder(findInURLs).redact(text, pos)
}

// finder calls hide for the secrets of one sort in a text, in their order.
type finder func(text string, hide func(from, to int))

func (find finder) redact(text string, pos int) (string, int) {
	var out []byte
	copied, moved := 0, pos
	find(text, func(from, to int) {
		if from >= to {
			return
		}
		out = append(out, text[copied:from]...)
		if pos >= from {
			moved = len(out)
		}
		out, copied = append(out, "***"...), to
		if pos >= to {
			moved = len(out) + pos - to
		}
	})
	if out == nil {
		return text, pos
	}
	return string(append(out, text[copied:]...)), moved
}

func findInURLs(text string, hide func(from, to int)) {
	for at := 0; ; {
		i := strings.Index(text[at:], "://")
		if i < 0 {
			break
		}
		start := at + len(strings.TrimRight(text[at:at+i], schemeLetters))
		if at += i + len("://"); !Is(text[start:at]) {
			continue
		}
		end := endOfAddress(text, start, at)
		user, host, query := split(text[start:end])
		hide(start+user, start+host-1)
		hide(start+query+1, end)
		at = end
	}
}

// endOfAddress returns the end of the URL that begins at start and has its scheme before at. In
// quotes it may have blanks. It ends before the path of another URL begins.
func endOfAddress(text string, start, at int) int {
	quote, inQuery := byte(0), false
	if start > 0 && strings.IndexByte("'\"`", text[start-1]) >= 0 {
		quote = text[start-1]
	}
	for ; at < len(text); at++ {
		switch c := text[at]; {
		case c == '?' || c == '#':
			inQuery = true
		case c == ':' && !inQuery && strings.HasPrefix(text[at:], "://"):
			return max(len(strings.TrimRight(text[:at], schemeLetters)), start+strings.Index(text[start:], "://")+len("://"))
		case quote != 0 && (c == '\\' || c == quote) && at+1 < len(text) && text[at+1] == quote:
			at++
		case quote != 0 && c == quote, quote == 0 && c <= ' ':
			return at
		}
	}
	return at
}
