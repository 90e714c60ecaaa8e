package driver

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// source is a data source, read from its name.
type source struct {
	engine       engine.Options        // see assignments, too
	nodes        string                // HOST:PORT,…
	times, typed bool                  // see format.TypingOf
	pq           bool                  // see pqColumn
	scripts      bool                  // Exec takes several statements
	sessions     bool                  // each connection has its own
	login        statement.Credentials // used only with nodes
}

// setters are functions by the names of options. Each one stores the value of its option.
type setters map[string]func(value string) error

// inMemory is the name that SQLite and DuckDB have for the data source "".
const inMemory = ":memory:"

// parseSource reads a data source name, as sql.Open takes it.
func parseSource(name string) (s source, err error) {
	place, options, _ := strings.Cut(name, "?")
	nodes, isRemote := strings.CutPrefix(place, "eau2://")
	switch {
	case isRemote:
		own := setters{"token-file": text(&s.login.TokenFile), "tls-ca": text(&s.login.CAFile)}
		err = s.parseNodes(nodes)
		if err != nil && mayHavePassword(name) { // the error may quote a part of it
			return s, errors.New("it must be eau2://USER:PASSWORD@HOST:PORT, with %3F for ? and %25 for %")
		}
		err = cmp.Or(err, s.parse(options, own))
	case place == inMemory:
		own := s.engineSetters()
		delete(own, "dir")
		err = s.parse(options, own)
	case name == "" || strings.Contains(name, "="):
		err = s.parse(name, s.engineSetters())
	default:
		err = errors.New(`it must be "" for memory, "dir=DIR" for a directory, or "eau2://HOST:PORT" for a node`)
	}
	return s, err
}

func mayHavePassword(name string) bool {
	return strings.Contains(name, "password=") || strings.Contains(name, "://") && strings.Contains(name, "@")
}

// parseNodes reads [USER[:PASSWORD]@]HOST:PORT,….
func (s *source) parseNodes(text string) (err error) {
	at := strings.LastIndexByte(text, '@')
	user, password, _ := strings.Cut(text[:max(at, 0)], ":")
	if s.login.User, err = url.PathUnescape(user); err != nil {
		return err
	}
	if s.login.Password, err = url.PathUnescape(password); err != nil {
		return err
	}
	s.nodes = text[at+1:]
	return checkNodes(s.nodes)
}

func checkNodes(nodes string) error {
	for addr := range strings.SplitSeq(nodes, ",") {
		u, err := url.Parse("eau2://" + addr)
		isHost := err == nil && u.Host == addr
		if !isHost || u.Hostname() == "" || u.Port() == "" {
			return fmt.Errorf("%q is not the HOST:PORT of a node", addr)
		}
	}
	return nil
}

// engineSetters returns the options of an engine that the driver opens.
func (s *source) engineSetters() setters {
	return setters{
		"dir":        text(&s.engine.Dir),
		"read-only":  flag(&s.engine.ReadOnly),
		"temp-dir":   text(&s.engine.TempDir),
		"temp-limit": func(v string) (err error) { s.engine.TempLimit, err = engine.ParseSize(v); return err },
		"memory":     func(v string) (err error) { s.engine.Memory, err = engine.ParseSize(v); return err },
		"threads": func(v string) (err error) {
			if s.engine.Threads, err = strconv.Atoi(v); err != nil || s.engine.Threads < 1 {
				return fmt.Errorf("%q is not a number of threads", v)
			}
			return nil
		},
	}
}

// parse reads the options that all data sources have, and those of own.
func (s *source) parse(options string, own setters) error {
	all := setters{
		"constraints":      flag(&s.engine.Constraints),
		"dialect":          dialect(&s.engine.Dialect),
		"multi-statements": flag(&s.scripts),
		"pq":               flag(&s.pq),
		"sessions":         flag(&s.sessions),
		"strict":           flag(&s.engine.Strict),
		"times":            flag(&s.times),
		"typed":            flag(&s.typed),
	}
	maps.Copy(all, own)
	err := all.parse(options)
	s.typed = s.typed || s.pq || s.engine.Strict
	return err
}

// assignments returns what SET must change in a session, unless the driver opens the engine.
func (s *source) assignments() (all []string) {
	if s.engine.Dialect != "" {
		all = append(all, "dialect = "+s.engine.Dialect)
	}
	if s.engine.Constraints || s.nodes != "" {
		all = append(all, "constraints = "+strconv.FormatBool(s.engine.Constraints))
	}
	if s.engine.Strict {
		all = append(all, "strict = true")
	}
	return all
}

func text(to *string) func(string) error {
	return func(v string) error { *to = v; return nil }
}

func flag(to *bool) func(string) error {
	return func(v string) (err error) { *to, err = strconv.ParseBool(v); return err }
}

func dialect(to *string) func(string) error {
	return func(v string) error {
		if _, ok := syntax.ParseDialect(v); !ok {
			return fmt.Errorf("there is no dialect %q, only standard, mysql, postgres and duckdb", v)
		}
		*to = v
		return nil
	}
}

// parse reads options, NAME=VALUE&NAME=VALUE…, and calls their setters.
func (s setters) parse(options string) error {
	if options == "" {
		return nil
	}
	for option := range strings.SplitSeq(options, "&") {
		name, raw, _ := strings.Cut(option, "=")
		if s[name] == nil {
			return fmt.Errorf("no option is called %q, only %s", name, strings.Join(slices.Sorted(maps.Keys(s)), ", "))
		}
		value, err := url.PathUnescape(raw)
		switch {
		case err != nil:
			return fmt.Errorf("option %s: %w; a %% is written as %%25", name, err)
		case value == "":
			return fmt.Errorf("option %s has no value", name)
		}
		if err := s[name](value); err != nil {
			return fmt.Errorf("option %s: %w", name, err)
		}
	}
	return nil
}
