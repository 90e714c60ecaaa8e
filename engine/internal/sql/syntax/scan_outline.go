package syntax

// Extent is a part of a piece of SQL, in bytes.
type Extent struct{ From, To int }

// ColumnsCall is a COLUMNS(…).
type ColumnsCall struct {
	Extent
	Pattern  string // its argument, if that is a string
	Rename   Extent // its RENAME clause, if To is not 0
	Replaced []Replacement
	Star     int // the position of the * that makes a list of its columns, or 0
}

// Replacement is an expression of REPLACE, with the name of its column.
type Replacement struct {
	Extent
	Name string
}

// OutlineCall is a word before parentheses.
type OutlineCall struct {
	Name      string
	HasWindow bool
}

// Outline is what the tokens of a piece of SQL tell about it, apart from what is in its subqueries.
type Outline struct {
	Subqueries []Extent // a query is its own subquery
	Columns    []ColumnsCall
	Calls      []OutlineCall
	Names      []string // the other words that may be names
	NameStarts []int    // the position of each of Names
	HasWindow  bool
	HasLambda  bool // or a path in JSON, which looks the same
	Sorts      bool // there is an ORDER BY outside all parentheses
}

// Outline returns the outline of a text that Embed accepts with the same names.
func (d Dialect) Outline(text string, names []string) (o Outline) {
	s, end, err := d.scanPiece(text, argsCalled(names))
	if err != nil {
		return o
	}
	for i := range end {
		o.Sorts = o.Sorts || s.token(i).up < 0 && s.isOrderBy(i)
	}
	if s.looksLikeQuery(0) {
		o.Subqueries = []Extent{{0, len(text)}}
		return o
	}
	for i := 0; i < end; i++ {
		switch {
		case s.kind(i) == openToken && s.looksLikeQuery(i+1):
			o.Subqueries = append(o.Subqueries, Extent{s.Pos(i), s.Pos(s.mate(i)) + 1})
			i = s.mate(i)
		case s.is(i, "columns") && s.kind(i+1) == openToken:
			if n := len(o.Columns); n > 0 && s.Pos(i) < o.Columns[n-1].To { // the binder refuses it
				continue
			}
			call := s.columnsCallAt(i)
			o.Columns = append(o.Columns, call)
			if call.Replaced == nil {
				i = s.mate(i + 1)
			}
		case s.is(i, "over") && s.kind(i+1) == openToken:
			o.HasWindow = true
		case s.isOp(i, "->"), s.is(i, "lambda", "for") && s.isName(i+1):
			o.HasLambda = true
		case !s.isName(i) || s.isReserved(i):
		case s.kind(i+1) == openToken:
			o.Calls = append(o.Calls, OutlineCall{s.value(i), s.leadsToOver(i + 1)})
		case s.mayBeColumn(i):
			o.Names = append(o.Names, s.value(i))
			o.NameStarts = append(o.NameStarts, s.Pos(i))
		}
	}
	return o
}

// leadsToOver reports whether the call whose arguments begin at token i has a window.
func (s *Tokens) leadsToOver(i int) bool {
	const most = 10 // the words and parentheses of all clauses
	for range most {
		i = s.mate(i) + 1
		if s.kind(i) != openToken && !s.is(i, "filter", "within", "group", "ignore", "respect", "nulls") {
			break
		}
	}
	return s.is(i, "over")
}

func (s *Tokens) isOrderBy(i int) bool { return s.is(i, "order") && s.is(i+1, "by") }

// looksLikeQuery reports whether a query seems to begin at token i.
func (s *Tokens) looksLikeQuery(i int) bool {
	if s.kind(i) == openToken {
		return s.isSetOperator(s.mate(i) + 1)
	}
	return s.is(i, "select", "from", "with", "values", "pivot", "unpivot")
}

