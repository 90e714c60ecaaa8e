package xlsx

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// A format has up to three sections for numbers, with semicolons between them. Usually they are for
// positive numbers, negative ones and zero, and the first says what all are. With conditions, as in
// [=0]"-";yyyy-mm-dd, each number is shown by the first section whose condition it meets.

// section is a part of a format with conditions.
type section struct {
	numberFormat
	operator string // <, <=, =, >=, > or <>; "" for any number
	operand  float64
	literal  bool // the section shows text in place of the number
	forText  bool // the section formats text; it may come in place of the third
}

// parseFormat reads a format.
func parseFormat(s string) numberFormat {
	var sections []section
	for rest, more := s, true; more && len(sections) < 3; {
		var next section
		next, rest, more = parseSection(rest)
		if !next.forText || sections == nil {
			sections = append(sections, next)
		}
	}
	f := sections[0].numberFormat
	conditional := slices.ContainsFunc(sections, func(s section) bool { return s.operator != "" })
	at := slices.IndexFunc(sections, func(s section) bool { return s.isTime() })
	if !conditional || at < 0 {
		return f
	}
	for i, operator := range []string{">", "<"} { // the sections before the last keep their usual meaning
		if i < len(sections)-1 && sections[i].operator == "" {
			sections[i].operator = operator
		}
	}
	f = sections[at].numberFormat
	f.sections = sections
	return f
}

// setCondition reads the text between brackets, if it is a condition such as >=100.
func (s *section) setCondition(text string) {
	number := strings.TrimLeft(text, "<=>")
	operand, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if err == nil && number != text {
		s.operator, s.operand = text[:len(text)-len(number)], operand
	}
}

// takes reports whether a number meets the condition.
func (s *section) takes(x float64) bool {
	relation := "="
	if x < s.operand {
		relation = "<"
	} else if x > s.operand {
		relation = ">"
	}
	return s.operator == "" || strings.Contains(s.operator, relation)
}

// appendBySection is appendNumber for a format with conditions. A zero that is shown as a mark, or
// not at all, stands for no date. Other hidden numbers are times, as those that are shown.
func (f *numberFormat) appendBySection(b, stored []byte, date1904 bool) (workbook.Type, []byte) {
	shown := *f
	shown.sections = nil
	x, err := strconv.ParseFloat(string(stored), 64)
	at := slices.IndexFunc(f.sections, func(s section) bool { return s.takes(x) })
	switch {
	case err != nil || at < 0:
	case !f.sections[at].literal:
		shown = f.sections[at].numberFormat
	case x == 0 && f.date:
		return workbook.Text, b
	}
	return shown.appendNumber(b, stored, date1904)
}
