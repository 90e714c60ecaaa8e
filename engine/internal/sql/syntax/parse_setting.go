package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// Setting is a setting of a session: one of eau2, or one of PostgreSQL that its clients use.
type Setting struct {
	Name, Default string
	Reported      bool // a client of PostgreSQL's protocol is told of each change

	kind   settingKind
	values string // the values of oneOf, or those that mean Default: in lower case, with bars between
}

type settingKind uint8

const (
	anyText     settingKind = iota // the value changes no answer
	onOrOff                        // the value is shown as on or off
	duration                       // see ParseTimeout
	period                         // see timetravel.ParsePeriod
	oneOf                          // one of values
	ignored                        // another value gets a warning
	fixed                          // another value is refused
	timeZone                       // see zoneSetting; another value gets a warning
	count                          // a whole number
	byteSize                       // see machine.ParseSize, or 0
	resourceCap                    // see ParseCap
	tuning                         // the setting only tunes DuckDB; any value gets a warning
	readOnly
)

// The settings that choose a role, and those that are the limits of a user.
const (
	RoleSetting          = "role"
	SessionAuthorization = "session_authorization"

	MaxStatements = "max_user_statements"
	MaxMemory     = "max_user_memory"
	MaxTime       = "max_statement_time"
)

// IsIdentity reports whether the value of a setting is the name of a role.
func IsIdentity(setting string) bool {
	return setting == RoleSetting || setting == SessionAuthorization
}

// IsLimit reports whether only ALTER ROLE changes a setting.
func IsLimit(setting string) bool {
	return setting == MaxStatements || setting == MaxMemory || setting == MaxTime
}

const isolationLevels = "read committed|read uncommitted|repeatable read|serializable"

// Settings are all settings by name, but duckDBSettings and those that users make up, whose names
// have a dot. The caller must not change them.
var Settings = []Setting{
	{"application_name", "", true, anyText, ""},
	{"bytea_output", "hex", false, anyText, ""},
	{"check_function_bodies", "on", false, onOrOff, ""},
	{"client_encoding", "UTF8", true, fixed, "utf-8|unicode|sql_ascii"},
	{"client_min_messages", "notice", false, anyText, ""},
	{"constraints", "off", false, onOrOff, ""},
	{"database", "eau2", false, readOnly, ""},
	{"DateStyle", "ISO, MDY", true, ignored, "iso|iso, ymd|mdy|ymd"},
	{"default_table_access_method", "heap", false, anyText, ""},
	{"default_tablespace", "", false, anyText, ""},
	{"default_transaction_isolation", "serializable", false, oneOf, isolationLevels},
	{"default_transaction_read_only", "off", true, onOrOff, ""},
	{"dialect", "standard", false, oneOf, strings.Join(dialectNames(), "|")},
	{"extra_float_digits", "1", false, anyText, ""},
	{"history", timetravel.Off, false, period, ""},
	{"idle_in_transaction_session_timeout", "1min", false, duration, ""},
	{"in_hot_standby", "off", true, readOnly, ""},
	{"integer_datetimes", "on", true, readOnly, ""},
	{"IntervalStyle", "postgres", true, ignored, ""},
	{"is_superuser", "off", true, readOnly, ""},
	{"jit", "off", false, onOrOff, ""},
	{"lc_collate", "C", false, readOnly, ""},
	{"lc_ctype", "C.UTF-8", false, readOnly, ""},
	{"lc_messages", "C", false, anyText, ""},
	{"lc_monetary", "C", false, anyText, ""},
	{"lock_timeout", "0", false, duration, ""},
	{"max_identifier_length", "63", false, readOnly, ""},
	{"max_index_keys", "32", false, readOnly, ""},
	{MaxTime, "0", false, duration, ""},
	{MaxMemory, "0", false, byteSize, ""},
	{MaxStatements, "0", false, count, ""},
	{MemoryLimit, NoCap, false, resourceCap, ""},
	{"password_encryption", "scram-sha-256", false, fixed, ""},
	{RoleSetting, "none", false, anyText, ""},
	{"row_security", "on", false, onOrOff, ""},
	{"search_path", DefaultSearchPath, false, anyText, ""},
	{"server_encoding", "UTF8", true, readOnly, ""},
	{"server_version", "15.0 (" + function.Version() + ")", true, readOnly, ""},
	{"server_version_num", "150000", false, readOnly, ""},
	{SessionAuthorization, "eau2", true, anyText, ""},
	{"standard_conforming_strings", "on", true, fixed, "true|1"},
	{"statement_timeout", "0", false, duration, ""},
	{"strict", "off", false, onOrOff, ""},
	{"synchronize_seqscans", "on", false, onOrOff, ""},
	{"synchronous_commit", "on", false, anyText, ""},
	{Threads, NoCap, false, resourceCap, ""},
	{"times", "off", false, onOrOff, ""},
	{"TimeZone", "UTC", true, timeZone, ""},
	{"transaction_isolation", "", false, readOnly, ""},
	{"transaction_read_only", "", false, readOnly, ""},
	{"transaction_timeout", "0", false, ignored, "0ms|0s|0min"},
	{"typed", "off", false, onOrOff, ""},
	{"work_mem", "4MB", false, anyText, ""},
	{"xmloption", "content", false, anyText, ""},
}

