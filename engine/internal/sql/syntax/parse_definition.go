package syntax

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// Alteration is a part of ALTER TABLE, or of the definition in CREATE TABLE, which alters a table
// without columns. The comments of the actions say which fields they have.
type Alteration struct {
	Action   Action
	Name     Ref  // of the column or the key; a key need not have one
	Optional bool // IF EXISTS, or IF NOT EXISTS
	Cascade  bool // what depends on a dropped column or key is dropped, too
	Text     string
	Type     collate.Type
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
	AddKey        // Primary and Columns, or none if it has expressions or a condition; Index if it is one
	DropKey       // or another constraint or index; Primary means DROP PRIMARY KEY
	AddUnchecked  // a constraint that is NOT ENFORCED, or is not understood
	SetOption     // Text is the value, or "" for RESET
	AddCheck      // Check, and Columns if it is written with a column
	AddForeignKey // Columns and References
	AddIndex      // Index
	ValidateConstraint
	DropIdentity
	RenameKey // or another constraint or index; Text is the new name
)

// columnType reads the type of a column into a.
func (p *parser) columnType(a *Alteration) error {
	named, known := collate.Lookup(p.Raw(p.i), p.Vocabulary()|collate.OfColumns)
	inCasts, _ := collate.Lookup(p.Raw(p.i), p.Vocabulary())
	switch isInt := named.Bits > 0 && !named.Exact; {
	case known && named != inCasts:
		a.Type, p.i = named.Type, p.i+1
	case isInt && p.Kind(p.i+1) == OpenToken: // MySQL's width
		a.Type, p.i = named.Type, p.Skip(p.i+1)
	default:
		t, err := p.parseType(p.i)
		if err == nil {
			err = p.notOnlyInCasts(t)
		}
		if err != nil {
			return err
		}
		a.Type, p.i = p.ofColumn(t), t.Hi+1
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
	if !p.IsName(p.i) {
		return c, p.Errorf(p.i-1, "write "+c.Name.Name+" INT; "+TypesHint, "column %s needs a type", c.Name.Name)
	}
	if named, _ := collate.Lookup(p.Raw(p.i), collate.OfColumns); named.Serial {
		c.Parts = []Alteration{{Action: AddIdentity, Name: c.Name, Start: 1}}
	}
	for err = p.columnType(&c); err == nil && p.i < p.end && p.startsPart(p.i); {
		if p.isNamed(p.i) && p.Is(p.i+2, "default", "generated") {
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
	if !p.acceptKind(OpenToken) {
		return nil
	}
	for !p.acceptKind(CloseToken) {
		if p.acceptWords("sequence", "name") { // it is always named as PostgreSQL would name it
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
		n, err := strconv.ParseInt(p.Value(p.i), 10, 64)
		if p.Is(first, "start") && err == nil && n > 0 {
			a.Start = n
		} else if (!p.Is(first, "increment") || n != 1) && (!p.Is(first, "cache") || err != nil) {
			return p.Errorf(first, "", "an identity column counts up by 1 from a positive number: "+identityUsage)
		}
		p.i++
	}
	return nil
}

// startsPart reports whether a constraint, the default or the identity of a column starts at
// token i.
func (s *Tokens) startsPart(i int) bool {
	return s.isNamed(i) || s.Is(i, "not", "null", "unique", "references", "check", "default", "generated", "autoincrement", "auto_increment") ||
		s.Is(i, "primary") && s.Is(i+1, "key")
}

// startsKey reports whether a table constraint starts at token i.
func (s *Tokens) startsKey(i int) bool {
	if s.isNamed(i) {
		i += 2
	}
	return s.Is(i, "primary", "foreign") && s.Is(i+1, "key") || s.Is(i, "unique", "check") && s.Kind(i+1) == OpenToken
}

// isNamed reports whether token i is the CONSTRAINT of CONSTRAINT name, before a constraint.
func (s *Tokens) isNamed(i int) bool { return s.Is(i, "constraint") && s.IsName(i+1) }

// constraintWords are the words that can follow the first one of a constraint.
var constraintWords = []string{"key", "not", "null", "primary", "foreign", "unique", "check", "references", "on", "delete", "update", "set", "default", "cascade", "restrict", "no", "action",
	"match", "full", "simple", "deferrable", "initially", "deferred", "immediate", "asc", "desc", "enforced", "valid"}

// constraint reads a constraint of a column, or of the table if of is zero. It ends before a word
// that it does not know.
func (p *parser) constraint(of Ref) Alteration {
	from, a := p.i, Alteration{Action: AddUnchecked, Name: Ref{Pos: p.Pos(p.i)}}
	if p.isNamed(p.i) {
		a.Name.Name = p.Value(p.i + 1)
		p.i += 2
	}
	first := p.i
	for ; p.i < p.end; p.i = p.Skip(p.i) {
		known := p.Kind(p.i) == OpenToken || p.Is(p.i, constraintWords...) || p.Is(p.i-1,
			"references") || p.Kind(p.i) == DotToken || p.Kind(p.i-1) == DotToken
		goesOn := p.Is(p.i-1, "not", "set") || p.Is(p.i, "not") && !p.Is(p.i+1, "null") || p.Is(p.i, "references") && p.Is(first, "foreign")
		if !known || p.i > first && p.startsPart(p.i) && !goesOn {
			break
		}
	}
	a.Text = p.Between(from, p.i)
	switch {
	case p.Is(p.i-2, "not") && p.Is(p.i-1, "enforced"):
	case p.Is(first, "not") && p.Is(first+1, "null"):
		a.Action, a.Name = SetNotNull, of
	case p.Is(first, "primary", "unique"):
		a.Action, a.Primary, a.Columns = AddKey, p.Is(first, "primary"), []Ref{of}
		if p.Is(first+1, "key") {
			first++
		}
		if p.Kind(first+1) == OpenToken || of == (Ref{}) {
			a.Columns = p.keyColumns(first + 1)
		}
	case p.Is(first, "check") && p.Kind(first+1) == OpenToken:
		a.Action, a.Columns = AddCheck, []Ref{of}
		a.Check = Check{Name: a.Name.Name, Dialect: p.Dialect.String(), Condition: p.Between(first+2, p.Mate(first+1))}
	case p.Is(first, "foreign", "references"):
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
	OnDelete, OnUpdate   string // in upper case; "" is NO ACTION
	Deferrable, Deferred bool
}

var referentialActions = []string{"no action", "restrict", "cascade", "set null", "set default"}

// foreignKey reads the rest of p as a foreign key, which may be written with the column of. It
// returns nil if it does not understand all of it.
func (p *parser) foreignKey(of Ref) (columns []Ref, _ *References) {
	columns, to := []Ref{of}, &References{}
	if p.acceptWords("foreign", "key") {
		columns, p.i = p.keyColumns(p.i), p.Skip(p.i)
	}
	if columns == nil || !p.accept("references") {
		return nil, nil
	}
	var err error
	if to.Table, err = p.table(""); err != nil {
		return nil, nil
	}
	if p.i < p.end && p.Kind(p.i) == OpenToken {
		to.Columns, p.i = p.keyColumns(p.i), p.Skip(p.i)
		if to.Columns == nil {
			return nil, nil
		}
	}
	for p.i < p.end {
		switch {
		case p.acceptWords("on", "delete"), p.acceptWords("on", "update"):
			action := &to.OnUpdate
			if p.Is(p.i-1, "delete") {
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
	for end := s.Mate(i); i < end; {
		if i++; !s.IsName(i) {
			return nil
		}
		columns = append(columns, Ref{Name: s.Value(i), Pos: s.Pos(i)})
		if i++; s.Is(i, "asc", "desc") {
			i++
		}
		if i < end && s.Kind(i) != CommaToken {
			return nil
		}
	}
	return columns
}

const tableOptions = "(constraints = true, strict = true, retain = '30 days', retain_by = column)"

// tableOptions reads the options in parentheses after WITH, SET or RESET.
func (p *parser) tableOptions(reset bool, usage string) (all []Alteration, err error) {
	if !p.acceptKind(OpenToken) {
		return nil, p.expected("options such as "+tableOptions, usage)
	}
	err = p.options(usage, func(o option) error {
		switch {
		case KeywordIn(o.name, "fillfactor", "autovacuum_enabled"): // of PostgreSQL's storage
			return nil
		case !KeywordIn(o.name, "constraints", "strict", "retain", "retain_by"):
			return p.Errorf(o.at, "", "a table has no option %s, only %s", o.name, tableOptions)
		case reset:
			o.value = ""
		case o.name == "constraints", o.name == "strict":
			on, err := p.flag(o, "")
			o.value = strconv.FormatBool(on)
			if err != nil {
				return err
			}
		}
		all = append(all, Alteration{Action: SetOption, Name: Ref{Name: o.name, Pos: p.Pos(o.of)}, Text: o.value})
		return nil
	})
	return all, err
}
