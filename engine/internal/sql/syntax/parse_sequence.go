package syntax

import (
	"cmp"
	"strconv"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// DefineSequence is CREATE SEQUENCE or ALTER SEQUENCE. An option that is nil was not given.
type DefineSequence struct {
	Name               Ref
	Alters             bool
	Optional           bool // IF NOT EXISTS, or IF EXISTS
	Replace, Temporary bool

	Type                       string // smallint, integer, bigint or ""
	Start, Increment, Min, Max *int64
	NoMin, NoMax               bool
	Cycle                      *bool
	Restarts                   bool
	RestartWith                *int64
	Owner                      *Ref // the table of OWNED BY, which has no name for NONE
	OwnerColumn                string
}

// Properties implements Statement.
func (s *DefineSequence) Properties() Properties {
	if s.Alters {
		return writer("ALTER SEQUENCE")
	}
	return writer("CREATE SEQUENCE")
}

const sequenceUsage = "CREATE SEQUENCE [IF NOT EXISTS] name, or ALTER SEQUENCE name, with AS type, START n, RESTART " +
	"[n], INCREMENT n, MINVALUE n, MAXVALUE n, CYCLE or OWNED BY t.c"

// createSequence reads what follows CREATE SEQUENCE.
func (p *parser) createSequence(replace, temporary bool) (_ Statement, err error) {
	st := &DefineSequence{Optional: p.acceptWords("if", "not", "exists"), Replace: replace, Temporary: temporary}
	if st.Name, err = p.object("a sequence", sequenceUsage); err != nil {
		return nil, err
	}
	return p.sequenceOptions(st)
}

// sequenceOptions reads the rest of st.
func (p *parser) sequenceOptions(st *DefineSequence) (_ Statement, err error) {
	for p.i < p.end && err == nil {
		switch {
		case p.accept("as"):
			named, _ := sqltype.Lookup(p.value(p.i), sqltype.OfPostgres)
			st.Type = cmp.Or(named.Declared, "bigint")
			if named.Bits == 0 || named.Postgres == "" {
				return nil, p.expected("SMALLINT, INTEGER or BIGINT", sequenceUsage)
			}
			p.i++
		case p.accept("start"):
			st.Start, err = p.sequenceNumber()
		case p.accept("increment"):
			st.Increment, err = p.sequenceNumber()
		case p.accept("minvalue"):
			st.Min, err = p.sequenceNumber()
		case p.accept("maxvalue"):
			st.Max, err = p.sequenceNumber()
		case p.accept("cache"): // a node decides by itself how many values it reserves
			_, err = p.sequenceNumber()
		case p.acceptWords("no", "minvalue"):
			st.NoMin = true
		case p.acceptWords("no", "maxvalue"):
			st.NoMax = true
		case p.accept("cycle"), p.acceptWords("no", "cycle"):
			st.Cycle = new(!p.is(p.i-2, "no"))
		case st.Alters && p.accept("restart"):
			st.Restarts = true
			if p.is(p.i, "with") || p.kind(p.i) == numberToken || p.isSign(p.i) {
				st.RestartWith, err = p.sequenceNumber()
			}
		case p.acceptWords("owned", "by"):
			err = p.sequenceOwner(st)
		default:
			err = p.expected("an option of a sequence", sequenceUsage)
		}
	}
	if err != nil {
		return nil, err
	}
	return st, nil
}

// sequenceNumber reads the number of an option.
func (p *parser) sequenceNumber() (*int64, error) {
	p.accept("with", "by")
	sign := ""
	if p.isSign(p.i) {
		sign, p.i = p.raw(p.i), p.i+1
	}
	n, err := strconv.ParseInt(sign+p.value(p.i), 10, 64)
	if err != nil || !p.acceptKind(numberToken) {
		return nil, p.expected("a whole number of 64 bits", sequenceUsage)
	}
	return &n, nil
}

// sequenceOwner reads what follows OWNED BY.
func (p *parser) sequenceOwner(st *DefineSequence) error {
	st.Owner = new(Ref)
	if p.kind(p.i+1) != dotToken && p.accept("none") {
		return nil
	}
	lo := p.i
	for p.isName(p.i) && p.kind(p.i+1) == dotToken {
		p.i += 2
	}
	if p.i == lo || !p.isName(p.i) {
		return p.expected("table.column", sequenceUsage)
	}
	*st.Owner, st.OwnerColumn = p.tableEndingAt(p.i-2), p.value(p.i)
	p.i++
	return nil
}