// FindSetting returns the setting with a name, in upper or lower case.
func FindSetting(name string) (Setting, error) {
	hasName := func(s Setting) bool {
		return strings.EqualFold(s.Name, name) || IsCap(s.Name) && strings.EqualFold(SynonymOfSetting(s.Name), name)
	}
	if i := slices.IndexFunc(Settings, hasName); i >= 0 {
		return Settings[i], nil
	} else if i := slices.IndexFunc(duckDBSettings(), hasName); i >= 0 {
		return duckDBSettings()[i], nil
	} else if strings.Contains(name, ".") && len(name) <= maxSettingBytes {
		return Setting{Name: strings.ToLower(name)}, nil
	}
	return Setting{}, SettingError(sqlstate.UndefinedObject, "there is no setting %.100s", name)
}

const maxSettingBytes = 10_000

// SettingError returns an error without a position, and with an SQLSTATE.
func SettingError(code, format string, args ...any) error {
	return &Error{Pos: -1, Code: code, Msg: fmt.Sprintf(format, args...)}
}

// Assignment is a valid value for a setting.
type Assignment struct {
	Name, Value string // both are as SHOW has them
	Warning     string // set if Value is not what was asked for
	Reset       bool   // instead of Value, the setting gets its first value
	Local       bool   // the value holds until the transaction ends
}

// Assign checks a value for s.
func (s Setting) Assign(value string) (Assignment, error) {
	a := Assignment{Name: s.Name, Value: strings.Clone(value)}
	plain := strings.ToLower(strings.Trim(strings.ReplaceAll(strings.ReplaceAll(value, ", ", ","), ",", ", "), "' "))
	known := plain == strings.ToLower(s.Default) || s.values != "" && slices.Contains(strings.Split(s.values, "|"), plain)
	want := ""
	switch {
	case len(value) > maxSettingBytes:
		want = "at most 10,000 bytes long"
	case s.Name == "search_path" && strings.TrimSpace(value) == "":
		a.Value = `""`
	case s.kind == readOnly:
		return a, SettingError(sqlstate.CannotChangeRuntimeParameter, "%s cannot be changed", s.Name)
	case s.kind == fixed && !known:
		return a, SettingError(sqlstate.FeatureNotSupported, "%s can only be %s", s.Name, s.Default)
	case s.kind == ignored && !known:
		a.Value, a.Warning = s.Default, fmt.Sprintf("%s stays %s: %q is not supported", s.Name, s.Default, value)
	case s.kind == fixed, s.kind == ignored:
		a.Value = s.Default
	case s.kind == timeZone:
		if a.Value, known = zoneSetting(strings.Trim(value, "' ")); !known {
			a.Value, a.Warning = s.Default, fmt.Sprintf("there is no time zone %.100q", value)
		}
	case s.kind == oneOf:
		a.Value = strings.Clone(plain)
		if !known {
			want = "one of " + strings.ReplaceAll(s.values, "|", ", ")
		}
	case s.kind == period:
		text, err := timetravel.ParsePeriod(plain)
		a.Value = cmp.Or(text, timetravel.Off)
		if err != nil {
			want = "a positive interval such as '7 days', or off"
		}
	case s.kind == duration:
		a.Value = strings.Trim(a.Value, "' ")
		if _, ok := ParseTimeout(plain); !ok {
			want = "a time such as '500ms', '30s' or '5min'"
		}
		if want != "" && s.Name == "lock_timeout" { // it has always taken any value
			a.Value, a.Warning, want = s.Default, fmt.Sprintf("%s is %s: %.100q is not %s", s.Name, s.Default, value, want), ""
		}
	case s.kind == tuning:
		a.Warning = s.Name + " has no effect: " + onlyTunes
	case s.kind == resourceCap:
		_, want = ParseCap(s.Name, value, 0)
	case s.kind == count:
		if _, err := strconv.ParseUint(value, 10, 31); err != nil {
			want = "a whole number"
		}
	case s.kind == byteSize:
		if n, _ := machine.ParseSize(value); n < 1e6 && !known {
			want = "0, or a size of at least '1MB'"
		}
	case s.kind == onOrOff:
		on := slices.Contains([]string{"on", "true", "yes", "1"}, plain)
		a.Value = OnOrOff(on)
		if !on && !slices.Contains([]string{"off", "false", "no", "0"}, plain) {
			want = "true or false"
		}
	}
	if want != "" {
		return a, SettingError(sqlstate.InvalidParameterValue, "%s is %s, not %.100s", s.Name, want, value)
	}
	return a, nil
}

