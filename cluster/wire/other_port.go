package wire

import (
	"fmt"
	"io"
	"net"
	"slices"
)

// CheckAddr returns ErrNotLocal if s could not listen at addr. It is for a port with another
// protocol that has the TLS and the tokens of s, as are the methods below.
func (s *Server) CheckAddr(addr net.Addr) error { return checkAddr(addr, s.opt) }

// MaxConns returns the limit of open connections.
func (s *Server) MaxConns() int { return s.opt.MaxConns }

// RightOf returns the right that a token has now. "" stands for callers without one.
func (s *Server) RightOf(token string) Right { return s.tokens.right(token) }

// FindToken returns the token that the client at addr proves to know. If there is none, it logs
// that, and returns "" after the delay for a wrong token.
func (s *Server) FindToken(addr string, proves func(token string) bool) (found string) {
	for _, t := range slices.Concat(s.tokens.fixed, s.tokens.current()) {
		if t.right < RightNode && proves(t.text) {
			found = t.text
		}
	}
	if found == "" {
		s.wrongSecret(addr)
	}
	return found
}

// refusesPostgres tells a client of PostgreSQL that it has the wrong port, if the first 8 bytes of
// a connection are those of its requests for encryption, or of its startup message.
func refusesPostgres(conn net.Conn, first []byte) bool {
	if string(first[:7]) == "\x00\x00\x00\x08\x04\xd2\x16" {
		io.WriteString(conn, "N")
		conn.Read(make([]byte, 1))
	} else if first[1] != 0 || string(first[4:7]) != "\x00\x03\x00" {
		return false
	}
	const fields = "SFATAL\x00C08004\x00Mthis port speaks Arrow Flight: start the node with a port for PostgreSQL's protocol, and use that\x00\x00"
	fmt.Fprintf(conn, "E\x00\x00\x00%c%s", 4+len(fields), fields)
	io.CopyN(io.Discard, conn, 10_000) // closing with unread input could destroy the answer
	return true
}
