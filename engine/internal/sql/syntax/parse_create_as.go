package syntax

// createAs reads what follows the name in CREATE TABLE … AS.
func (p *parser) createAs(st *CreateTableAs) (_ Statement, err error) {
	st.NoData = p.cutDataClause()
	with := func() (err error) {
		if p.kind(p.i+1) == openToken && p.accept("with") { // any other WITH begins the query
			st.Parts, err = p.tableOptions(false, createUsage)
		}
		return err
	}
	st.Query, err = p.definingQuery(true, func() (err error) {
		if err := p.tableClauses(&st.Parts, with); err != nil {
			return err
		}
		st.OnCommit, err = p.onCommit(&st.Name, st.Temporary)
		return err
	})
	if err != nil {
		return nil, err
	}
	return st, nil
}

// cutDataClause removes WITH [NO] DATA from the end of the statement, and reports whether it says
// NO.
func (p *parser) cutDataClause() (noData bool) {
	switch {
	case !p.is(p.end-1, "data"):
	case p.is(p.end-2, "with"):
		p.end -= 2
	case p.is(p.end-2, "no") && p.is(p.end-3, "with"):
		p.end -= 3
		return true
	}
	return false
}

// selectInto returns SELECT … INTO [TEMP] [TABLE] t … as CREATE TABLE … AS, or "" for any other
// statement.
func (p *parser) selectInto() string {
	into := p.findInto()
	if into < 0 {
		return ""
	}
	target, create := &parser{p.Tokens, into + 1, p.end}, "CREATE TABLE "
	for p.isName(target.i+1) && !p.startsClause(target.i+1) {
		if target.accept("temp", "temporary") {
			create = "CREATE TEMP TABLE "
		} else if !target.accept("local", "global", "unlogged", "table") {
			break
		}
	}
	name := target.i
	if _, err := target.table(""); err != nil || target.i < p.end && !p.startsClause(target.i) {
		return "" // such as MySQL's INTO OUTFILE
	}
	return create + p.between(name, target.i) + " AS " + p.between(0, into) + " " + p.rest(target.i)
}

// findInto returns the INTO that ends the first SELECT list of a query, or -1.
func (p *parser) findInto() int {
	if !p.is(0, "select", "with") {
		return -1
	}
	for i := p.next(0, "select") + 1; i < p.end; i = p.skip(i) {
		switch {
		case !p.is(i, "into", "from", "select"):
		case p.is(i-1, "select", "as", "distinct"), p.kind(i-1) == dotToken, p.kind(i-1) == commaToken:
			// It is a name, or ends IS DISTINCT FROM.
		case p.is(i, "into"):
			return i
		default:
			return -1
		}
	}
	return -1
}
