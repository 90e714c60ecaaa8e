package syntax

import "strings"

// Including says what CREATE TABLE … LIKE copies beside the columns and their NOT NULL.
type Including uint8

// The options of LIKE.
const (
	IncludingDefaults Including = 1 << iota
	IncludingIdentity
	IncludingConstraints // CHECK
	IncludingIndexes     // includes keys
	IncludingComments
	includingAll Including = 1<<iota - 1
)

// Has reports whether an option is set.
func (in Including) Has(option Including) bool { return in&option != 0 }

var likeOptions = map[string]Including{
	"all": includingAll, "defaults": IncludingDefaults, "identity": IncludingIdentity,
	"constraints": IncludingConstraints, "indexes": IncludingIndexes, "comments": IncludingComments,
	"compression": 0, "generated": 0, "statistics": 0, "storage": 0, // no table has these
}

const likeUsage = "CREATE TABLE t (LIKE other [INCLUDING ALL] [EXCLUDING INDEXES])"

// startsLikeTable reports whether token i starts LIKE and a table, and not a column of that name.
func (s *Tokens) startsLikeTable(i int) bool {
	if !s.is(i, "like") || !s.isName(i+1) {
		return false
	}
	isLast := s.kind(i+2) == commaToken || s.kind(i+2) == closeToken
	return isLast && s.isUserType(i+1) || s.kind(i+2) == dotToken || s.is(i+2, "including", "excluding")
}

// likeTable reads LIKE, a table, and the options that change those given.
func (p *parser) likeTable(given Including) (a Alteration, err error) {
	p.i++
	a = Alteration{Action: LikeTable, Including: given}
	if a.Name, err = p.table(likeUsage); err != nil {
		return a, err
	}
	for ; p.accept("including", "excluding"); p.i++ {
		option, known := likeOptions[strings.ToLower(p.raw(p.i))]
		switch {
		case !known:
			return a, p.expected("ALL, DEFAULTS, IDENTITY, CONSTRAINTS, INDEXES or COMMENTS", likeUsage)
		case p.is(p.i-1, "including"):
			a.Including |= option
		default:
			a.Including &^= option
		}
	}
	return a, nil
}
