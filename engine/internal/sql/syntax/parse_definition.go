package syntax

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Alteration is a part of ALTER TABLE, or of the definition in CREATE TABLE, which alters a table
// without columns. The comments of the actions say which fields they have.
type Alteration struct {
	Action   Action
	Name     Ref  // the name of the column or the key; a key need not have one
	Optional bool // IF EXISTS, or IF NOT EXISTS
	Cascade  bool // what depends on a dropped column or key is dropped, too
	Text     string
	Type     sqltype.Type
	Enums    []Ref // the enum types in Type, which has their names as they are written
	Columns  []Ref
	Primary  bool
	Always   bool
	Start    int64
	Query    *Query
	Parts    []Alteration

	Check      Check
	Index      *Index
	References References
	Including  Including
	IsCopy     bool // Its expressions are stored ones, which keep their versions.
	OfDomain   bool // The constraint is that of a domain, and so holds whatever the settings are.
	HasLength  bool // A list in Type was written with a length that a cast would check.
}

// Action says what an Alteration does.
type Action uint8

// The actions. A constraint has its Text as it was written.
const (
	AddColumn    Action = iota // Type; Parts has its constraints, default and identity; Text is its comment
	DropColumn                 //
	RenameColumn               // Text is the new name
	SetType                    // Type; Query returns all columns, the new values, and their sources
	SetDefault                 // Text is that of defaultText, or "" for none
	AddIdentity                // Always and Start
	SetNotNull
	DropNotNull
	AddKey        // Primary and Columns, or none if it has expressions or a condition; Index if it is one
	DropKey       // drops a key, constraint or index; Primary means DROP PRIMARY KEY
	AddUnchecked  // a constraint that is NOT ENFORCED, or is not understood
	SetOption     // Text is the value, or "" for RESET
	AddCheck      // Check, and Columns if it is written with a column
	AddForeignKey // Columns and References
	AddIndex      // Index
	ValidateConstraint
	DropIdentity
	RenameKey     // renames a key, constraint or index; Text is the new name
	LikeTable     // only in CREATE TABLE; Name is that of the other table; Including
	AddKeyOfIndex // Primary; Text is the name of the unique index that becomes the key
	ClusterBy     // Columns, or none for CLUSTER BY NONE
)

// columnType reads the type of a column into a.
func (p *parser) columnType(a *Alteration) error {
	named, known := sqltype.Lookup(p.raw(p.i), p.Vocabulary()|sqltype.OfColumns)
	inCasts, _ := sqltype.Lookup(p.raw(p.i), p.Vocabulary())
	switch isInt := named.Bits > 0 && !named.Exact; {
	case known && named != inCasts:
		a.Type, p.i = named.Type, p.i+1
	case isInt && p.kind(p.i+1) == openToken: // MySQL's width
		a.Type, p.i = named.Type, p.skip(p.i+1)
	default:
		t, err := p.parseType(p.i)
		if err == nil {
			err = p.notOnlyInCasts(t)
		}
		if err != nil {
			return err
		}
		a.Type, p.i = p.ofColumn(t), t.Hi+1
		a.HasLength = p.Dialect.Rules().SizedCasts && slices.ContainsFunc(t.Lengths, func(n int) bool { return n >= 0 })
		for _, n := range t.Enums {
			a.Enums = append(a.Enums, Ref{Name: n.Name, Pos: p.Pos(n.Hi)})
		}
	}
	if a.Type.Seen().IsOnly(column.Int) && p.accept("unsigned") {
		a.Type = a.Type.Base()
	}
	return nil
}

// columnRef reads the name of a column.
func (p *parser) columnRef(usage string) (Ref, error) { return p.plainName("a column", usage) }

// newColumn reads the definition of a column.
func (p *parser) newColumn(usage string) (c Alteration, err error) {
	if c.Name, err = p.columnRef(usage); err != nil {
		return c, err
	}
	if !p.isName(p.i) {
		return c, p.Errorf(p.i-1, "write "+c.Name.Name+" BIGINT; "+TypesHint, "column %s needs a type", c.Name.Name)
	}
	if named, _ := sqltype.Lookup(p.raw(p.i), sqltype.OfColumns); named.Serial {
		c.Parts = []Alteration{{Action: AddIdentity, Name: c.Name, Start: 1}}
	}
	if err = p.columnType(&c); err == nil && p.accept("spelling") {
		err = p.spelling(&c)
	}
	for err == nil && p.i < p.end && p.startsPart(p.i) {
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
		return p.Errorf(p.i, "a view can have computed columns", "a generated column can only be "+identityUsage)
	}
	if !p.acceptKind(openToken) {
		return nil
	}
	for !p.acceptKind(closeToken) {
		if p.acceptWords("sequence", "name") { // the sequence is always named as PostgreSQL would name it
			if _, err := p.table(identityUsage); err != nil {
				return err
			}
			continue
		} else if p.acceptWords("no", "minvalue") || p.acceptWords("no", "maxvalue") || p.acceptWords("no", "cycle") {
			continue
		}
		first := p.i
		p.accept("start", "increment", "cache")
		p.accept("with", "by")
		n, err := strconv.ParseInt(p.value(p.i), 10, 64)
		if p.is(first, "start") && err == nil && n > 0 {
			a.Start = n
		} else if (!p.is(first, "increment") || n != 1) && (!p.is(first, "cache") || err != nil) {
			return p.Errorf(first, "", "an identity column counts up by 1 from a positive number: "+identityUsage)
		}
		p.i++
	}
	return nil
}

