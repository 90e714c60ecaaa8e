package statement

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// assignments are the settings that have been changed. The last one of a name holds. They are never
// changed in place.
type assignments []syntax.Assignment

// maxAssignments limits the settings that users make up.
const maxAssignments = 300

// with returns l with a, and without what a makes needless.
func (l assignments) with(a syntax.Assignment) assignments {
	return append(slices.DeleteFunc(slices.Clone(l), func(b syntax.Assignment) bool { return b.Name == a.Name && (b.Local || !a.Local) }), a)
}

// changed returns the value that SET, the login or ALTER ROLE has given to a setting.
func (s *Session) changed(name string) (value string, ok bool) {
	if value, ok = s.assigned(name); ok {
		return value, true
	} else if value, ok = s.set.login[name]; ok {
		return value, true
	}
	return s.settingOfRole(name)
}

// assigned returns the value that SET has given to a setting.
func (s *Session) assigned(name string) (value string, ok bool) {
	for _, l := range [...]*assignments{s.Tx.assigned(), s.set.values.Load()} {
		for i := len(*cmp.Or(l, &none)) - 1; i >= 0; i-- {
			if a := &(*l)[i]; a.Name == name {
				return a.Value, !a.Reset
			}
		}
	}
	return "", false
}

var none assignments

// Settings returns the current settings.
func (s *Session) Settings() Settings {
	now := s.Defaults
	if v := s.set.variables.Load(); v != nil {
		now.Variables = *v
	}
	if d, ok := s.changed("dialect"); ok {
		now.Dialect, _ = syntax.ParseDialect(d)
	}
	if on, ok := s.changed("strict"); ok {
		now.Strict = on == "on"
	} else if now.Dialect.Rules().Strict && !now.Lenient {
		now.Strict = true
	}
	now.SearchPath = s.writtenPath()
	if zone, ok := s.changed("TimeZone"); ok {
		now.TimeZone = zone
	}
	if period, ok := s.changed("history"); ok {
		now.History = period
	}
	if s.standard {
		now.Dialect = syntax.Standard
	}
	if !now.Dialect.Rules().SessionZones {
		now.TimeZone = ""
	}
	if now.Strict {
		now.Typing = format.Typed
	}
	if times, ok := s.changed("times"); ok {
		typed, _ := s.changed("typed")
		now.Typing = format.TypingOf(times == "on", typed == "on")
	}
	if on, ok := s.changed("constraints"); ok {
		now.Constraints = on == "on"
	} else if now.Strict || now.Dialect.Rules().Constraints && !s.borrows() {
		now.Constraints = true
	}
	return now
}

// writtenPath returns Settings.SearchPath, which each name needs.
func (s *Session) writtenPath() string {
	if path, ok := s.changed("search_path"); ok {
		return path
	}
	return s.Defaults.SearchPath
}

// borrows reports whether the dialect and the constraints come with each request.
func (s *Session) borrows() bool { return s.Client != nil && s.set.login == nil }

// Setting returns the value of a setting, by its name in syntax.Settings.
func (s *Session) Setting(name string) (value string, ok bool) {
	switch name {
	case "dialect":
		return s.Settings().Dialect.String(), true
	case "constraints":
		return syntax.OnOrOff(s.Settings().Constraints), true
	case "strict":
		return syntax.OnOrOff(s.Settings().Strict), true
	case "search_path":
		return cmp.Or(s.Settings().SearchPath, syntax.DefaultSearchPath), true
	case "TimeZone":
		return cmp.Or(s.Settings().TimeZone, "UTC"), true
	case "history":
		return cmp.Or(s.Settings().History, timetravel.Off), true
	case syntax.Threads, syntax.MemoryLimit:
		value, _ = s.grantedCap(name, s.capSetting(name))
		return value, true
	case "times":
		return syntax.OnOrOff(s.Settings().Typing >= format.TypedTimes), true
	case "typed":
		return syntax.OnOrOff(s.Settings().Typing == format.Typed), true
	case "transaction_isolation":
		if s.Tx.Open() {
			return s.Tx.level(), true
		}
		return s.Setting("default_" + name)
	case "transaction_read_only":
		return syntax.OnOrOff(s.readsOnly()), true
	}
	if value, ok = s.roleSetting(name); ok {
		return value, true
	} else if value, ok = s.changed(name); ok {
		return value, true
	}
	setting, err := syntax.FindSetting(name)
	return setting.Default, err == nil && !strings.Contains(name, ".")
}

// timeout returns the value of a setting that is a time, or else first.
func (s *Session) timeout(name string, first time.Duration) time.Duration {
	if value, ok := s.changed(name); ok {
		first, _ = syntax.ParseTimeout(value)
	}
	return first
}

// LockTimeout returns how long a statement of s may wait for each lock, or 0 for ever.
func (s *Session) LockTimeout() time.Duration {
	return s.timeout("lock_timeout", s.Defaults.LockTimeout)
}

