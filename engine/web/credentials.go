package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/eau2db/eau2/internal/match"
)

// environment is where settings and credentials come from. Tests have their own.
type environment struct {
	getenv func(string) string
	// The providers: for a profile with SSO or a credential_process, for the role of a container or
	// a web identity, and for the role of the machine.
	ofProfile         func(name string) credentials.Provider
	ofRole, ofMachine func() credentials.Provider

	mu   sync.Mutex
	what string // the settings of keys
	keys *credentials.Credentials
}

var process = &environment{
	getenv:    os.Getenv,
	ofProfile: func(name string) credentials.Provider { return &credentials.FileAWSCredentials{Profile: name} },
	ofRole: func() credentials.Provider {
		if os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "" {
			return &credentials.IAM{Client: &http.Client{Timeout: time.Minute, Transport: redirectChecker{http.DefaultTransport}},
				Endpoint: os.Getenv("AWS_ENDPOINT_URL_STS")}
		}
		return &credentials.IAM{Client: localClient(10 * time.Second)}
	},
	ofMachine: func() credentials.Provider {
		return &credentials.IAM{Client: localClient(time.Second), Endpoint: strings.TrimSuffix(os.Getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "/")}
	},
}

// localClient returns a client for a service of this machine, which no proxy can reach.
func localClient(timeout time.Duration) *http.Client {
	return &http.Client{Timeout: timeout, Transport: redirectChecker{&http.Transport{DisableKeepAlives: true}}}
}

var amazonHost = match.Regexp(`\.(amazonaws\.com(\.cn)?|amazonaws\.eu|api\.aws)$`)

// findKeys returns the credentials of the first source that is configured, and a description of it.
// If that source fails, no other is tried: it would be a different identity from the one the user
// chose.
func (e *environment) findKeys(name string, p profile, host string) (keys *credentials.Credentials, source string, err error) {
	id, secret := cmp.Or(e.getenv("AWS_ACCESS_KEY_ID"), e.getenv("AWS_ACCESS_KEY")), cmp.Or(e.getenv("AWS_SECRET_ACCESS_KEY"), e.getenv("AWS_SECRET_KEY"))
	if id != "" || secret != "" {
		if id == "" || secret == "" {
			return nil, "", errors.New("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set")
		}
		return credentials.NewStaticV4(id, secret, e.getenv("AWS_SESSION_TOKEN")), "with the keys of the environment", nil
	}
	source = "with the profile " + name
	for _, kind := range []string{"role_arn", "source_profile", "credential_source", "web_identity_token_file", "login_session"} {
		if p[kind] != "" {
			return nil, "", fmt.Errorf(`profile %s has %s, which eau2 cannot use: `+
				`eval "$(aws configure export-credentials --format env)" puts its keys into the environment`, name, kind)
		}
	}
	id, secret = p["aws_access_key_id"], p["aws_secret_access_key"]
	token := cmp.Or(p["aws_session_token"], p["aws_security_token"])
	role := cmp.Or(e.getenv("AWS_WEB_IDENTITY_TOKEN_FILE"), e.getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"), e.getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
	disabled := strings.ToLower(cmp.Or(e.getenv("AWS_EC2_METADATA_DISABLED"), fmt.Sprint(!amazonHost().MatchString(host))))
	switch {
	case id != "" && secret != "":
		return credentials.NewStaticV4(id, secret, token), source, nil
	case id != "" || secret != "" || token != "":
		return nil, "", fmt.Errorf("profile %s needs both aws_access_key_id and aws_secret_access_key", name)
	case cmp.Or(p["credential_process"], p["sso_session"], p["sso_start_url"], p["sso_role_name"], p["sso_account_id"], p["sso_region"]) != "":
		return e.cached(fmt.Sprint(name, p), &expiring{name: "profile " + name, provider: e.ofProfile(name)}), source, nil
	case role != "":
		const what = "the role of the container or web identity"
		return e.cached(role+e.getenv("AWS_ROLE_ARN"), &expiring{name: what, provider: e.ofRole()}), "with " + what, nil
	case disabled != "true":
		const what = "the role of the machine"
		return e.cached(what, &expiring{name: what, provider: e.ofMachine(), optional: true}), "with " + what, nil
	}
	return credentials.NewStatic("", "", "", credentials.SignatureAnonymous), "", nil
}

// cached returns the credentials of p, or those of the last call if it had the same settings.
func (e *environment) cached(what string, p *expiring) *credentials.Credentials {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.what != what {
		e.what, e.keys = what, credentials.New(p)
	}
	return e.keys
}

// refreshInterval is the time after which a provider is asked again if its response has no expiry.
const refreshInterval = 5 * time.Minute

// expiring asks a provider only when its keys are about to expire, and accepts no response without
// valid keys. The Credentials around it serialize the calls.
type expiring struct {
	name     string
	provider credentials.Provider
	optional bool // requests are anonymous if the provider has never given keys
	until    time.Time
}

func (p *expiring) IsExpired() bool { return !time.Now().Before(p.until) }

func (p *expiring) Retrieve() (credentials.Value, error) { return p.RetrieveWithCredContext(nil) }

func (p *expiring) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	keys, err := p.provider.RetrieveWithCredContext(c)
	left := refreshInterval
	if !keys.Expiration.IsZero() {
		left = time.Until(keys.Expiration) * 4 / 5
	}
	switch {
	case c != nil && c.Context != nil && c.Context.Err() != nil:
		return credentials.Value{}, context.Cause(c.Context)
	case err != nil && p.optional:
		p.until = time.Now().Add(time.Minute)
		return credentials.Value{SignerType: credentials.SignatureAnonymous}, nil
	case err != nil:
	case keys.AccessKeyID == "" || keys.SecretAccessKey == "":
		err = errors.New("it gives no keys")
	case left <= 0:
		err = errors.New("its keys have expired")
	default:
		p.until, p.optional = time.Now().Add(left), false
		return keys, nil
	}
	return credentials.Value{}, permanentError{fmt.Errorf("%s: %v", p.name, err)}
}
