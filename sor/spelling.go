package sor

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/times"
)

// 2.500 and 01/02/2024 mean what the other values of their column show, also if the column has a
// given type. A read decides that from its sample, and the workers go on collecting evidence. If
// that changes a decision, the read restarts. So all rows of a file are read in one way.

// maxRevisions limits the restarts for that. Values that contradict the last decision get a warning.
const maxRevisions = 4

// evidence is what some values of a column show of their spelling.
type evidence struct {
	Point  byte        // that of the first number that allows only one decimal separator
	Orders times.Order // those of the dates that allow only one

	HasUnclearNumber bool // a plain number such as 1.250
	HasUnclearDate   bool
}

// with returns e with the evidence of later values.
func (e evidence) with(later evidence) evidence {
	e.Point, e.Orders = cmp.Or(e.Point, later.Point), e.Orders|later.Orders
	e.HasUnclearNumber = e.HasUnclearNumber || later.HasUnclearNumber
	e.HasUnclearDate = e.HasUnclearDate || later.HasUnclearDate
	return e
}

// addNumber adds a field that may be a number.
func (e *evidence) addNumber(text []byte) {
	if e.Point != 0 || !hasSeparator(text) {
		return
	}
	text = trimBlanks(text)
	if isUnclearFloat(text) {
		e.HasUnclearNumber = true
	} else if a, ok := sqltype.ParseAmount(borrow(text), 0); ok && !a.Irregular && !a.Doubtful {
		e.Point = a.Point
	}
}

func hasSeparator(text []byte) bool {
	for _, c := range text {
		if c == '.' || c == ',' {
			return true
		}
	}
	return false
}

// isUnclearFloat reports whether a text is a plain number whose point may separate thousands.
func isUnclearFloat(text []byte) bool {
	text = bytes.TrimPrefix(text, []byte{'-'})
	point := len(text) - len(".250")
	if point < 1 || point > 3 || text[point] != '.' || text[0] == '0' {
		return false
	}
	for i, c := range text {
		if i != point && !isDigit(c) {
			return false
		}
	}
	return true
}

// addDate adds a field that may be a date.
func (e *evidence) addDate(text []byte) {
	text = trimBlanks(text)
	mayNeedOrder := len(text) >= len("1/2/24") && isDigit(text[0]) && !(isDigit(text[1]) && isDigit(text[2]))
	if e.Orders != 0 || !mayNeedOrder {
		return
	}
	if orders := times.OrdersOf(borrow(text)); orders.Known() {
		e.Orders = orders
	} else if orders != 0 {
		e.HasUnclearDate = true
	}
}

// addEvidence adds the fields of a row of the sample.
func (s *sample) addEvidence(line []byte) {
	if !s.collectsEvidence || s.rows > DefaultSample {
		return
	}
	for i, f := range s.fields {
		if i == len(s.evidence) {
			s.evidence = append(s.evidence, evidence{})
		}
		if e := &s.evidence[i]; !f.missing() && e.Point == 0 && e.Orders == 0 {
			e.addNumber(line[f.start:f.end])
			e.addDate(line[f.start:f.end])
		}
	}
}

// hasGivenNumbers reports whether column j has a given type that takes amounts.
func (s *Schema) hasGivenNumbers(j int) bool {
	if s.Kinds == nil || !s.Typed[j] {
		return false
	}
	t := s.Fields[j].Type
	return t == column.Int || t == column.Float || s.Kinds[j] == column.Amount || s.Kinds[j] == column.LongDigits
}

// needsOrder reports whether the dates of column j are converted chunk by chunk: for an existing
// table, or to apply a time zone. Otherwise the texts stay, and their order is decided at the end.
func (o *Options) needsOrder(s *Schema, j int) bool {
	casts := &o.SQL.Casts
	return s.Kinds[j].IsTime() && o.Dates == "" && (casts.Into.Exists() || casts.ShiftsNewTimes())
}

// spellings makes the decisions of a read.
type spellings struct {
	o         *Options
	schema    *Schema
	columns   []evidence
	stored    sqltype.Kinds // those of the table's amounts and times
	inferred  notes         // filePoint and fileComma of the columns without a given type
	mayRevise bool          // the read can restart
}