// OnOrOff returns a truth value as the value of a setting.
func OnOrOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// ParseTimeout returns the value of a setting that is a time: a number with a unit, which is
// milliseconds by default.
func ParseTimeout(value string) (time.Duration, bool) {
	value = strings.ToLower(strings.ReplaceAll(value, " ", ""))
	if _, err := strconv.ParseFloat(value, 64); err == nil {
		value += "ms"
	}
	d, err := time.ParseDuration(strings.TrimSuffix(value, "in"))
	return d, err == nil && d >= 0
}

// Set is SET or RESET of settings.
type Set struct {
	Kind        string       // SET or RESET
	Assignments []Assignment // none for RESET ALL
	Dialect     Dialect      // the dialect of the statements after a SET
	Uses        Ref          // the schema of USE, which must exist
	OnlyChecks  bool         // the client keeps the settings, and sends them with each request
}

// Properties implements Statement.
func (s *Set) Properties() Properties { return Properties{Kind: s.Kind, Access: NoWrites} }

// ShowSetting is SHOW of a setting, or SHOW ALL if Name is "".
type ShowSetting struct{ Name string }

// Properties implements Statement.
func (*ShowSetting) Properties() Properties { return reader("SHOW") }

// settingPhrases are the names of settings that are written as several words.
var settingPhrases = map[string]string{"time zone": "TimeZone", "names": "client_encoding", "schema": "search_path",
	"transaction isolation level": "transaction_isolation", "session authorization": "session_authorization"}

// setting reads the name of a setting.
func (p *parser) setting() (Setting, error) {
	for phrase, name := range settingPhrases {
		if p.acceptPhrase(phrase) {
			return FindSetting(name)
		}
	}
	if p.i >= p.end || !p.isName(p.i) {
		return Setting{}, p.expected("the name of a setting", setUsage)
	}
	at, name := p.i, p.value(p.i)
	for p.i++; p.Dialect.Rules().serverSettings && p.kind(p.i) == dotToken && p.isName(p.i+1) && len(name) <= maxSettingBytes; p.i += 2 {
		name += "." + p.value(p.i+1)
	}
	s, err := FindSetting(name)
	if err == nil {
		return s, nil
	}
	hint := settingsHint
	if p.Dialect.Rules().serverSettings {
		var names []string
		for _, s := range Settings {
			names = append(names, s.Name)
		}
		hint = DidYouMean(name, names)
	}
	return s, p.Wrap(at, hint, err)
}

const (
	setUsage     = "SET name = value, as in SET dialect = 'duckdb'"
	settingsHint = "the main settings are dialect, strict, constraints, typed, search_path and TimeZone; " +
		"SHOW ALL lists all"
)

