package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/collate"
)

// Alteration is a part of ALTER TABLE, or of the definition in CREATE TABLE, which alters a table
// without columns. The comments of the actions say which fields they have.
type Alteration struct {
	Action   Action
	Name     Ref  // of the column or the key; a key need not have one
	Optional bool // IF EXISTS, or IF NOT EXISTS
	Text     string
	Type     collate.Type
	TypeName string // with a Type: see collate.Declaration.Name
	Columns  []Ref
	Primary  bool
	Always   bool
	Start    int64
	Query    *Query
	Parts    []Alteration
}

// Action says what an Alteration does.
type Action uint8

// The actions. A constraint has its Text as it was written.
const (
	AddColumn    Action = iota // Type; Parts has its constraints, default and identity
	DropColumn                 //
	RenameColumn               // Text is the new name
	SetType                    // Type; Query returns all columns, the new values, and their sources
	SetDefault                 // Text is in the standard dialect, or "" for none
	AddIdentity                // Always and Start
	SetNotNull
	DropNotNull
	AddKey       // Primary and Columns; none if it has expressions or a condition
	DropKey      // Primary means DROP PRIMARY KEY
	AddUnchecked // a foreign key, a CHECK or the like
	SetOption    // Text is the value, or "" for RESET
)

// columnTypes has the names of types that only a column can have.
var columnTypes = map[string]collate.Type{
	"SERIAL": intType, "BIGSERIAL": intType, "SMALLSERIAL": intType, "SERIAL4": intType, "SERIAL8": intType, "UINT64": intType,
	"CLOB": stringType, "MEDIUMTEXT": stringType, "LONGTEXT": stringType,
}

// columnType reads the type of a column.
func (p *parser) columnType() (collate.Type, error) {
	t, ok := columnTypes[strings.ToUpper(p.raw(p.i))]
	switch {
	case ok:
		p.i++
	case p.is(p.i, "tinyint", "smallint", "int", "integer", "bigint") && p.kind(p.i+1) == open: // MySQL's width
		t, p.i = intType, p.skip(p.i+1)
	default:
		c, next, err := p.parseColumnType(p.i)
		t, p.i = c, next
		if err != nil {
			return t, err
		}
	}
	if t.Seen() == intType {
		p.accept("unsigned")
	}
	return t, nil
}

// declaredType reads the type of a column into a.
func (p *parser) declaredType(a *Alteration) (err error) {
	lo := p.i
	if a.Type, err = p.columnType(); err == nil {
		a.TypeName = p.declaredName(lo, a.Type)
	}
	return err
}

// columnRef reads the name of a column.
func (p *parser) columnRef(usage string) (Ref, error) {
	if p.i >= p.end || !p.isName(p.i) {
		return Ref{}, p.expected("the name of a column", usage)
	}
	return p.table(usage)
}

// newColumn reads the definition of a column.
func (p *parser) newColumn(usage string) (c Alteration, err error) {
	if c.Name, err = p.columnRef(usage); err != nil {
		return c, err
	}
	if p.kind(p.i) != word && (p.kind(p.i) != doubleQuoted || !p.dialect.Rules().catalogTypes) {
		return c, p.errorf(p.i-1, "write "+c.Name.Name+" INT; "+typesHint, "column %s needs a type", c.Name.Name)
	}
	if strings.Contains(strings.ToUpper(p.raw(p.i)), "SERIAL") {
		c.Parts = []Alteration{{Action: AddIdentity, Name: c.Name, Start: 1}}
	}
	for err = p.declaredType(&c); err == nil && p.i < p.end && p.startsPart(p.i); {
		if p.isNamed(p.i) && p.is(p.i+2, "default", "generated") {
			p.i += 2
		}
		a := Alteration{Action: AddIdentity, Name: c.Name, Start: 1}
		switch {
		case p.accept("null"):
			continue
		case p.accept("autoincrement", "auto_increment"):
		case p.accept("generated"):
			err = p.identity(&a)
		case p.accept("default"):
			a.Action = SetDefault
			a.Text, err = p.defaultText(usage)
		default:
			a = p.constraint(c.Name)
		}
		c.Parts = append(c.Parts, a)
	}
	return c, err
}

const identityUsage = "GENERATED {ALWAYS | BY DEFAULT} AS IDENTITY [(START WITH n)]"

