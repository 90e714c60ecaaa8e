package web

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"

	"github.com/eau2db/eau2/internal/files/objstore"
)

// settings say how to reach S3. They are found as the AWS tools find them.
type settings struct {
	endpoint *url.URL
	region   string // "" if the server must tell
	lookup   minio.BucketLookupType
	keys     *credentials.Credentials
	source   string // the origin of the keys, for messages
	vended   string // a digest of the credentials of a table; "" for those of the process
}

// profile has the settings of a section. One that is nested in s3 is called s3.name.
type profile map[string]string

// vendedFor returns the credentials that a catalogue has given for a file, or nil.
func vendedFor(ctx context.Context, file objstore.Address) properties {
	if credentials := objstore.CredentialsOf(ctx); credentials != nil {
		return credentials(file)
	}
	return nil
}

// settings returns those of the process, with the vended credentials unless these are nil.
func (e *environment) settings(ctx context.Context, vended properties) (s settings, err error) {
	name := cmp.Or(e.getenv("AWS_PROFILE"), e.getenv("AWS_DEFAULT_PROFILE"), "default")
	p, err := e.readProfile(name)
	if err != nil {
		return s, err
	}
	endpoint := cmp.Or(e.getenv("AWS_ENDPOINT_URL_S3"), e.getenv("AWS_ENDPOINT_URL"), p["s3.endpoint_url"], p["endpoint_url"])
	if endpoint == "" || strings.EqualFold(cmp.Or(e.getenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"), p["ignore_configured_endpoint_urls"]), "true") {
		endpoint = "https://s3.amazonaws.com"
	}
	if s.endpoint, err = url.Parse(endpoint); err != nil || s.endpoint.Host == "" {
		return s, errors.New("AWS_ENDPOINT_URL, or the endpoint_url of the profile, must be an address such as http://localhost:9000")
	}
	s.region = cmp.Or(e.getenv("AWS_REGION"), e.getenv("AWS_DEFAULT_REGION"), p["region"])
	s.lookup = map[string]minio.BucketLookupType{"path": minio.BucketLookupPath, "virtual": minio.BucketLookupDNS}[p["s3.addressing_style"]]
	if vended != nil {
		return s.ofTable(vended)
	}
	if s.keys, s.source, err = e.findKeys(name, p, s.endpoint.Hostname()); err != nil {
		return s, err
	}
	keys, err := s.keys.GetWithContext(&credentials.CredContext{Context: ctx})
	if keys.AccessKeyID == "" {
		s.source = "no credentials were found"
	}
	return s, err
}

// ofTable returns s with the keys that a catalogue has given for a table. Only these go to an
// endpoint that the catalogue names.
func (s settings) ofTable(p properties) (settings, error) {
	if endpoint := p["s3.endpoint"]; isPlainURL(endpoint) {
		s.endpoint, _ = url.Parse(endpoint)
	} else if endpoint != "" {
		return s, errors.New("the s3.endpoint of the catalogue is no plain URL")
	}
	if p["s3.path-style-access"] == "true" {
		s.lookup = minio.BucketLookupPath
	}
	s.region = cmp.Or(p["s3.region"], p["client.region"], s.region)
	s.keys = credentials.NewStaticV4(p["s3.access-key-id"], p["s3.secret-access-key"], p["s3.session-token"])
	s.vended = fmt.Sprintf("%.16x", sha256.Sum256(fmt.Append(nil, p)))
	return s, nil
}

// readProfile returns a profile from the config file and the credentials file. Only the default
// profile may be missing.
func (e *environment) readProfile(name string) (profile, error) {
	configPath, keysPath := e.path("AWS_CONFIG_FILE", "config"), e.path("AWS_SHARED_CREDENTIALS_FILE", "credentials")
	config, err := readINI(configPath)
	if err != nil {
		return nil, err
	}
	keys, err := readINI(keysPath)
	if err != nil {
		return nil, err
	}
	p, found := profile{}, name == "default"
	if found {
		p.add(config, name)
	}
	found = p.add(config, "profile "+name) || found
	if found = p.add(keys, name) || found; !found {
		return nil, fmt.Errorf("the profile %q of AWS_PROFILE is neither in %s nor in %s", name, configPath, keysPath)
	}
	if services := p["services"]; services != "" && !p.add(config, "services "+services) {
		return nil, fmt.Errorf("profile %s: there is no section [services %s] in %s", name, services, configPath)
	}
	return p, nil
}

// path returns the file that a variable names, or else the one in ~/.aws.
func (e *environment) path(variable, name string) string {
	path := cmp.Or(e.getenv(variable), "~/.aws/"+name)
	if rest, ok := strings.CutPrefix(path, "~/"); ok {
		if home := cmp.Or(e.getenv("HOME"), e.getenv("USERPROFILE")); home != "" {
			return filepath.Join(home, rest)
		}
	}
	return path
}

// readINI returns no sections for a file that the process cannot see, as in another user's home.
func readINI(path string) (*ini.File, error) {
	if _, err := os.Stat(path); err != nil {
		return ini.Empty(), nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	f, err := ini.LoadSources(ini.LoadOptions{AllowNestedValues: true, SpaceBeforeInlineComment: true, InsensitiveKeys: true}, text)
	if err != nil { // err quotes a line, which may hold a secret
		return nil, fmt.Errorf("%s has a line that is neither [a section] nor name = value", path)
	}
	return f, nil
}

// add adds the settings of a section, and reports whether the file has it.
func (p profile) add(f *ini.File, section string) (found bool) {
	for _, s := range f.Sections() {
		if strings.Join(strings.Fields(strings.ReplaceAll(s.Name(), `"`, "")), " ") != section {
			continue
		}
		found = true
		for _, key := range s.Keys() {
			p[key.Name()] = key.Value()
			for _, line := range key.NestedValues() {
				name, value, _ := strings.Cut(line, "=")
				p[key.Name()+"."+strings.TrimSpace(name)] = strings.TrimSpace(value)
			}
		}
	}
	return found
}
