package sor

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// 2.500 and 01/02/2024 mean what the other values of their column show, also if the column has a
// given type. A read decides that from its sample, and the workers go on collecting evidence. If
// that changes a decision, the read restarts. So all rows of a file are read in one way.

// maxRevisions is the number of such restarts after which a read looks at all rows first.
const maxRevisions = 3

// hasGivenNumbers reports whether column j has a given type that takes amounts.
func (s *Schema) hasGivenNumbers(j int) bool {
	if s.Kinds == nil || !s.Typed[j] {
		return false
	}
	t := s.Fields[j].Type
	keepsText := s.Kinds[j] == column.Amount || s.Kinds[j] == column.LongDigits
	return t == column.Int || t == column.Float || keepsText
}

// needsOrder reports whether the dates of column j are converted chunk by chunk: for an existing
// table, or to apply a time zone. Otherwise the texts stay, and their order is decided at the end.
func (o *Options) needsOrder(s *Schema, j int) bool {
	casts := &o.SQL.Casts
	converts := casts.Into.Exists() || casts.ShiftsNewTimes()
	return s.Kinds[j].IsTime() && o.Dates == "" && converts && casts.FormatOf(s.Kinds[j]) == ""
}

// spellings makes the decisions of a read.
type spellings struct {
	o         *Options
	schema    *Schema
	columns   []evidence
	stored    sqltype.Kinds // those of the table's amounts and times
	inferred  notes         // filePoint and fileComma of the columns without a given type
	mayRevise func() bool   // reports whether the read can restart; nil once all rows have decided
	revisions int
	files     *joined // nil for a single file

	needsAllRows bool // the next pass begins with decideByAllRows
	// byFile has the decisions of each file, by its offset, if these differ.
	byFile map[int64][]readoptions.Spelling
}

// decideSpellings sets the Spellings of an inferred schema. The evidence of an earlier pass counts.
func (rd *reader) decideSpellings(ctx context.Context, s *Schema) error {
	if s.Kinds == nil || !slices.Contains(s.Typed, true) {
		return nil
	}
	all := &spellings{o: &rd.o, schema: s, files: rd.in.joined, columns: make([]evidence, len(s.Fields))}
	copy(all.columns, rd.sample.evidence)
	if rd.spellings != nil {
		copy(all.columns, rd.spellings.columns)
		all.revisions, all.needsAllRows = rd.spellings.revisions+1, rd.spellings.needsAllRows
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
	if all.needsAllRows {
		return rd.decideByAllRows(ctx)
	}
	all.mayRevise = rd.canRestart
	return nil
}

// decideByAllRows makes the last decisions, in a slow pass of its own.
func (rd *reader) decideByAllRows(ctx context.Context) error {
	s, first, byFile := rd.spellings, rd.sample, map[int64][]evidence{}
	defer func() { rd.sample = first }()
	rd.sample = &sample{format: rd.format, header: rd.layout.Header, fieldCount: rd.fieldCount}
	rd.sample.visit = func(offset int64, line []byte, fields []field) {
		_, start := rd.in.fileAt(offset)
		if byFile[start] == nil {
			byFile[start] = make([]evidence, len(s.columns))
		}
		addRow(byFile[start], line, fields[:min(len(fields), len(s.columns))])
	}
	if err := rd.inferOnce(ctx, math.MaxInt64); err != nil {
		return err
	}
	for _, columns := range byFile {
		s.merge(columns)
	}
	s.schema.Spellings = s.decide()
	if !s.filesMayDiffer() {
		return nil
	}
	s.byFile = map[int64][]readoptions.Spelling{}
	for start, columns := range byFile {
		one := spellings{o: s.o, schema: s.schema, columns: columns, stored: s.stored}
		s.byFile[start] = one.decide()
		for j, e := range s.columns {
			own := &s.byFile[start][j]
			own.Order, own.IsOfOneFile = cmp.Or(own.Order, s.schema.Spellings[j].Order), e.Orders.Unclear()
		}
	}
	return nil
}

// filesMayDiffer reports whether one of several files is no evidence for the others.
func (s *spellings) filesMayDiffer() bool {
	if s.files == nil {
		return false
	}
	hasOtherDelimiter := func(rd *reader) bool { return rd.layout.Delimiter != s.schema.Layout.Delimiter }
	for j, e := range s.columns {
		switch {
		case s.o.needsOrder(s.schema, j) && e.Orders.Unclear():
			return true
		case !s.schema.hasGivenNumbers(j) || s.o.point() != 0 || !e.HasComma:
		case e.HasPoint, slices.ContainsFunc(s.files.readers, hasOtherDelimiter):
			return true
		}
	}
	return false
}

// differByFile reports whether each file has its own decisions. s may be nil.
func (s *spellings) differByFile() bool { return s != nil && s.byFile != nil }

func (s *spellings) merge(more []evidence) {
	for j, e := range more {
		s.columns[j] = s.columns[j].with(e)
	}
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
			own := cmp.Or(s.o.point(), e.Point(s.stored.At(j).Point))
			to.Point, to.IsFinal = cmp.Or(own, s.stored.At(j).Point, ofFile), own != 0
			mayGroup := isFreeText && (to.IsFinal || l.Delimiter != ',')
			to.PointsGroup = l.Comma || to.Point == ',' && mayGroup
		}
	}
	return all
}

