package objstore

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/url"
	"strings"

	"github.com/eau2db/eau2/internal/match"
)

// Address is the location of a file as the user wrote it: a URL or a local path. The user info,
// query and fragment of a URL count as secrets, and are never printed.
type Address struct {
	whole func() string // reflection, which fmt uses for unexported fields, cannot look into it
}

// Parse returns text as an Address, in its [Canonical] form.
func Parse(text string) Address {
	text = Canonical(text)
	return Address{func() string { return text }}
}

// Reveal returns the address with its secrets. It is only for code that sends it in a request.
func (a Address) Reveal() string {
	if a.whole == nil {
		return ""
	}
	return a.whole()
}

// String returns the address without its secrets.
func (a Address) String() string {
	name := Name(a.Reveal())
	if Is(name) {
		_, _, query := split(name)
		name = name[:query]
	}
	return name
}

// Redacted is like String, but shows with *** that the address has user info.
func (a Address) Redacted() string {
	if Is(a.Reveal()) {
		if user, host, _ := split(a.Reveal()); user < host {
			return strings.Replace(a.String(), "://", "://***@", 1)
		}
	}
	return a.String()
}

// Format implements fmt.Formatter, for all verbs.
func (a Address) Format(f fmt.State, verb rune) {
	fmt.Fprintf(f, fmt.FormatString(f, verb), a.String())
}

// LogValue implements slog.LogValuer.
func (a Address) LogValue() slog.Value { return slog.StringValue(a.String()) }

// Join returns the address of a file below a. name is empty or begins with a slash.
func (a Address) Join(name string) Address {
	whole := a.Reveal()
	end := endOfPath(whole)
	return Parse(strings.TrimSuffix(whole[:end], "/") + name + whole[end:])
}

var salt = rand.Text()

// Path returns what stands for a in code that knows only paths. It has a digest in place of the
// secrets, so that different addresses have different paths. [Name] removes the digest.
func (a Address) Path() string {
	whole := a.Reveal()
	if name := Name(whole); name != whole && Is(name) {
		sum := sha256.Sum256([]byte(salt + whole))
		return fmt.Sprintf("%s?%x", name, sum[:12])
	}
	return whole
}

// Below reports whether a lies below another address, however a server reads its dots.
func (a Address) Below(top Address) bool {
	whole := a.Reveal()
	rest, ok := strings.CutPrefix(whole[:endOfPath(whole)], strings.TrimSuffix(top.Reveal(), "/")+"/")
	if !ok || !Is(top.Reveal()) {
		return false
	}
	// A key is sent escaped, so its percent signs are its own. The path of another URL may be
	// decoded once more by each proxy.
	const maxDecodings = 4
	for n := 0; !isBucket(whole) && percentEscape().MatchString(rest); n++ {
		if n == maxDecodings {
			return false
		}
		rest = percentEscape().ReplaceAllStringFunc(rest, func(escape string) string {
			decoded, _ := url.PathUnescape(escape) // the pattern matches only valid escapes
			return decoded
		})
	}
	return !parentSegment().MatchString(rest)
}

var (
	percentEscape = match.Regexp(`%[[:xdigit:]]{2}`)
	// parentSegment also matches what some servers cut to two dots, such as "..;a" and ".. ".
	parentSegment = match.Regexp(`(^|[/\\])\s*\.\.+($|[^\w.])`)
)

const schemeLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

// Is reports whether a path is a URL.
func Is(path string) bool {
	scheme, _, ok := strings.Cut(path, "://")
	return ok && len(scheme) > 1 && strings.Trim(scheme, schemeLetters) == ""
}

// Name returns a path as users see it: a URL loses its user info and what follows its path.
func Name(path string) string {
	if local, ok := localPath(path); ok {
		return local
	} else if !Is(path) {
		return path
	}
	user, host, _ := split(path)
	return path[:user] + path[host:endOfPath(path)]
}

// endOfPath returns where the query or fragment begins. All of a key in a bucket is its path.
func endOfPath(path string) int {
	if !Is(path) || isBucket(path) {
		return len(path)
	}
	_, _, query := split(path)
	return query
}

var (
	hostAndPort = match.Regexp(`^(\[.*\]|[^:]*)(:\d+)?$`)
	parameter   = match.Regexp(`\?[\w-]+=`)
)

// split returns where the user info, the host and the query or fragment of a URL begin. It also
// accepts URLs that are malformed, as they are if a password has a / that is not escaped.
func split(address string) (user, host, query int) {
	user = strings.Index(address, "://") + len("://")
	for host, query = user, user; ; {
		query += indexOrEnd(address[query:], "/?#")
		host += strings.LastIndexByte(address[host:query], '@') + 1
		next := strings.IndexByte(address[query:], '@')
		if next < 0 || hostAndPort().MatchString(address[host:query]) {
			break
		}
		query += next
	}
	if !isBucket(address) {
		return user, host, query + indexOrEnd(address[query:], "?#")
	}
	if at := parameter().FindStringIndex(address[query:]); at != nil { // any other ? is a wildcard
		return user, host, query + at[0]
	}
	return user, host, len(address)
}

func indexOrEnd(text, chars string) int {
	if i := strings.IndexAny(text, chars); i >= 0 {
		return i
	}
	return len(text)
}
