package syntax

import "github.com/eau2db/eau2/internal/sqlstate"

// ExplainFormat is the shape of the result of EXPLAIN.
type ExplainFormat uint8

// The formats. Options in parentheses choose one of PostgreSQL's, because its tools send them.
const (
	OperatorTable ExplainFormat = iota
	PostgresText
	PostgresJSON
)

const explainUsage = "EXPLAIN [ANALYZE] SELECT …, or EXPLAIN (ANALYZE, FORMAT JSON) SELECT …"

func (p *parser) explain() (_ Statement, err error) {
	if p.accept("query") { // EXPLAIN QUERY PLAN of SQLite
		p.accept("plan")
	}
	st := &Explain{Analyze: p.accept("analyze", "analyse"), Verbose: p.accept("verbose")}
	if p.isName(p.i+1) && !p.startsQuery(p.i+1) && p.acceptKind(openToken) {
		if err := p.explainOptions(st); err != nil {
			return nil, err
		}
	}
	if p.isChange(p.i) {
		st.Change, err = p.change()
	} else {
		st.Query, err = p.query(explainUsage)
	}
	if err != nil {
		return nil, err
	}
	return st, nil
}

// explainOptions reads PostgreSQL's options, after their opening parenthesis.
func (p *parser) explainOptions(st *Explain) error {
	st.Format, st.Costs, st.Timing = PostgresText, true, true
	var ignored, hasSummary bool
	flags := map[string]*bool{
		"analyze": &st.Analyze, "analyse": &st.Analyze, "verbose": &st.Verbose, "costs": &st.Costs,
		"timing": &st.Timing, "summary": &st.Summary,
		"buffers": &ignored, "settings": &ignored, "wal": &ignored, "memory": &ignored,
	}
	err := p.options(explainUsage, func(o option) (err error) {
		switch {
		case flags[o.name] != nil:
			hasSummary = hasSummary || o.name == "summary"
			*flags[o.name], err = p.flag(o, "")
		case o.name != "format":
			err = p.Errorf(o.at, "", "EXPLAIN has no option %s", o.name)
		case KeywordIn(o.value, "json"):
			st.Format = PostgresJSON
		case !KeywordIn(o.value, "text"):
			err = p.CodedErrorf(sqlstate.FeatureNotSupported, o.of, "", "the FORMAT of EXPLAIN is TEXT or JSON")
		}
		return err
	})
	if !hasSummary {
		st.Summary = st.Analyze
	}
	return err
}