func (p *parser) set() (Statement, error) {
	if p.accept("variable") {
		return p.setVariable(false)
	} else if p.acceptPhrase("session characteristics as transaction") {
		return p.characteristics()
	}
	if p.is(p.i, "constraints") && p.is(p.end-1, "deferred", "immediate") {
		return &SetConstraints{Deferred: p.is(p.end-1, "deferred")}, nil
	}
	local := p.is(p.i, "local")
	if !p.is(p.i+1, "authorization") {
		p.accept("session", "global", "local")
	}
	if p.accept("transaction") {
		return p.transactionModes(SetTransaction)
	} else if p.acceptNullOrder() {
		return p.nullOrder()
	}
	s, err := p.setting()
	if err != nil {
		return nil, err
	}
	if p.isOp(p.i, "=") || p.is(p.i, "to") {
		p.i++
	}
	interval := s.Name == "TimeZone" && p.isString(p.i+1) && p.accept("interval")
	a, at := Assignment{Name: s.Name, Reset: true}, p.i
	if !p.accept("default", "local") {
		var values []string
		for more := true; more && p.i < p.end; more = p.acceptKind(commaToken) {
			from := p.i
			if p.isSign(p.i) && p.kind(p.i+1) == numberToken {
				p.i++
			}
			value := p.between(from, p.i) + p.value(p.i)
			if s.Name == "search_path" && p.kind(p.i) != wordToken && p.isName(p.i) {
				value = function.QuoteIdent(value)
			}
			if IsIdentity(s.Name) && p.kind(p.i) == wordToken {
				value = Folded(value)
			}
			if interval {
				value = hoursOfInterval(value)
			}
			values = append(values, value)
			p.i++
		}
		if a, err = s.Assign(strings.Join(values, ", ")); err != nil && s.Name == "dialect" {
			p.i = at
			return nil, p.expected("'standard', 'mysql', 'postgres' or 'duckdb'", setUsage)
		} else if err != nil {
			return nil, p.Wrap(at, "", err)
		} else if values == nil {
			return nil, p.expected("a value for "+s.Name, "")
		}
	}
	if interval {
		p.acceptPhrase("hour to minute")
	}
	a.Local = local
	st := &Set{Kind: "SET", Assignments: []Assignment{a}, Dialect: p.Dialect}
	if d, ok := ParseDialect(a.Value); ok && s.Name == "dialect" {
		st.Dialect = d
		return p.finish(st, setUsage)
	} else if s.kind == onOrOff {
		return p.finish(st, "SET "+s.Name+" = true")
	}
	return p.finish(st, "SET name = value")
}

// characteristics reads the modes after SET SESSION CHARACTERISTICS AS TRANSACTION.
func (p *parser) characteristics() (Statement, error) {
	st, err := p.transactionModes(SetTransaction)
	if err != nil {
		return nil, err
	}
	modes, set := st.(*Transaction), &Set{Kind: "SET", Dialect: p.Dialect}
	if modes.Isolation != "" {
		set.Assignments = append(set.Assignments, Assignment{Name: "default_transaction_isolation", Value: modes.Isolation})
	}
	if modes.ReadOnly != nil {
		set.Assignments = append(set.Assignments, Assignment{Name: "default_transaction_read_only", Value: OnOrOff(*modes.ReadOnly)})
	}
	return set, nil
}

func (p *parser) reset() (Statement, error) {
	const usage = "RESET name, or RESET ALL"
	if p.i+2 == p.end && !p.is(p.i+1, "authorization") {
		p.accept("session", "global", "local")
	}
	if p.accept("variable") {
		return p.setVariable(true)
	} else if p.accept("all") {
		return p.finish(&Set{Kind: "RESET"}, usage)
	} else if p.acceptNullOrder() {
		return p.finish(setDialect(DuckDB), usage)
	}
	s, err := p.setting()
	if err != nil {
		return nil, err
	}
	return p.finish(&Set{Kind: "RESET", Assignments: []Assignment{{Name: s.Name, Reset: true}}}, usage)
}

// showSetting reads the rest of a SHOW that is of no other kind. Outside the dialect postgres, an
// unknown word gets the error other.
func (p *parser) showSetting(other error) (Statement, error) {
	if p.accept("all") {
		return p.finish(&ShowSetting{}, showUsage)
	}
	s, err := p.setting()
	if err == nil {
		return p.finish(&ShowSetting{s.Name}, showUsage)
	} else if p.Dialect.Rules().serverSettings {
		other = nil
	}
	return nil, cmp.Or(other, err)
}
