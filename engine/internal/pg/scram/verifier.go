package scram

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

const (
	// Mechanism is the name in SASL. The text of a Verifier begins with it, and a $.
	Mechanism = "SCRAM-SHA-256"
	// Iterations and SaltBytes are those of New.
	Iterations, SaltBytes = 4096, 16

	maxIterations = 100_000 // anybody can make a node compute them, by trying to log in
	maxSaltBytes  = 64
)

// Verifier is what a server keeps of a password.
type Verifier struct {
	Iterations int
	Salt       []byte

	storedKey, serverKey []byte // no password matches if these are nil
}

// New returns the verifier of a password, with a random salt.
func New(password string) Verifier {
	v := Verifier{Iterations: Iterations, Salt: make([]byte, SaltBytes)}
	rand.Read(v.Salt) // cannot fail
	return v.For(password)
}

// For returns the verifier of another password, with the salt and the iterations of v.
func (v Verifier) For(password string) Verifier {
	salted, err := pbkdf2.Key(sha256.New, prepare(password), v.Salt, v.Iterations, sha256.Size)
	if err != nil {
		panic(err) // cannot happen for this length
	}
	stored := sha256.Sum256(sign(salted, "Client Key"))
	v.storedKey, v.serverKey = stored[:], sign(salted, "Server Key")
	return v
}

// prepare normalizes a password as SASLprep does (RFC 4013). Like PostgreSQL, it takes one with
// prohibited characters as it is.
func prepare(password string) string {
	const invisible = "\u00AD\u034F\u1806\u200C\u200D\u2060\uFEFF"
	const firstEmoji = 0x1F000 // SASLprep knows only Unicode 3.2
	mapped := strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Zs, r), r == '\u200B':
			return ' '
		case unicode.Is(unicode.Variation_Selector, r), strings.ContainsRune(invisible, r):
			return -1
		}
		return r
	}, password)
	isProhibited := func(r rune) bool { return !unicode.IsGraphic(r) || r == utf8.RuneError || r >= firstEmoji }
	if mapped == "" || strings.ContainsFunc(mapped, isProhibited) {
		return password
	}
	return norm.NFKC.String(mapped)
}

// String returns the text that Parse reads.
func (v Verifier) String() string {
	encode := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("%s$%d:%s$%s:%s",
		Mechanism, v.Iterations, encode(v.Salt), encode(v.storedKey), encode(v.serverKey))
}

var errMalformed = errors.New("the verifier is malformed, or has more than 100,000 iterations")

// Parse reads SCRAM-SHA-256$iterations:salt$StoredKey:ServerKey.
func Parse(text string) (v Verifier, err error) {
	parts := strings.FieldsFunc(text, func(r rune) bool { return r == '$' || r == ':' })
	if len(parts) != 5 {
		return Verifier{}, errMalformed
	}
	v.Iterations, _ = strconv.Atoi(parts[1]) // any error makes v.String differ from text
	for i, field := range []*[]byte{&v.Salt, &v.storedKey, &v.serverKey} {
		*field, _ = base64.StdEncoding.DecodeString(parts[2+i])
	}
	hasKeys := len(v.storedKey) == sha256.Size && len(v.serverKey) == sha256.Size
	inRange := v.Iterations > 0 && v.Iterations <= maxIterations && len(v.Salt) <= maxSaltBytes
	if !hasKeys || !inRange || v.String() != text {
		return Verifier{}, errMalformed
	}
	return v, nil
}

// Matches reports whether v is that of a password.
func (v Verifier) Matches(password string) bool {
	return hmac.Equal(v.For(password).storedKey, v.storedKey)
}

// Accepts reports whether proof is the client's for the messages of a login.
func (v Verifier) Accepts(proof []byte, messages string) bool {
	clientKey := sign(v.storedKey, messages)
	subtle.XORBytes(clientKey, clientKey, proof)
	stored := sha256.Sum256(clientKey)
	return hmac.Equal(stored[:], v.storedKey)
}

// Signature returns the server's proof for the messages of a login.
func (v Verifier) Signature(messages string) []byte { return sign(v.serverKey, messages) }

func sign(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	io.WriteString(h, text)
	return h.Sum(nil)
}
