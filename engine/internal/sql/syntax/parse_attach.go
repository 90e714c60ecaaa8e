package syntax

import (
	"errors"
	"path"
	"path/filepath"
	"strings"

	address "github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Attach is ATTACH [OR REPLACE] [DATABASE] [IF NOT EXISTS] 'location' [AS name] [(options)].
type Attach struct {
	Location, Name       Ref
	Type                 string            // "" if the location must tell it
	Options              map[string]string // all but TYPE and READ_ONLY, by lower-case name
	IfNotExists, Replace bool
}

// Properties implements Statement.
func (*Attach) Properties() Properties { return Properties{Kind: "ATTACH", Access: NoWrites} }

// Detach is DETACH [DATABASE] [IF EXISTS] name.
type Detach struct {
	Name     Ref
	IfExists bool
}

// Properties implements Statement.
func (*Detach) Properties() Properties { return Properties{Kind: "DETACH", Access: NoWrites} }

// ShowDatabases is SHOW DATABASES.
type ShowDatabases struct{}

// Properties implements Statement.
func (*ShowDatabases) Properties() Properties { return reader("SHOW DATABASES") }

const attachUsage = "ATTACH 'file, directory or connection string' AS name [(TYPE sqlite | postgres, READ_ONLY)]"

// attach reads what follows ATTACH. Its errors name no token, which may be a part of a password.
func (p *parser) attach() (Statement, error) {
	st, err := p.attachment()
	if e := (*Error)(nil); errors.As(err, &e) {
		e.Msg, _, _ = strings.Cut(e.Msg, ", not ")
	}
	return st, err
}

func (p *parser) attachment() (_ Statement, err error) {
	st := &Attach{Replace: p.acceptWords("or", "replace"), Options: map[string]string{}}
	p.accept("database")
	st.IfNotExists = p.acceptWords("if", "not", "exists")
	if st.Location, err = p.file(attachUsage); err != nil {
		return nil, err
	}
	switch path := strings.TrimPrefix(st.Location.Name, "sqlite:"); {
	case p.accept("as"):
		st.Name, err = p.plainName("the database", attachUsage)
	case strings.ContainsAny(path, "=@?") || strings.Contains(path, "://"):
		err = p.expected("AS and a name", attachUsage)
	default:
		st.Name = Ref{Name: BaseName(filepath.ToSlash(path)), Pos: st.Location.Pos}
	}
	if err == nil && p.acceptKind(openToken) {
		err = p.options(attachUsage, func(o option) error { return p.attachOption(st, o) })
	}
	if err != nil {
		return nil, err
	}
	return p.finish(st, attachUsage)
}

func (p *parser) attachOption(st *Attach, o option) error {
	switch o.name {
	case "type":
		st.Type = o.value
	case "read_only", "readonly", "read_write":
		on, err := p.flag(o, "")
		if err == nil && on == (o.name == "read_write") {
			return p.CodedErrorf(sqlstate.FeatureNotSupported, o.at, "", "attached databases can only be read")
		}
		return err
	default:
		st.Options[o.name] = o.value
	}
	return nil
}

// detach reads what follows DETACH.
func (p *parser) detach() (_ Statement, err error) {
	const usage = "DETACH [DATABASE] [IF EXISTS] name"
	if p.end > 2 {
		p.accept("database")
	}
	st := &Detach{IfExists: p.acceptWords("if", "exists")}
	if st.Name, err = p.plainName("a database", usage); err != nil {
		return nil, err
	}
	return p.finish(st, usage)
}

// builtIn reads the rest of INSTALL or LOAD if it names an extension that DuckDB needs for ATTACH.
// It returns nil for all other statements.
func (p *parser) builtIn() Statement {
	if p.end != 2 || !p.is(0, "install", "load") || !KeywordIn(p.value(1), "sqlite", "sqlite_scanner", "postgres", "postgres_scanner", "iceberg", "delta") {
		return nil
	}
	return &NoOp{What: strings.ToUpper(p.raw(0)), Why: "eau2 needs no extension for it"}
}

// BaseName returns the name of a file without its directory and extensions. It is the name of the
// table if there is no alias.
func BaseName(file string) string {
	base := path.Base(address.Name(file))
	if name, _, _ := strings.Cut(base, "."); name != "" {
		return name
	}
	return base
}
