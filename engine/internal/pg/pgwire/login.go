package pgwire

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/pg/scram"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/sqlstate"
)

const loginTime = 10 * time.Second

// The codes that the first message has in place of a version of the protocol.
const (
	cancelRequest = 1234<<16 | 5678 + iota
	sslRequest
	gssRequest
)

// login lets the client in, and applies the settings that it asks for.
func (c *conn) login() error {
	c.raw.SetDeadline(time.Now().Add(loginTime))
	version, body, err := c.startup()
	switch {
	case err != nil:
		return err
	case version>>16 != 3:
		return errorf(sqlstate.FeatureNotSupported,
			"the node speaks version 3.0 of PostgreSQL's protocol, not %d.%d", version>>16, uint16(version))
	case c.server.TLS != nil && c.net == c.raw:
		return errorf(sqlstate.InvalidAuthorization, "this node needs TLS: connect with sslmode=verify-full")
	}
	settings := map[string]string{}
	var unknown []string
	for words := strings.Split(string(body), "\x00"); len(words) > 2 && words[0] != ""; words = words[2:] {
		settings[words[0]] = words[1]
		if strings.HasPrefix(words[0], "_pq_.") {
			unknown = append(unknown, words[0])
		}
	}
	if version != pgproto3.ProtocolVersion30 || unknown != nil {
		c.send(&pgproto3.NegotiateProtocolVersion{NewestMinorProtocol: pgproto3.ProtocolVersion30, UnrecognizedOptions: unknown})
	}
	c.in = bufio.NewReaderSize(c.net, 16)
	if err := c.enter(settings["user"]); err != nil {
		if c.ctx.Err() == nil { // psql hangs up to ask for the password
			c.server.Server.LogLogin(c.Client.Addr, settings["user"], err)
		}
		return err
	}
	c.raw.SetDeadline(time.Time{})
	c.send(&pgproto3.AuthenticationOk{})
	c.send(&c.key)
	c.Client.ProcessID, c.Client.TLS = c.key.ProcessID, c.net != c.raw
	c.Client.NodeAddr = c.raw.LocalAddr().String()
	warnings, err := c.Login(settings)
	c.warn(warnings)
	c.noteDatabase(settings["database"])
	c.server.Server.LogLogin(c.Client.Addr, c.LoggedUser(), err)
	return err
}

// enter finds out who the client with a name is, and counts its connection.
func (c *conn) enter(name string) error {
	node := c.server.Server
	user, isUser := node.User(name)
	if c.server.Tokens.RightOf("") == wire.RightNone || user.Verifier != "" {
		if err := c.authenticate(name, node.Verifier(name, user)); err != nil {
			return err
		}
	}
	if isUser && c.token == "" {
		if err := c.LogIn(c.ctx, user.ID); err != nil {
			return err
		}
		c.budget = c.Memory
	} else if err := c.checkToken(); err != nil {
		return err
	}
	return c.server.add(c)
}

// checkToken gives a client that is no user the rights that its token has now.
func (c *conn) checkToken() error {
	if !c.Principal.IsToken() {
		return nil
	}
	switch c.server.Tokens.RightOf(c.token) {
	case wire.RightNone:
		return errorf(sqlstate.InvalidPassword, "the token of this connection is no longer valid")
	case wire.RightRead:
		c.Principal = statement.ReadToken
	default:
		c.Principal = statement.WriteToken
	}
	return nil
}

// startup answers the requests that come before the startup message, and returns that one. It reads
// without a buffer, so nothing that was sent before a TLS handshake counts after it.
func (c *conn) startup() (version uint32, body []byte, err error) {
	for asked := map[uint32]bool{}; ; asked[version] = true {
		body = make([]byte, 4)
		if _, err := io.ReadFull(c.net, body); err != nil {
			return 0, nil, c.lost(err)
		}
		n := binary.BigEndian.Uint32(body)
		if n < 8 || n > maxLoginMessage {
			return 0, nil, c.otherProtocol(string(body))
		}
		body = make([]byte, n-4)
		if _, err := io.ReadFull(c.net, body); err != nil {
			return 0, nil, c.lost(err)
		}
		switch version = binary.BigEndian.Uint32(body); {
		case version == cancelRequest:
			if r := new(pgproto3.CancelRequest); r.Decode(body) == nil {
				c.server.cancel(r)
			}
			return 0, nil, io.EOF
		case version != sslRequest && version != gssRequest, asked[version]:
			return version, body[4:], nil
		case version == sslRequest && c.server.TLS != nil:
			c.out = append(c.out, 'S')
			c.flush()
			c.net = tls.Server(c.raw, c.server.TLS)
		default:
			c.out = append(c.out, 'N')
			c.flush()
		}
	}
}

