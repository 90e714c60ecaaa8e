package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestMetricsCountBackupsAndFailedLogins(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "token"), "0123456789abcdef\n")
	write(t, filepath.Join(p.dir, "wrong"), "fedcba9876543210\n")
	s := p.serve("--http", "127.0.0.1:0", "--postgres=0", "--token-file", "token")
	port := ""
	for port == "" {
		_, port, _ = strings.Cut(s.line(t, ""), " -p ")
	}
	want := func(lines ...string) {
		t.Helper()
		text := get(t, s.web+"/metrics")
		for _, line := range lines {
			name, value, _ := strings.Cut(line, " ")
			if _, got, _ := strings.Cut(text, "\neau2_"+name+" "); !strings.HasPrefix(got, value+"\n") {
				t.Errorf("got %.5q, want %s", got, line)
			}
		}
	}
	const never = "backup_last_success_timestamp_seconds 0"
	p.run("--connect", s.addr, "--token-file", "token", "-e", "CREATE USER ann PASSWORD 'p'; BACKUP INTO 'token/x'")
	write(t, filepath.Join(p.dir, "password"), "p\n")
	p.run("--connect", s.addr, "--user", "ann", "--password-file", "password", "-e", "BACKUP TO 'c'") // she may not report
	want("backups_total 0", "backups_failed_total 1", never, "retention_failures_total 0")
	want(`statements_waiting{reason="memory"} 0`, `wait_seconds_total{reason="memory"} 0`)
	p.run("--connect", s.addr, "--token-file", "token", "-e", "BACKUP INTO 'a'; BACKUP TO 'b'; VERIFY BACKUP 'a'")
	want("backups_total 2", "backups_failed_total 1", "logins_failed_total 0")
	if strings.Contains(get(t, s.web+"/metrics"), never) {
		t.Error("the backup has no time")
	}

	p.run("--connect", s.addr, "--token-file", "wrong", "-e", "SELECT 1")
	want("logins_failed_total 1")
	p.run("--connect", s.addr, "--user", "ann", "--password-file", "wrong", "-e", "SELECT 1")
	want("logins_failed_total 2")
	for _, user := range []string{"ann", "token"} {
		settings := "host=127.0.0.1 sslmode=disable password=wrong user=" + user + " port=" + strings.Fields(port)[0]
		if _, err := pgconn.Connect(t.Context(), settings); err == nil {
			t.Fatalf("%s has logged in", user)
		}
	}
	want("logins_failed_total 4")
	s.stop(t)
}
