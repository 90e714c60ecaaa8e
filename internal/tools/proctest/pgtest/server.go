//go:build unix

package pgtest

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
)

// ErrNotInstalled is the error of Start on a machine without the server.
var ErrNotInstalled = errors.New("the server of PostgreSQL is not installed")

// Server is a running PostgreSQL. Its superuser and its first database are called postgres.
type Server struct {
	Port, Password string

	control, dir string
}

// Start starts a server with a method of authentication, such as trust, and options of the program
// postgres. The caller must stop it.
func Start(method, options string) (*Server, error) {
	control, err := exec.LookPath("pg_ctl")
	if debian, _ := filepath.Glob("/usr/lib/postgresql/*/bin/pg_ctl"); err != nil && len(debian) > 0 {
		control = debian[len(debian)-1]
	} else if err != nil {
		return nil, ErrNotInstalled
	}
	s := &Server{control: control, Password: rand.Text()}
	parent := ""
	if os.Getuid() == 0 { // nobody may be unable to enter root's own
		parent = "/tmp"
	}
	if s.dir, err = os.MkdirTemp(parent, "eau2-postgres"); err != nil {
		return nil, err
	}
	if err := s.start(method, options); err != nil {
		log, _ := os.ReadFile(filepath.Join(s.dir, "log"))
		s.Stop()
		return nil, fmt.Errorf("%w%s", err, log)
	}
	return s, nil
}

func (s *Server) start(method, options string) error {
	password := filepath.Join(s.dir, "password")
	if err := errors.Join(os.WriteFile(password, []byte(s.Password), 0o600), os.Chmod(password, 0o644)); err != nil {
		return err
	}
	if err := s.run("init", "-o", "-U postgres -A "+method+" --pwfile password -E UTF8 --no-locale --no-sync"); err != nil {
		return err
	}
	for attempt := 1; ; attempt++ { // another process may take the port first
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return err
		}
		s.Port = strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
		l.Close()
		if err := s.run("start", "-t", "300", "-l", "log", "-o", "-h 127.0.0.1 -k '' -p "+s.Port+" "+options); err == nil || attempt == 3 {
			return err
		}
	}
}

// URL returns that of a database, for the superuser.
func (s *Server) URL(database string) string {
	return "postgres://postgres:" + s.Password + "@127.0.0.1:" + s.Port + "/" + database + "?sslmode=disable"
}

// Stop ends the server, and removes its files.
func (s *Server) Stop() {
	_ = s.run("stop", "-m", "immediate") // the server may not have started
	os.RemoveAll(s.dir)
}

// run runs pg_ctl. PostgreSQL refuses root, so the process and the directory are then nobody's.
func (s *Server) run(args ...string) error {
	c := exec.Command(s.control, append([]string{"-D", "data"}, args...)...)
	if u, err := user.Lookup("nobody"); err == nil && os.Getuid() == 0 {
		uid, _ := strconv.Atoi(u.Uid)
		gid, _ := strconv.Atoi(u.Gid)
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
		if err := os.Chown(s.dir, uid, gid); err != nil {
			return err
		}
	}
	c.Dir = s.dir
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("pg_ctl %s: %w: %s", args[0], err, out)
	}
	return nil
}