// startsPart reports whether a constraint, the default or the identity of a column starts at
// token i.
func (s *Tokens) startsPart(i int) bool {
	return s.isNamed(i) || s.is(i, "not", "null", "unique", "references", "check", "default", "generated", "autoincrement", "auto_increment") ||
		s.is(i, "primary") && s.is(i+1, "key")
}

// startsKey reports whether a table constraint starts at token i.
func (s *Tokens) startsKey(i int) bool {
	if s.isNamed(i) {
		i += 2
	}
	return s.is(i, "primary", "foreign") && s.is(i+1, "key") || s.is(i, "unique", "check") && s.kind(i+1) == openToken
}

// isNamed reports whether token i is the CONSTRAINT of CONSTRAINT name, before a constraint.
func (s *Tokens) isNamed(i int) bool { return s.is(i, "constraint") && s.isName(i+1) }

// constraintWords are the words that can follow the first one of a constraint.
var constraintWords = []string{"key", "not", "null", "primary", "foreign", "unique", "check",
	"references", "on", "delete", "update", "set", "default", "cascade", "restrict", "no", "action",
	"match", "full", "simple", "deferrable", "initially", "deferred", "immediate", "asc", "desc", "enforced", "valid"}

// constraint reads a constraint of a column, or of the table if of is zero. It ends before a word
// that it does not know.
func (p *parser) constraint(of Ref) Alteration {
	from, a := p.i, Alteration{Action: AddUnchecked, Name: Ref{Pos: p.Pos(p.i)}}
	if p.isNamed(p.i) {
		a.Name.Name = p.value(p.i + 1)
		p.i += 2
	}
	first := p.i
	for ; p.i < p.end; p.i = p.skip(p.i) {
		known := p.kind(p.i) == openToken || p.is(p.i, constraintWords...) || p.is(p.i-1,
			"references") || p.kind(p.i) == dotToken || p.kind(p.i-1) == dotToken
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
		if p.kind(first+1) == openToken || of == (Ref{}) {
			a.Columns = p.keyColumns(first + 1)
		}
	case p.is(first, "check") && p.kind(first+1) == openToken:
		a.Action, a.Columns = AddCheck, []Ref{of}
		a.Check = Check{Name: a.Name.Name, Dialect: p.Dialect.String(), Condition: p.between(first+2, p.mate(first+1))}
	case p.is(first, "foreign", "references"):
		if columns, to := (&parser{p.Tokens, first, p.i}).foreignKey(of); to != nil {
			a.Action, a.Columns, a.References = AddForeignKey, columns, *to
		}
	}
	return a
}

// Check is a CHECK constraint, with the fields of a cluster.Check.
type Check struct{ Name, Dialect, Condition string }

// References is what a foreign key refers to, and how.
type References struct {
	Table                Ref
	Columns              []Ref  // none for the primary key
	OnDelete, OnUpdate   string // the actions in upper case; "" is NO ACTION
	Deferrable, Deferred bool
}

var referentialActions = []string{"no action", "restrict", "cascade", "set null", "set default"}

// foreignKey reads the rest of p as a foreign key, which may be written with the column of. It
// returns nil if it does not understand all of it.
func (p *parser) foreignKey(of Ref) (columns []Ref, _ *References) {
	columns, to := []Ref{of}, &References{}
	if p.acceptWords("foreign", "key") {
		columns, p.i = p.keyColumns(p.i), p.skip(p.i)
	}
	if columns == nil || !p.accept("references") {
		return nil, nil
	}
	var err error
	if to.Table, err = p.table(""); err != nil {
		return nil, nil
	}
	if p.i < p.end && p.kind(p.i) == openToken {
		to.Columns, p.i = p.keyColumns(p.i), p.skip(p.i)
		if to.Columns == nil {
			return nil, nil
		}
	}
	for p.i < p.end {
		switch {
		case p.acceptWords("on", "delete"), p.acceptWords("on", "update"):
			action := &to.OnUpdate
			if p.is(p.i-1, "delete") {
				action = &to.OnDelete
			}
			if i := slices.IndexFunc(referentialActions, p.acceptPhrase); i > 0 {
				*action = strings.ToUpper(referentialActions[i])
			}
		case p.accept("deferrable"):
			to.Deferrable = true
		case p.acceptPhrase("initially deferred"):
			to.Deferrable, to.Deferred = true, true
		case len(columns) == 1 && p.acceptPhrase("match full"):
		case !slices.ContainsFunc([]string{"match simple", "not deferrable", "initially immediate", "not valid", "enforced"}, p.acceptPhrase):
			return nil, nil
		}
	}
	return columns, to
}

// keyColumns returns the columns in the parentheses that open at token i, or nil if these have
// anything else.
func (s *Tokens) keyColumns(i int) (columns []Ref) {
	for end := s.mate(i); i < end; {
		if i++; !s.isName(i) {
			return nil
		}
		columns = append(columns, Ref{Name: s.value(i), Pos: s.Pos(i)})
		if i++; s.is(i, "asc", "desc") {
			i++
		}
		if i < end && s.kind(i) != commaToken {
			return nil
		}
	}
	return columns
}