// decideSpellings sets the Spellings of an inferred schema. The evidence of an earlier pass counts.
func (rd *reader) decideSpellings(s *Schema) {
	if s.Kinds == nil || !slices.Contains(s.Typed, true) {
		return
	}
	all := &spellings{o: &rd.o, schema: s, columns: make([]evidence, len(s.Fields))}
	copy(all.columns, rd.sample.evidence)
	if rd.spellings != nil {
		copy(all.columns, rd.spellings.columns)
	}
	for j, f := range s.Fields {
		if s.Kinds[j] == column.Amount || s.Kinds[j].IsTime() {
			all.stored.Set(j, rd.o.SQL.Casts.Types[f.Name].Type().Kind)
		}
		if !s.Typed[j] {
			all.inferred |= rd.sample.separatorsOf(j)
		}
	}
	s.Spellings, rd.spellings = all.decide(), all
	// A pipe is copied only if a restart is likely.
	isRepeatable := rd.spool == nil || s.First || all.areOpen()
	all.mayRevise = isRepeatable && rd.o.Restart != nil && rd.revisions < maxRevisions
}

// decide returns the spelling of each column by the evidence so far. An option comes first, and
// then the column's values, the table, and the other columns of the file.
func (s *spellings) decide() []readoptions.Spelling {
	l, ofFile := &s.schema.Layout, s.pointOfFile()
	// SoR, JSON and workbooks define their plain numbers.
	isFreeText := l.Format == CSV && s.o.notes == nil
	all := make([]readoptions.Spelling, len(s.columns))
	for j, e := range s.columns {
		switch to := &all[j]; {
		case s.o.needsOrder(s.schema, j) && e.Orders.Known():
			to.Order = e.Orders
		case s.schema.hasGivenNumbers(j):
			own := cmp.Or(s.o.point(), e.Point)
			to.Point, to.IsFinal = cmp.Or(own, s.stored.At(j).Point, ofFile), own != 0
			to.PointsGroup = l.Comma || to.Point == ',' && isFreeText && (to.IsFinal || l.Delimiter != ',')
		}
	}
	return all
}

// pointOfFile returns the decimal separator on which all columns of numbers agree, or 0.
func (s *spellings) pointOfFile() byte {
	all := s.inferred
	for j, e := range s.columns {
		if s.schema.hasGivenNumbers(j) {
			all |= when(e.Point == '.', filePoint) | when(e.Point == ',', fileComma)
		}
	}
	return all.amount().Point
}

// point returns the decimal separator of the options, or 0.
func (o *Options) point() byte { return (o.CSV.Decimal + "\x00")[0] }

// areOpen reports whether later rows may well change a decision.
func (s *spellings) areOpen() bool {
	l := &s.schema.Layout
	for j, e := range s.columns {
		if s.o.needsOrder(s.schema, j) && e.HasUnclearDate && e.Orders == 0 {
			return true
		}
		mayHaveCommas := l.Format == CSV && (l.Delimiter == ';' || s.schema.Fields[j].Type != column.Int)
		first := s.schema.Spellings[j]
		if mayHaveCommas && s.schema.hasGivenNumbers(j) && (first.Point == 0 || !first.IsFinal && e.HasUnclearNumber) {
			return true
		}
	}
	return false
}

// add adds the evidence of the next part, and fails if the read must restart. s may be nil.
func (s *spellings) add(part []evidence) error {
	if s == nil || len(part) != len(s.columns) {
		return nil
	}
	for j, e := range part {
		s.columns[j] = s.columns[j].with(e)
	}
	if !s.mayRevise {
		return nil
	}
	for j, now := range s.decide() {
		was, stored := s.schema.Spellings[j], s.stored.At(j).Order
		isSameNumber := (was.Point == ',') == (now.Point == ',') && was.PointsGroup == now.PointsGroup
		isSameDate := cmp.Or(was.Order, stored)|times.ShortYears == cmp.Or(now.Order, stored)|times.ShortYears
		if !isSameNumber || !isSameDate {
			return readoptions.ErrSpelling
		}
	}
	return nil
}

// report gives r the separators of amounts, and keeps the warnings about those that nothing has
// shown. s may be nil.
func (s *spellings) report(r *Report) {
	if s == nil {
		return
	}
	isDecided := map[string]bool{}
	for j, last := range s.decide() {
		name := s.schema.Fields[j].Name
		isDecided[name] = last.Point != 0
		if s.schema.Typed[j] && s.schema.Kinds[j] == column.Amount {
			r.SetType(j, sqltype.Kind{Of: column.Amount, Point: last.Point}.Type())
			continue
		}
		isInDoubt := last.Point == 0 && s.columns[j].HasUnclearNumber && s.schema.Layout.Delimiter == ';'
		if isInDoubt && s.schema.hasGivenNumbers(j) {
			r.unclear = append(r.unclear, name)
		}
	}
	r.SQL.Changes = slices.DeleteFunc(r.SQL.Changes, func(c readoptions.Change) bool {
		return c.Effect == readoptions.PointAssumed && isDecided[c.Column]
	})
}