// pointOfFile returns the decimal separator on which all columns of numbers agree, or 0.
func (s *spellings) pointOfFile() byte {
	all := s.inferred
	for j, e := range s.columns {
		if s.schema.hasGivenNumbers(j) {
			all |= when(e.HasPoint, filePoint) | when(e.HasComma, fileComma)
		}
	}
	return all.amount().Point
}

// point returns the decimal separator of the options, or 0.
func (o *Options) point() byte { return (o.CSV.Decimal + "\x00")[0] }

// add adds the evidence of the next part, and fails if the read must restart. s may be nil.
func (s *spellings) add(part *tally) error {
	if s == nil || len(part.evidence) != len(s.columns) {
		return nil
	}
	s.merge(part.evidence)
	if s.mayRevise == nil || !s.mayRevise() {
		return nil
	}
	// A value may have failed only because it was misread.
	if s.filesMayDiffer() || part.failure != nil && s.isAssumed(part.failure.Column) {
		s.needsAllRows = true
		return readoptions.ErrSpelling
	}
	for j, now := range s.decide() {
		was, stored := s.schema.Spellings[j], s.stored.At(j).Order
		isSameNumber := (was.Point == ',') == (now.Point == ',') && was.PointsGroup == now.PointsGroup
		isSameDate := cmp.Or(was.Order, stored)|times.ShortYears == cmp.Or(now.Order, stored)|times.ShortYears
		if !isSameNumber || !isSameDate {
			s.needsAllRows = s.revisions >= maxRevisions
			return readoptions.ErrSpelling
		}
	}
	return nil
}

// isAssumed reports whether numbers of a column have been read that later ones may explain.
func (s *spellings) isAssumed(name string) bool {
	j := slices.IndexFunc(s.schema.Fields, func(f column.Field) bool { return f.Name == name })
	if j < 0 || !s.schema.hasGivenNumbers(j) || s.decide()[j].IsFinal {
		return false
	}
	return s.columns[j].HasUnclearAmount || s.columns[j].HasUnclearNumber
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
		if m, ok := r.SQL.Mismatches[j]; ok && s.columns[j].HasWord { // no type of numbers has these
			r.SQL.AddMismatch(j, readoptions.Mismatch{First: m.First, Class: readoptions.TextClass})
		}
		isDecided[name] = last.Point != 0
		for _, ofFile := range s.byFile {
			isDecided[name] = isDecided[name] && ofFile[j].Point != 0
		}
		if s.schema.Typed[j] && s.schema.Kinds[j] == column.Amount {
			r.SetType(j, sqltype.Kind{Of: column.Amount, Point: last.Point}.Type())
			continue
		}
		mayGroup := s.schema.Layout.Delimiter == ';' || s.differByFile()
		isInDoubt := !isDecided[name] && s.columns[j].HasUnclearNumber && mayGroup
		if isInDoubt && s.schema.hasGivenNumbers(j) {
			r.unclear = append(r.unclear, name)
		}
	}
	r.SQL.Changes = slices.DeleteFunc(r.SQL.Changes, func(c readoptions.Change) bool {
		return c.Effect == readoptions.PointAssumed && isDecided[c.Column]
	})
}
