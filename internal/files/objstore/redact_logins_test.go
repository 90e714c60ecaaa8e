package objstore

import "testing"

var logins = [][2]string{
	{"ATTACH 'dbname=x password=hunter host=y' AS p (TYPE postgres)", "ATTACH 'dbname=x password=***' AS p (TYPE postgres)"},
	{`attach 'PASSWORD = ''hun \'' ter''' as p`, "attach 'PASSWORD = ***' as p"},
	{"ATTACH 'password='hunter'' AS p", "ATTACH 'password=***' AS p"},
	{"ATTACH $$sslpassword=hunter$$ AS p", "ATTACH $$sslpassword=***$$ AS p"},
	{"ATTACH 'password=hunter", "ATTACH 'password=***"},
	{"ATACH 'host=y password=hunter';", "ATACH 'host=y password=***';"},
	{"ATTACH 'postgres://u:12/hun?ter@h/d' AS p", "ATTACH 'postgres://***@h/d' AS p"},
	{"ATTACH 'postgresql://h/d?password=hun@ter' AS p", "ATTACH 'postgresql://h/d?***' AS p"},
	{"ATTACH 'w' AS p (TOKEN 'hun''ter', CLIENT_SECRET hunter, TYPE x)", "ATTACH 'w' AS p (TOKEN '***', CLIENT_SECRET ***, TYPE x)"},
	{"CREATE SECRET (TYPE postgres, PASSWORD 'hunter')", "CREATE SECRET (TYPE postgres, PASSWORD '***')"},
	{"serve\x00--attach\x00p=password=hunter\x00--pprof", "serve\x00--attach\x00p=password=***\x00--pprof"},
}

func TestRedactHidesLogins(t *testing.T) {
	for _, c := range logins {
		if got := Redact(c[0]); got != c[1] {
			t.Errorf("%q became %q", c[0], got)
		}
	}
	for _, text := range []string{
		"SELECT a, token FROM attachments WHERE host='h' AND password='x' OR s LIKE 'password=%'",
		"SELECT a, token FROM t WHERE action = 'attach' AND password = ''",
	} {
		if got := Redact(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func FuzzRedactKeepsPositionsInTheText(f *testing.F) {
	for _, c := range logins {
		f.Add(c[0], uint(30))
	}
	f.Fuzz(func(t *testing.T, text string, pos uint) {
		if got, at := RedactAt(text, int(pos%uint(len(text)+1))); at < 0 || at > len(got) {
			t.Errorf("position %d in %q", at, got)
		}
	})
}
