package web

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/files/objstore"
)

// restClient sends requests to a REST catalogue of Iceberg. It follows no redirects, and its errors
// have no text of the server, which could repeat a secret. Any number of goroutines may use it.
type restClient struct {
	endpoint string // has no trailing slash
	// login is the form that asks tokenURL for a token, by OAuth2's client credentials; or "".
	login, tokenURL string
	vended          bool // requests ask for the tables' storage credentials
	token           atomic.Pointer[accessToken]
}

type accessToken struct {
	text  string
	until time.Time // zero if it is not known
}

// Limits of a response. That for a table has all its metadata.
const maxAnswerBytes, maxAnswerValues = 128 << 20, 1 << 22

// newRESTClient returns a client for the options of ATTACH.
func newRESTClient(o map[string]string) (*restClient, error) {
	c := &restClient{endpoint: strings.TrimRight(cmp.Or(o["endpoint"], o["uri"]), "/")}
	c.tokenURL = cmp.Or(o["oauth2_server_uri"], c.endpoint+"/v1/oauth/tokens")
	authorization, delegation := strings.ToLower(o["authorization_type"]), strings.ToLower(o["access_delegation_mode"])
	switch {
	case !isPlainURL(c.endpoint):
		return nil, errors.New("TYPE iceberg needs ENDPOINT 'https://host/path', without a login or a query; FROM " +
			"'directory' reads a table without a catalogue")
	case !isPlainURL(c.tokenURL):
		return nil, errors.New("OAUTH2_SERVER_URI must be a URL without a login or a query")
	case authorization != "" && authorization != "oauth2" && authorization != "none":
		return nil, errors.New("AUTHORIZATION_TYPE must be oauth2 or none; sigv4 is not supported")
	case delegation != "" && delegation != "vended_credentials" && delegation != "none":
		return nil, errors.New("ACCESS_DELEGATION_MODE must be vended_credentials or none")
	case (o["client_id"] == "") != (o["client_secret"] == ""), o["client_id"] != "" && o["token"] != "":
		return nil, errors.New("give either TOKEN, or both CLIENT_ID and CLIENT_SECRET")
	case o["client_id"] != "":
		c.login = url.Values{"grant_type": {"client_credentials"}, "client_id": {o["client_id"]}, "client_secret": {o["client_secret"]},
			"scope": {cmp.Or(o["oauth2_scope"], "PRINCIPAL_ROLE:ALL")}}.Encode()
	}
	c.vended = delegation != "none"
	c.token.Store(&accessToken{text: o["token"]})
	return c, nil
}

// isPlainURL reports whether a text is a URL of HTTP that has no place for secrets.
func isPlainURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && objstore.Name(text) == text
}

func isLoopback(address string) bool {
	u, err := url.Parse(address)
	return err == nil && (u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback())
}

// mayMove reports whether a catalogue may send its clients to another endpoint. It must not take
// the encryption from their tokens, or gain the rights of a catalogue on this machine.
func mayMove(from, to string) bool {
	isSecure := func(address string) bool { return strings.HasPrefix(strings.ToLower(address), "https:") }
	return isPlainURL(to) && (isSecure(to) || !isSecure(from)) && (isLoopback(from) || !isLoopback(to))
}

// moveTo makes the uri of a catalogue's overrides the endpoint, if it can be used. A server behind
// a proxy often names an address of its own network. The login stays where the user has put it.
func (c *restClient) moveTo(ctx context.Context, uri string) {
	uri = strings.TrimRight(uri, "/")
	if uri == c.endpoint || !mayMove(c.endpoint, uri) {
		return
	}
	probe, err := newRequest(ctx, http.MethodGet, objstore.Parse(uri+"/v1/config"))
	if err != nil {
		return
	}
	if answer, err := directClient.Do(probe); err == nil {
		answer.Body.Close()
		c.endpoint = uri
	}
}

// get reads the JSON at a path below the endpoint.
func (c *restClient) get(ctx context.Context, path string, answer any) (err error) {
	token := c.token.Load()
	renew := c.login != "" && (token.text == "" || !token.until.IsZero() && time.Now().After(token.until))
	for ; ; renew = true {
		if renew {
			if token, err = c.logIn(ctx); err != nil {
				return err
			}
		}
		header := http.Header{}
		if token.text != "" {
			header.Set("Authorization", "Bearer "+token.text)
		}
		if c.vended {
			header.Set("X-Iceberg-Access-Delegation", "vended-credentials")
		}
		const tokenExpired = 419
		err = exchange(ctx, http.MethodGet, c.endpoint+path, header, "", answer)
		if status := statusOf(err); status != http.StatusUnauthorized && status != tokenExpired {
			return err
		} else if renew || c.login == "" {
			return fmt.Errorf("%w: it needs a valid TOKEN, or CLIENT_ID and CLIENT_SECRET", err)
		}
	}
}

// logIn gets a new token (RFC 6749, section 4.4).
func (c *restClient) logIn(ctx context.Context) (*accessToken, error) {
	var answer struct {
		Token   string      `json:"access_token"`
		Seconds json.Number `json:"expires_in"`
	}
	err := exchange(ctx, http.MethodPost, c.tokenURL, http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}, c.login, &answer)
	if err == nil && answer.Token == "" {
		err = errors.New("the answer has no token")
	}
	if err != nil { // err is not wrapped, since its 404 does not mean a missing table
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("no token for CLIENT_ID, CLIENT_SECRET and OAUTH2_SCOPE: %v", err))
	}
	token := &accessToken{text: answer.Token}
	if life, _ := time.ParseDuration(string(answer.Seconds) + "s"); life > 0 {
		token.until = time.Now().Add(life / 5 * 4)
	}
	c.token.Store(token)
	return token, nil
}

// exchange sends a request, and decodes the JSON of its response.
func exchange(ctx context.Context, method, address string, header http.Header, body string, answer any) error {
	return retry(ctx, func() error {
		request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(body))
		if err != nil {
			return permanentError{errors.New("the address is malformed")}
		}
		request.Header = header
		response, err := directClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return refusal(response)
		}
		switch text, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes+1)); {
		case err != nil:
			return err
		case len(text) > maxAnswerBytes || bytes.Count(text, []byte(",")) > maxAnswerValues:
			return permanentError{fmt.Errorf("the answer has more than %d MB or %d values", maxAnswerBytes>>20, maxAnswerValues)}
		case json.Unmarshal(text, answer) != nil:
			return permanentError{errors.New("the answer is not that of an Iceberg catalogue")}
		}
		return nil
	})
}
