package objstore

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/match"
)

func TestRedactHidesPasswordsOfRoles(t *testing.T) {
	for _, marked := range []string{ // « and » enclose what is hidden
		"CREATE USER a PASSWORD '«x»'",
		"alter role \"a;b\" with encrypted password\n'«it''s; x»' VALID UNTIL '2030-01-01' LOGIN; SELECT 'kept'",
		"CREATE USER a PASSWORD '«x»'; CREATE USER b PASSWORD'«y»';",
		"CREATE /* ; */ ROLE a -- ;\n PASSWORD «/**/ 'x'»",
		"CREATE USER a PASSWORD «'it's x'»",
		"CREATE USER a PASSWORD «'x»",
		"CREATE USER a PASSWORD «E'x\\'; y'»",
		"CREATE USER a PASSWORD «$q$x$q$»",
		"CREATE USER a PASSWORD = «\"x\"»",
		"CREATE USER a PASSWORD «nullified»",
		"CREATE USER a PASSWORD «'x' LOGIN PASSWORD 'y'»",
		"CREATE USER a PASWORD '«x»'",
		"CRATE USR a WITH PASSWORD '«x»'",
		"CREATE USER 'a'@'%' IDENTIFIED BY '«x»'",
		"DO $$ BEGIN CREATE ROLE a PASSWORD '«x»'; END $$",
		"-- create user a\n-- ALTER USER a PASSWORD '«x y»'\nCREATE USER a PASSWORD «x»",
		"SELECT 'CREATE USER a PASSWORD ''«x»'''",
		"/*; create user a password ' */ DELETE FROM t -- '",
		"-- create user table\nCREATE TABLE u (password TEXT)",
		"INSERT INTO events VALUES ('create user failed: bad password', 'kept')",
		"ALTER USER a PASSWORD NULL; ALTER USER b PASSWORD $1",
		"CREATE ROLE password_readers; SELECT password FROM users WHERE password = 'kept'",
	} {
		text := strings.NewReplacer("«", "", "»", "").Replace(marked)
		want := match.Regexp(`«[^»]*»`)().ReplaceAllString(marked, "***")
		if got := Redact(text); got != want || Redact(got+"\n ^") != got+"\n ^" {
			t.Errorf("%s: got %s", marked, got)
		}
	}
}