// Login makes s the session of a client of PostgreSQL's protocol, before its first statement.
// params are those of its startup message, with user, database and options. RESET goes back to
// them.
func (s *Session) Login(params map[string]string) (warnings []string, err error) {
	all := map[string]string{}
	words := strings.Fields(strings.ReplaceAll(params["options"], `\ `, "\x00"))
	for _, w := range slices.DeleteFunc(words, func(w string) bool { return w == "-c" }) {
		name, value, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(w, "-c"), "--"), "=")
		all[strings.ReplaceAll(name, "-", "_")] = strings.ReplaceAll(value, "\x00", " ")
	}
	maps.Copy(all, params)
	user := cmp.Or(all["user"], "eau2")
	s.Defaults.Dialect = syntax.Postgres
	const isolation = "default_transaction_isolation"
	s.set.login = map[string]string{
		syntax.SessionAuthorization: user, "database": cmp.Or(all["database"], user),
		isolation: cmp.Or(s.set.ofRole[isolation], "read committed"),
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if name == "user" || name == "database" || name == "options" || strings.HasPrefix(name, "_pq_.") {
			continue
		}
		setting, err := syntax.FindSetting(name)
		if err != nil {
			return nil, err
		}
		if setting.Name == syntax.SessionAuthorization {
			return nil, syntax.SettingError(sqlstate.CannotChangeRuntimeParameter, "%s cannot be set at the login", setting.Name)
		}
		a, err := setting.Assign(all[name])
		if err = cmp.Or(err, s.checkAssignments(context.Background(), a)); err != nil {
			return nil, err
		} else if a.Warning != "" {
			warnings = append(warnings, a.Warning)
		}
		s.set.login[a.Name] = a.Value
	}
	return warnings, nil
}

// SettingsVersion identifies all that Reported depends on after the login. It is comparable.
type SettingsVersion struct {
	ofSession, ofTx *assignments
	roles           *catalog.Roles
	principal       Principal
}

// SettingsVersion returns the present one, which is never the zero value.
func (s *Session) SettingsVersion() SettingsVersion {
	return SettingsVersion{s.set.values.Load(), s.Tx.assigned(), s.core.Roles(context.Background()), s.Principal}
}

// Reported yields the settings that a client of PostgreSQL's protocol is told of.
func (s *Session) Reported(yield func(name, value string) bool) {
	for _, setting := range syntax.Settings {
		if !setting.Reported {
			continue
		}
		value, ok := s.roleSetting(setting.Name)
		if !ok {
			value, ok = s.changed(setting.Name)
		}
		if !ok {
			value = setting.Default
		}
		if !yield(setting.Name, value) {
			return
		}
	}
}

// Changed reports whether SET has given a value to a setting.
func (s *Session) Changed(name string) bool {
	_, ok := s.changed(name)
	return ok
}

// Reset gives all settings their first values, and removes the variables, the statements of
// PREPARE, the temporary tables and the advisory locks.
func (s *Session) Reset() {
	s.DropTemporary()
	s.ReleaseAdvisoryLocks()
	s.set.named.remove("")
	s.set.sequences.Clear()
	s.set.lastSequence.Store(nil)
	s.set.values.Store(nil)
	s.set.variables.Store(nil)
	s.set.generator.Store(nil)
}

// Set runs st if it is a SET, RESET or SHOW of settings. For other statements it returns nil and no
// error.
func (s *Session) Set(st syntax.Statement) (*Result, error) {
	switch st := st.(type) {
	case *syntax.ShowSetting:
		r, err := s.show(st.Name)
		if err == nil { // a remote client answers without its node
			r.Naming.Vocabulary = s.Settings().Dialect.Vocabulary()
		}
		return r, err
	case *syntax.Set:
		r, all := done("the settings are reset"), st.Assignments
		if st.Kind == "RESET" && all == nil {
			for _, a := range slices.Concat(*cmp.Or(s.set.values.Load(), &none), *cmp.Or(s.Tx.assigned(), &none)) {
				if !syntax.IsIdentity(a.Name) {
					all = append(all, syntax.Assignment{Name: a.Name, Reset: true})
				}
			}
		}
		if err := s.assign(r, all); err != nil {
			return nil, err
		}
		for _, a := range st.Assignments {
			value, _ := s.Setting(a.Name)
			value = cmp.Or(map[string]string{"on": "true", "off": "false"}[value], value)
			r.Message = a.Name + " is " + value
			if a.Name == "dialect" {
				r.Message = "the " + r.Message
			}
		}
		return r, nil
	}
	return nil, nil
}