// otherProtocol answers a client whose first bytes are not the length of a startup message.
func (c *conn) otherProtocol(first string) error {
	text := fmt.Sprintf("this port speaks PostgreSQL's protocol, as psql does; eau2's own clients and Flight SQL use %v", c.server.Tokens.Addr())
	switch {
	case first == "PRI ":
		c.refuseGRPC(text)
	case first[0] >= 'A' && first[0] <= 'Z':
		c.out = fmt.Appendf(c.out, "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n%s\n", text)
	default:
		return errorf(sqlstate.ProtocolViolation, "a startup message has 8 to %d bytes: %s", maxLoginMessage, text)
	}
	return io.EOF
}

// refuseGRPC answers the first call of an HTTP/2 connection with the status FailedPrecondition.
func (c *conn) refuseGRPC(text string) {
	io.CopyN(io.Discard, c.net, int64(len(http2.ClientPreface)-4))
	frames := http2.NewFramer(c.net, io.LimitReader(c.net, maxLoginMessage))
	frames.SetMaxReadFrameSize(maxLoginMessage)
	frames.WriteSettings()
	for f, err := frames.ReadFrame(); err == nil; f, err = frames.ReadFrame() {
		if h := f.Header(); h.Type == http2.FrameHeaders {
			var block bytes.Buffer
			for _, field := range [][2]string{{":status", "200"}, {"content-type", "application/grpc"}, {"grpc-status", "9"}, {"grpc-message", text}} {
				hpack.NewEncoder(&block).WriteField(hpack.HeaderField{Name: field[0], Value: field[1], Sensitive: true})
			}
			var answer bytes.Buffer
			http2.NewFramer(&answer,
				nil).WriteHeaders(http2.HeadersFrameParam{StreamID: h.StreamID, BlockFragment: block.Bytes(), EndStream: true, EndHeaders: true})
			c.out = answer.Bytes()
			return
		}
	}
}

var errSCRAM = errorf(sqlstate.ProtocolViolation,
	"the client does not follow %s without channel binding", scram.Mechanism)

// authenticate checks by SCRAM (RFC 5802 and 7677) that the client knows the password of v, or else
// a token, which it keeps in c.token.
func (c *conn) authenticate(name string, v scram.Verifier) error {
	encode := base64.StdEncoding.EncodeToString
	body, err := c.challenge(&pgproto3.AuthenticationSASL{AuthMechanisms: []string{scram.Mechanism}})
	var initial pgproto3.SASLInitialResponse
	if err != nil {
		return err
	} else if initial.Decode(body) != nil || initial.AuthMechanism != scram.Mechanism {
		return errSCRAM
	}
	first := strings.Split(string(initial.Data), ",") // channel binding, identity, user, nonce
	if len(first) < 4 || first[0] != "n" && first[0] != "y" || first[1] != "" || !strings.HasPrefix(first[3], "r=") {
		return errSCRAM
	}
	nonce := first[3] + rand.Text()
	challenge := fmt.Sprintf("%s,s=%s,i=%d", nonce, encode(v.Salt), v.Iterations)
	if body, err = c.challenge(&pgproto3.AuthenticationSASLContinue{Data: []byte(challenge)}); err != nil {
		return err
	}
	final, encoded, _ := strings.Cut(string(body), ",p=")
	proof, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(proof) != sha256.Size || !strings.HasPrefix(final+",", "c="+encode([]byte(first[0]+",,"))+","+nonce+",") {
		return errSCRAM
	}
	signed := strings.Join(first[2:], ",") + "," + challenge + "," + final
	if !v.Accepts(proof, signed) {
		proves := func(token string) bool { return c.server.verifierOf(token, v).Accepts(proof, signed) }
		if c.token = c.server.Tokens.FindToken(c.Client.Addr, proves); c.token == "" {
			return c.server.Server.WrongPassword(name)
		}
		v = c.server.verifierOf(c.token, v)
	}
	c.send(&pgproto3.AuthenticationSASLFinal{Data: []byte("v=" + encode(v.Signature(signed)))})
	return nil
}

// challenge sends a message of the login, and returns the client's answer.
func (c *conn) challenge(m pgproto3.BackendMessage) ([]byte, error) {
	c.send(m)
	c.flush()
	kind, body, err := c.read()
	if err == nil && kind != 'p' {
		err = errSCRAM
	}
	return body, err
}

// verifierOf returns the verifier of a token, with the salt and the iterations of another.
func (s *Server) verifierOf(token string, like scram.Verifier) scram.Verifier {
	last, _ := s.verifiers.Load(token)
	v, _ := last.(scram.Verifier)
	if v.Iterations != like.Iterations || !bytes.Equal(v.Salt, like.Salt) {
		v = like.For(token)
		s.verifiers.Store(token, v)
	}
	return v
}