// mayBeColumn reports whether the name at token i is no type, member, unit or operator.
func (s *Tokens) mayBeColumn(i int) bool {
	switch s.kind(i - 1) {
	case dotToken, numberToken, stringToken, paramToken, closeToken:
		return false
	}
	if s.isName(i-1) && !s.precedesOperand(i-1) {
		return false
	}
	if s.is(i, "case", "when", "current_date", "current_time", "current_timestamp") {
		return false
	}
	isType := s.isOp(i-1, "::") || s.is(i-1, "as") || s.kind(i+1) == stringToken || s.is(i, "interval")
	return !isType && !s.isUnitArgument(i) && !s.isMemberLabel(i)
}

// precedesOperand reports whether token i is a keyword that an expression may follow.
func (s *Tokens) precedesOperand(i int) bool {
	if s.isReserved(i) {
		return !s.is(i, "null", "true", "false", "is")
	}
	return s.is(i, "case", "when", "then", "else", "interval", "zone", "div", "mod", "xor", "glob", "to", "by",
		"escape", "for", "if", "both", "leading", "trailing", "placing", "binary", "symmetric", "all")
}

// isUnitArgument reports whether token i is the unit of EXTRACT, or of TIMESTAMPDIFF and its like.
func (s *Tokens) isUnitArgument(i int) bool {
	if s.is(i-2, "extract") {
		return s.is(i+1, "from")
	}
	takesUnit := s.is(i-2, "timestampdiff", "timestampadd", "datediff", "date_diff", "dateadd")
	if !takesUnit || s.kind(i-1) != openToken || s.kind(i+1) != commaToken {
		return false
	}
	for j := i + 2; j < s.mate(i-1); j = s.mate(j) + 1 {
		if s.kind(j) == commaToken { // DATEDIFF of two arguments has no unit
			return true
		}
	}
	return false
}

// isMemberLabel reports whether token i is the a of a := 1, or of the struct {a: 1}.
func (s *Tokens) isMemberLabel(i int) bool {
	open := int(s.token(i).up)
	inStruct := s.kind(open) == braceToken && !s.is(open-1, "map")
	return s.kind(i+1) == assignToken || inStruct && s.kind(i+1) == colonToken
}

// columnsCallAt returns the COLUMNS that begins at token i.
func (s *Tokens) columnsCallAt(i int) ColumnsCall {
	last := s.mate(i + 1)
	call := ColumnsCall{Extent: Extent{s.Pos(i), s.Pos(last) + 1}}
	isItem := i > 1 && (s.kind(i-2).opens() || s.kind(i-2) == commaToken)
	if isItem && s.isOp(i-1, "*") && s.startsUnpack(i-1) {
		call.Star = s.Pos(i - 1)
	}
	if last == i+3 && s.kind(i+2) == stringToken {
		call.Pattern = s.value(i + 2)
	}
	for j := i + 2; s.isOp(i+2, "*") && j < last; j = s.mate(j) + 1 {
		switch isList := s.kind(j+1) == openToken; {
		case s.is(j, "replace") && isList:
			call.Replaced = append(call.Replaced, s.replacementsIn(j+1)...)
		case s.is(j, "rename") && isList:
			call.Rename = Extent{s.Pos(j), s.Pos(s.mate(j+1) + 1)}
		case s.is(j, "rename"): // a AS b
			call.Rename = Extent{s.Pos(j), s.Pos(min(j+4, last))}
		}
	}
	return call
}

// replacementsIn returns the items of the list that token open begins.
func (s *Tokens) replacementsIn(open int) (all []Replacement) {
	for first := open + 1; first < s.mate(open); {
		end := first
		for end < s.mate(open) && s.kind(end) != commaToken {
			end = s.mate(end) + 1
		}
		last := end - 2
		if s.is(last, "as") {
			last--
		}
		if last >= first && s.isName(end-1) {
			all = append(all, Replacement{Extent{s.Pos(first), int(s.token(last).end)}, s.value(end - 1)})
		}
		first = end + 1
	}
	return all
}
