package syntax

// Dump is SHOW CREATE ALL OBJECTS [LIKE 'pattern', …].
type Dump struct{ Like []string }

// Properties implements Statement.
func (*Dump) Properties() Properties { return reader("SHOW CREATE ALL OBJECTS") }

// dump reads what follows SHOW CREATE ALL OBJECTS.
func (p *parser) dump() (Statement, error) {
	const usage = "SHOW CREATE ALL OBJECTS [LIKE '…', …]"
	st := &Dump{}
	for more := p.accept("like"); more; more = p.acceptKind(commaToken) {
		if p.i >= p.end || !p.isString(p.i) {
			return nil, p.expected("a pattern in quotes", usage)
		}
		st.Like = append(st.Like, p.value(p.i))
		p.i++
	}
	return p.finish(st, usage)
}

// spelling reads what follows the SPELLING after the type of a column: see sqltype.Type.Spelling.
func (p *parser) spelling(c *Alteration) error {
	ok := p.i < p.end && p.isString(p.i)
	if ok {
		c.Type, ok = c.Type.WithSpelling(p.value(p.i))
	}
	if !ok {
		return p.Errorf(p.i, "write DATE SPELLING 'dmy', or AMOUNT SPELLING 'comma'",
			"SPELLING must fit the dates and amounts of column %s", c.Name.Name)
	}
	p.i++
	return nil
}
