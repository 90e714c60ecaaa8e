package wire

import (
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
