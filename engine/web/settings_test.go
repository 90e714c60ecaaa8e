package web

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// provider gives the key id, or fails if that is "absent". It asks no server.
type provider struct {
	id    string
	calls *int
}

func (p provider) IsExpired() bool                      { return true }
func (p provider) Retrieve() (credentials.Value, error) { return p.RetrieveWithCredContext(nil) }

func (p provider) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	*p.calls++
	switch p.id {
	case "absent":
		return credentials.Value{}, errors.New("it does not answer")
	case "old":
		return credentials.Value{AccessKeyID: p.id, SecretAccessKey: "s", Expiration: time.Unix(1, 0)}, nil
	}
	return credentials.Value{AccessKeyID: p.id, SecretAccessKey: "s"}, nil
}

const config = `
[default]
region = eu-north-1
[profile keys]
region = eu-west-1 # a comment
endpoint_url = http://general.test
[profile services]
services = own
endpoint_url = http://general.test
[services own]
sts =
  endpoint_url = http://sts.test
s3 =
  endpoint_url = http://s3.test/path
[profile assume]
role_arn = arn:aws:iam::1:role/r
source_profile = keys
[profile sso]
sso_session = s
[profile absent]
sso_session = s
[profile old]
credential_process = get keys
[profile half]
aws_access_key_id = half
`

func TestSettingsAreThoseOfTheAWSTools(t *testing.T) {
	home := t.TempDir()
	for name, text := range map[string]string{
		"config": config, "credentials": "[keys]\naws_access_key_id = file\naws_secret_access_key = s\n", "broken": "[a]\nhush\n",
	} {
		if err := errors.Join(os.MkdirAll(filepath.Join(home, ".aws"), 0o777), os.WriteFile(filepath.Join(home, ".aws", name), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	const amazon = "https://s3.amazonaws.com eu-north-1 "
	for variables, want := range map[string]string{
		"":                           amazon + "key=machine calls=1",
		"MACHINE=absent":             amazon + "key= calls=1",
		"EC2_METADATA_DISABLED=TRUE": amazon + "key= calls=0",
		"EC2_METADATA_DISABLED=true WEB_IDENTITY_TOKEN_FILE=role":            amazon + "key=role calls=1",
		"EC2_METADATA_DISABLED=true CONTAINER_CREDENTIALS_RELATIVE_URI=role": amazon + "key=role calls=1",
		"ENDPOINT_URL=http://own.test":                                       "http://own.test eu-north-1 key= calls=0",
		"ENDPOINT_URL=http://own.test EC2_METADATA_DISABLED=false":           "key=machine",
		"PROFILE=keys": "http://general.test eu-west-1 key=file calls=0",
		"PROFILE=keys REGION=r ENDPOINT_URL=http://own.test": "http://own.test r key=file",
		"PROFILE=keys ACCESS_KEY_ID=env SECRET_ACCESS_KEY=s": "http://general.test eu-west-1 key=env",
		"PROFILE=keys IGNORE_CONFIGURED_ENDPOINT_URLS=true":  "https://s3.amazonaws.com eu-west-1 key=file",
		"PROFILE=services":               "http://s3.test/path",
		"PROFILE=sso":                    "key=sso calls=1",
		"PROFILE=kyes":                   `error: the profile "kyes"`,
		"PROFILE=assume":                 "error: profile assume has role_arn",
		"PROFILE=absent":                 "error: profile absent: it does not answer",
		"PROFILE=old":                    "error: profile old: its keys have expired",
		"PROFILE=half":                   "error: profile half needs both",
		"ACCESS_KEY_ID=env":              "error: only one of",
		"WEB_IDENTITY_TOKEN_FILE=absent": "error: the role of the container or web identity: it does not answer",
		"CONFIG_FILE=~/.aws/broken":      "broken has a line that",
		"CONFIG_FILE=~/none SHARED_CREDENTIALS_FILE=~/none EC2_METADATA_DISABLED=true": "key= calls=0",
	} {
		env, calls := map[string]string{"HOME": home, "AWS_MACHINE": "machine"}, 0
		for v := range strings.FieldsSeq(variables) {
			name, value, _ := strings.Cut(v, "=")
			env["AWS_"+name] = value
		}
		e := &environment{
			getenv:    func(name string) string { return env[name] },
			ofProfile: func(name string) credentials.Provider { return provider{name, &calls} },
			ofMachine: func() credentials.Provider { return provider{env["AWS_MACHINE"], &calls} },
			ofRole: func() credentials.Provider {
				return provider{env["AWS_WEB_IDENTITY_TOKEN_FILE"] + env["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"], &calls}
			},
		}
		var got string
		for range 3 { // addresses
			s, err := e.settings(t.Context(), nil)
			got = fmt.Sprint("error: ", err)
			if err == nil {
				keys, _ := s.keys.GetWithContext(nil)
				got = fmt.Sprintf("%s %s key=%s calls=%d", s.endpoint, s.region, keys.AccessKeyID, calls)
			}
		}
		if !strings.Contains(got, want) || strings.Contains(got, "hush") {
			t.Errorf("%s: %s, want %s", variables, got, want)
		}
	}
}
