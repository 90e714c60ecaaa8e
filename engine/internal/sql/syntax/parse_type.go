package syntax

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const (
	TypesHint = "common types are BOOL, INT, BIGINT, DOUBLE, DECIMAL(p, s), VARCHAR, DATE, TIMESTAMP, JSON " +
		"and lists such as INT[]"
	tooDeep = "more than %d lists, structs and maps within each other"
)

// Vocabulary returns the further names of types that the dialect has.
func (s *Tokens) Vocabulary() sqltype.Vocabulary { return s.Dialect.Rules().typeNames }

// parseType reads the type that starts at token lo.
func (s *Tokens) parseType(lo int) (t *ast.Type, err error) {
	switch {
	case s.is(lo, "struct", "row", "map") && s.kind(lo+1) == openToken:
		t, err = s.parseMembers(lo)
	case s.isUserType(lo):
		t, err = s.parseEnumType(lo)
	default:
		t, err = s.parseScalarType(lo)
	}
	if err != nil {
		return nil, err
	}
	for depth := t.Depth(); depth <= sqltype.MaxDepth; depth++ {
		next, length := t.Hi+1, -1
		if s.is(next, "array") {
			next++
		}
		if s.kind(next) == bracketToken && s.mate(next) == next+1 {
			next += 2
		} else if s.kind(next) == bracketToken && s.kind(next+1) == numberToken && s.mate(next) == next+2 {
			length, _ = strconv.Atoi(s.raw(next + 1))
			next += 3
		}
		if next == t.Hi+1 {
			return t, nil
		} else if err := s.notOnlyInCasts(t); err != nil {
			return nil, err
		}
		t.Type, t.Named, t.Size = sqltype.ListOf(s.ofPart(t)), &sqltype.Definition{}, 0
		t.Hi, t.Lengths = next-1, append(t.Lengths, length)
	}
	return nil, s.CodedErrorf(sqlstate.ProgramLimitExceeded, lo, "", tooDeep, sqltype.MaxDepth)
}

// ParseType parses a text that is one type without enums.
func (d Dialect) ParseType(text string) (*ast.Type, error) {
	s, err := scan(text, Limits{}, d, false)
	if err != nil {
		return nil, err
	}
	t, err := s.parseBuiltInType(0)
	if err == nil && s.kind(t.Hi+1) != eofToken {
		return nil, s.unknownType(0)
	}
	return t, err
}

// parseBuiltInType is parseType where no enum can stand.
func (s *Tokens) parseBuiltInType(lo int) (*ast.Type, error) {
	t, err := s.parseType(lo)
	if err != nil {
		return nil, err
	} else if t.Enums != nil {
		return nil, s.unknownType(t.Enums[0].Lo)
	}
	return t, s.notOnlyInCasts(t)
}

func (s *Tokens) unknownType(i int) error {
	return s.CodedErrorf(sqlstate.UndefinedObject, i, TypesHint, "unknown type %s", s.raw(i))
}

// notOnlyInCasts returns an error if no column and no part of a value can have the type t.
func (s *Tokens) notOnlyInCasts(t *ast.Type) error {
	if t.Named.Unit == 0 {
		return nil
	}
	return s.CodedErrorf(sqlstate.UndefinedObject, t.Lo, "write TIMESTAMP", "only a cast takes %s", t.Word)
}

// isUserType reports whether token i begins the name of a type that is not built in.
func (s *Tokens) isUserType(i int) bool {
	isFree := s.isName(i) && !s.isReserved(i)
	if !isFree || s.isSchema(i, "pg_catalog") || s.kind(i+1) == openToken {
		return false
	}
	_, builtIn := sqltype.Lookup(s.typeWord(i), s.Vocabulary())
	return s.kind(i+1) == dotToken || !s.isTypeWord(i) || !builtIn
}

func (s *Tokens) isTypeWord(i int) bool {
	return s.kind(i) == wordToken || s.kind(i) == doubleQuotedToken && s.Dialect.Rules().CatalogTypes
}