// assign changes settings, and adds the warnings to r. Local ones are part of the transaction, and
// in the dialect postgres all are.
func (s *Session) assign(r *Result, all []syntax.Assignment) error {
	for _, a := range all {
		if a.Name == "TimeZone" {
			var err error
			if a, err = s.Settings().Dialect.Rules().ZoneAssignment(a); err != nil {
				return err
			}
		}
		to := &s.set.values
		switch {
		case a.Name == "dialect" && s.borrows():
			return sqlstate.New(sqlstate.FeatureNotSupported, "this client cannot change the dialect: the node's holds")
		case s.core == nil && needsNode(a.Name):
			return sqlstate.New(sqlstate.FeatureNotSupported, "this client cannot change "+a.Name+": use a context with a deadline, or the options of BEGIN")
		case a.Local && !s.Tx.Open():
			r.Warnings = append(r.Warnings, "SET LOCAL has no effect outside a transaction")
			continue
		case a.Local, s.Tx.followsPostgres():
			to = &s.Tx.settings
		case s.Tx.Open():
			s.Tx.endLocal(a.Name)
		}
		if a.Warning != "" {
			r.Warnings = append(r.Warnings, a.Warning)
		}
		for done := false; !done; {
			old := to.Load()
			next := cmp.Or(old, &none).with(a)
			other := a
			if a.Name == "typed" { // the two are one scale
				other.Name = "times"
				next = next.with(other)
			} else if a.Name == "times" {
				other.Name, other.Value = "typed", "off"
				next = next.with(other)
			} else if a.Name == syntax.SessionAuthorization {
				other.Name, other.Value = syntax.RoleSetting, noRole
				next = next.with(other)
			}
			if len(next) > maxAssignments {
				return errors.New("a session can change 300 settings")
			}
			done = to.CompareAndSwap(old, &next)
		}
	}
	return nil
}

// needsNode reports whether a setting has an effect only in a session that a node keeps.
func needsNode(name string) bool {
	return name == "statement_timeout" || strings.Contains(name, "transaction_") && name != "transaction_timeout"
}

// endLocal removes the value that SET LOCAL has given to a setting.
func (t *Transaction) endLocal(name string) {
	ended := []string{name}
	if name == "typed" || name == "times" {
		ended = []string{"typed", "times"}
	}
	hasEnded := func(a syntax.Assignment) bool { return slices.Contains(ended, a.Name) }
	for done := false; !done; {
		old := t.settings.Load()
		next := slices.DeleteFunc(slices.Clone(*cmp.Or(old, &none)), hasEnded)
		done = t.settings.CompareAndSwap(old, &next)
	}
}

// keep makes the settings of a transaction that has committed those of s. l may be nil.
func (s *Session) keep(l *assignments) {
	for _, a := range *cmp.Or(l, &none) {
		for done := a.Local; !done; {
			old := s.set.values.Load()
			next := cmp.Or(old, &none).with(a)
			done = s.set.values.CompareAndSwap(old, &next)
		}
	}
}

// show runs SHOW name, or SHOW ALL for "".
func (s *Session) show(name string) (*Result, error) {
	text := func(name string) column.Field { return column.Field{Name: name, Type: column.String} }
	if value, ok := s.Setting(name); ok {
		return table([]column.Field{text(name)}, []any{value}), nil
	} else if name != "" {
		return nil, &syntax.Error{Pos: -1, Code: sqlstate.UndefinedObject, Msg: "there is no setting " + name}
	}
	var rows [][]any
	for _, setting := range syntax.Settings {
		value, _ := s.Setting(setting.Name)
		rows = append(rows, []any{setting.Name, value, ""})
	}
	return table([]column.Field{text("name"), text("setting"), text("description")}, rows...), nil
}

// limitTime returns a context that ends after timeLimit, and an end that also frees it.
func (s *Session) limitTime(ctx context.Context, end func()) (context.Context, func()) {
	limit := s.timeLimit(ctx)
	if limit == 0 || s.inCall {
		return ctx, end
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	memory := exec.MemoryOf(ctx, nil).For(ctx) // the limit also ends a wait for memory
	return exec.WithMemory(ctx, memory), func() { end(); cancel() }
}

// Setting implements sql.Session.
func (pl *planner) Setting(name string) (string, bool) { return pl.session.Setting(name) }

// Strict implements sql.Session.
func (pl *planner) Strict() bool { return pl.strict }

// zoneSettings are all that a plan assumes about the time zone of its session.
type zoneSettings struct {
	name    string
	encoded bool // the client speaks PostgreSQL's protocol
}

// Zone implements sql.Session.
func (pl *planner) Zone() string { return cmp.Or(pl.zone.name, "UTC") }

// EncodesTimes implements sql.Session.
func (pl *planner) EncodesTimes() bool { return pl.zone.encoded }

// SetLater implements sql.Session.
func (pl *planner) SetLater(a syntax.Assignment) { pl.assigned = append(pl.assigned, a) }

// ProcessID implements sql.Session.
func (pl *planner) ProcessID() int64 { return int64(cmp.Or(pl.session.Client, &Client{}).ProcessID) }

// setConfig makes the changes that the calls of set_config in a statement have asked for.
func (s *statement) setConfig(st syntax.Statement, r *Result) error {
	switch st.(type) {
	case *syntax.Explain, *syntax.Describe, *syntax.CreateView, *syntax.CreateMacro: // all only bind their queries
		return nil
	case *syntax.Refresh, *syntax.CreateMaterializedView: // the query is the owner's, and not the session's
		return nil
	}
	if s.planner.assigned == nil {
		return nil
	} else if err := CheckReadOnly(s.ctx, &syntax.Set{Kind: "set_config"}); err != nil {
		return err
	} else if err := s.session.checkAssignments(s.ctx, s.planner.assigned...); err != nil {
		return err
	}
	return s.session.assign(r, s.planner.assigned)
}