// identity reads what follows GENERATED.
func (p *parser) identity(a *Alteration) error {
	if a.Always = p.accept("always"); !a.Always && !p.acceptWords("by", "default") || !p.acceptWords("as", "identity") {
		return p.errorf(p.i, "a view can have computed columns", "a generated column can only be "+identityUsage)
	}
	if !p.acceptKind(open) {
		return nil
	}
	for ; !p.acceptKind(closed); p.i++ {
		first := p.i
		p.accept("start", "increment")
		p.accept("with", "by")
		n, err := strconv.ParseInt(p.value(p.i), 10, 64)
		if p.is(first, "start") && err == nil && n > 0 {
			a.Start = n
		} else if !p.is(first, "increment") || n != 1 {
			return p.errorf(first, "", "an identity column counts up by 1 from a positive number: "+identityUsage)
		}
	}
	return nil
}

// startsPart reports whether a constraint, the default or the identity of a column starts at
// token i.
func (s *tokens) startsPart(i int) bool {
	return s.isNamed(i) || s.is(i, "not", "null", "unique", "references", "check", "default", "generated", "autoincrement", "auto_increment") ||
		s.is(i, "primary") && s.is(i+1, "key")
}

// startsKey reports whether a table constraint starts at token i.
func (s *tokens) startsKey(i int) bool {
	if s.isNamed(i) {
		i += 2
	}
	return s.is(i, "primary", "foreign") && s.is(i+1, "key") || s.is(i, "unique", "check") && s.kind(i+1) == open
}

// isNamed reports whether token i is the CONSTRAINT of CONSTRAINT name, before a constraint.
func (s *tokens) isNamed(i int) bool { return s.is(i, "constraint") && s.isName(i+1) }

// constraintWords are the words that can follow the first one of a constraint.
var constraintWords = []string{"key", "not", "null", "primary", "foreign", "unique", "check", "references", "on", "delete", "update", "set", "default", "cascade", "restrict", "no", "action",
	"match", "full", "simple", "deferrable", "initially", "deferred", "immediate", "asc", "desc", "enforced", "valid"}

// constraint reads a constraint of a column, or of the table if of is zero. It ends before a word
// that it does not know.
func (p *parser) constraint(of Ref) Alteration {
	from, a := p.i, Alteration{Action: AddUnchecked, Name: Ref{Pos: p.pos(p.i)}}
	if p.isNamed(p.i) {
		a.Name.Name = p.value(p.i + 1)
		p.i += 2
	}
	first := p.i
	for ; p.i < p.end; p.i = p.skip(p.i) {
		known := p.kind(p.i) == open || p.is(p.i, constraintWords...) || p.is(p.i-1, "references")
		goesOn := p.is(p.i-1, "not", "set") || p.is(p.i, "not") && !p.is(p.i+1, "null") || p.is(p.i, "references") && p.is(first, "foreign")
		if !known || p.i > first && p.startsPart(p.i) && !goesOn {
			break
		}
	}
	a.Text = p.between(from, p.i)
	switch {
	case p.is(p.i-2, "not") && p.is(p.i-1, "enforced"):
	case p.is(first, "not") && p.is(first+1, "null"):
		a.Action, a.Name = SetNotNull, of
	case p.is(first, "primary", "unique"):
		a.Action, a.Primary, a.Columns = AddKey, p.is(first, "primary"), []Ref{of}
		if p.is(first+1, "key") {
			first++
		}
		if p.kind(first+1) == open || of == (Ref{}) {
			a.Columns = p.keyColumns(first + 1)
		}
	}
	return a
}

// keyColumns returns the columns in the parentheses that open at token i, or nil if these have
// anything else.
func (s *tokens) keyColumns(i int) (columns []Ref) {
	for end := s.mate(i); i < end; {
		if i++; !s.isName(i) {
			return nil
		}
		columns = append(columns, Ref{Name: s.value(i), Pos: s.pos(i)})
		if i++; s.is(i, "asc", "desc") {
			i++
		}
		if i < end && s.kind(i) != comma {
			return nil
		}
	}
	return columns
}

const tableOptions = "(constraints = true, retain = '30 days', retain_by = column)"

// tableOptions reads the options in parentheses after WITH, SET or RESET.
func (p *parser) tableOptions(reset bool, usage string) (all []Alteration, err error) {
	if !p.acceptKind(open) {
		return nil, p.expected("options such as "+tableOptions, usage)
	}
	err = p.options(usage, func(o option) error {
		switch {
		case !keywordIn(o.name, "constraints", "retain", "retain_by"):
			return p.errorf(o.at, "", "a table has no option %s, only %s", o.name, tableOptions)
		case reset:
			o.value = ""
		case o.name == "constraints":
			on, err := p.flag(o, "")
			o.value = strconv.FormatBool(on)
			if err != nil {
				return err
			}
		}
		all = append(all, Alteration{Action: SetOption, Name: Ref{Name: o.name, Pos: p.pos(o.of)}, Text: o.value})
		return nil
	})
	return all, err
}