// parseEnumType reads the name of a type that the binder looks up.
func (s *Tokens) parseEnumType(lo int) (*ast.Type, error) {
	p := &parser{s, lo, len(s.all)}
	ref, err := p.object("a type", "")
	if err == nil && strings.Contains(ref.Name, "\n") {
		err = s.unknownType(lo)
	}
	name := ast.Name{Span: ast.Span{Lo: lo, Hi: p.i - 1}, Name: ref.Name}
	enum := sqltype.EnumOf(names.Type.Of(ref.Name), nil)
	return &ast.Type{Span: name.Span, Type: enum, Named: &sqltype.Definition{}, Word: s.value(name.Hi),
		Enums: []ast.Name{name}}, err
}

// parseMembers reads STRUCT(name type, …) or MAP(type, type), which starts at token lo.
func (s *Tokens) parseMembers(lo int) (*ast.Type, error) {
	var members []sqltype.Member
	t := &ast.Type{Span: ast.Span{Lo: lo, Hi: s.mate(lo + 1)}, Named: &sqltype.Definition{}, Word: s.value(lo)}
	isMap, seen := s.is(lo, "map"), map[string]bool{}
	for next := lo + 1; next < t.Hi; {
		name := ""
		next++
		if !isMap {
			name = s.value(next)
			if !s.isName(next) && s.kind(next) != stringToken {
				return nil, s.Errorf(next, "", "a member of a STRUCT needs a name and a type")
			}
			if seen[name] {
				return nil, s.Errorf(next, "", "two members are called %s", name)
			}
			seen[name] = true
			next++
		}
		member, err := s.parseType(next)
		if err == nil {
			err = s.notOnlyInCasts(member)
		}
		if err != nil {
			return nil, err
		}
		members, t.Enums = append(members, sqltype.Member{Name: name, Type: s.ofPart(member)}), append(t.Enums, member.Enums...)
		if next = member.Hi + 1; next < t.Hi && s.kind(next) != commaToken {
			return nil, s.Errorf(next, "", "expected , or ) in %s, not %s", strings.ToUpper(s.raw(lo)), s.raw(next))
		}
	}
	switch {
	case !isMap:
		t.Type = sqltype.StructOf(members...)
	case len(members) != 2 || members[0].Type.IsNested():
		return nil, s.Errorf(lo, "", "a MAP has a type of keys, which is not nested, and a type of values")
	default:
		t.Type = sqltype.MapOf(members[0].Type, members[1].Type)
	}
	return t, nil
}

// castsToList reports whether token i is the :: of a cast to a list.
func (s *Tokens) castsToList(i int) bool {
	if !s.isOp(i, "::") {
		return false
	}
	t, err := s.parseType(i + 1)
	return err == nil && t.IsList()
}

// ofColumn returns the type of a column that is declared as t. A column remembers more of a type of
// numbers than a cast does.
func (s *Tokens) ofColumn(t *ast.Type) sqltype.Type {
	var own sqltype.Type
	switch {
	case t.Domain == sqltype.UBigInt:
		own = sqltype.WideNumbers(20, 0)
	case t.Domain == sqltype.UHugeInt:
		own = sqltype.WideNumbers(39, 0)
	case t.Domain == sqltype.HugeInt:
		return t.AsDigits()
	case t.Is(sqltype.WideNumbers(0, 0)):
		own = sqltype.WideNumbers(t.Size, 0)
	case s.IsBareNumeric(t):
		return sqltype.Numeric
	default:
		return t.Type
	}
	return own.InDomainOf(t.Kind).Type()
}

// IsBareNumeric reports whether t is a NUMERIC without a scale in a dialect in which that is exact.
func (s *Tokens) IsBareNumeric(t *ast.Type) bool {
	return t.IsBareNumeric() && s.Dialect.Rules().DecimalLiterals
}

// ofPart returns the type of a part of a nested value that is declared as t.
func (s *Tokens) ofPart(t *ast.Type) sqltype.Type {
	own := s.ofColumn(t).Seen()
	if s.Dialect.Rules().DeclaredNumbers {
		return own.AsNumber()
	}
	return own
}
