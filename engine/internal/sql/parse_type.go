package sql

import (
	"strings"

	"github.com/eau2db/eau2/internal/collate"
)

// parseCastType reads the type of CAST(x AS type), x::type or a column, which starts at token lo.
// It returns the type and the token after it.
func (s *tokens) parseCastType(lo int) (c castType, next int, err error) {
	if s.is(lo, "struct", "row", "map") && s.kind(lo+1) == open {
		c.t, next, err = s.parseMembers(lo)
	} else {
		c, next, err = s.parseScalarType(lo)
	}
	for depth := c.t.Depth(); err == nil; depth++ {
		if depth > collate.MaxDepth {
			return c, next, s.errorf(lo, "", tooDeep, collate.MaxDepth)
		}
		t, from := c.t, next
		if s.is(next, "array") {
			next++
		}
		// The length of INT[3] is not checked.
		if n := s.mate(next) - next; s.kind(next) == bracket && (n == 1 || n == 2 && s.kind(next+1) == number) {
			next += n + 1
		}
		if next == from {
			break
		}
		c = castType{t: collate.ListOf(t)}
	}
	return c, next, err
}

const tooDeep = "more than %d lists, structs and maps within each other"

// parseType is parseCastType for the logical type alone.
func (s *tokens) parseType(lo int) (t collate.Type, next int, err error) {
	c, next, err := s.parseCastType(lo)
	return c.t, next, err
}

// parseMembers reads STRUCT(name type, …) or MAP(type, type), which starts at token lo.
func (s *tokens) parseMembers(lo int) (t collate.Type, next int, err error) {
	var members []collate.Member
	isMap, end, seen := s.is(lo, "map"), s.mate(lo+1), map[string]bool{}
	for next = lo + 1; next < end; {
		var m collate.Member
		next++
		if !isMap {
			m.Name = s.value(next)
			if !s.isName(next) && s.kind(next) != stringLit {
				return t, next, s.errorf(next, "", "a member of a STRUCT needs a name and a type")
			}
			if seen[m.Name] {
				return t, next, s.errorf(next, "", "two members are called %s", m.Name)
			}
			seen[m.Name] = true
			next++
		}
		if m.Type, next, err = s.parseType(next); err != nil {
			return t, next, err
		}
		members = append(members, m)
		if next < end && s.kind(next) != comma {
			return t, next, s.errorf(next, "", "expected , or ) in %s, not %s", strings.ToUpper(s.raw(lo)), s.raw(next))
		}
	}
	switch {
	case !isMap:
		return collate.StructOf(members...), end + 1, nil
	case len(members) != 2 || members[0].Type.IsNested():
		return t, next, s.errorf(lo, "", "a MAP has a type of keys, which is not nested, and a type of values")
	}
	return collate.MapOf(members[0].Type, members[1].Type), end + 1, nil
}

// castsToList reports whether token i is the :: of a cast to a list.
func (s *tokens) castsToList(i int) bool {
	if !s.isOp(i, "::") {
		return false
	}
	t, _, err := s.parseType(i + 1)
	return err == nil && t.IsList()
}
