package sor

import (
	"bytes"

	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// evidence is what some values of a column show of their spelling.
type evidence struct {
	sqltype.Separators
	Orders times.Order // those of the dates that allow only one

	HasUnclearNumber bool // a plain number such as 1.250
	HasUnclearDate   bool
	HasUnclearAmount bool // such as 1,250; only workers note it
	HasWord          bool // a BOOL such as true; likewise
}

// with returns e with the evidence of later values.
func (e evidence) with(later evidence) evidence {
	e.Separators = e.Separators.With(later.Separators)
	e.Orders |= later.Orders
	e.HasUnclearAmount = e.HasUnclearAmount || later.HasUnclearAmount
	e.HasUnclearNumber = e.HasUnclearNumber || later.HasUnclearNumber
	e.HasUnclearDate = e.HasUnclearDate || later.HasUnclearDate
	e.HasWord = e.HasWord || later.HasWord
	return e
}

// addNumber adds a field that may be a number.
func (e *evidence) addNumber(text []byte) {
	if e.HasPoint || !hasSeparator(text) {
		return
	}
	text = trimBlanks(text)
	if isUnclearFloat(text) {
		e.HasUnclearNumber = true
	} else if a, ok := sqltype.ParseAmount(borrow(text), 0); ok {
		e.Add(&a)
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
	if uint(point-1) >= 3 || text[point] != '.' || text[0] == '0' {
		return false
	}
	for i, c := range text {
		if i != point && !isDigit(c) {
			return false
		}
	}
	return true
}

// addBool adds a field of a BOOL column.
func (e *evidence) addBool(text []byte) {
	if text = trimBlanks(text); !e.HasWord && len(text) > 0 {
		e.HasWord = text[0] >= 'A' && !isMissing(text)
	}
}

// addDate adds a field that may be a date.
func (e *evidence) addDate(text []byte) {
	text = trimBlanks(text)
	mayNeedOrder := len(text) >= len("1/2/24") && isDigit(text[0]) && shapeOf(text[:3]) != shapeInt
	if e.Orders != 0 || !mayNeedOrder {
		return
	}
	if orders := times.OrdersOf(borrow(text)); orders.Known() {
		e.Orders = orders
	} else if orders != 0 {
		e.HasUnclearDate = true
	}
}

// addRow adds the fields of a row to the evidence of their columns.
func addRow(columns []evidence, line []byte, fields []field) []evidence {
	for i, f := range fields {
		if i == len(columns) {
			columns = append(columns, evidence{})
		}
		if !f.missing() {
			columns[i].addNumber(line[f.start:f.end])
			columns[i].addDate(line[f.start:f.end])
		}
	}
	return columns
}

// isUnclearDate reports whether a field is a date such as 01/02/2024, in more than one order.
func isUnclearDate(text []byte) bool {
	text = trimBlanks(text)
	mark := 1 + oneIf(len(text) > 1 && isDigit(text[1]))
	hasMark := len(text) >= len("1/2/24") && (text[mark] == '/' || text[mark] == '-')
	return hasMark && isDigit(text[mark+1]) && times.OrdersOf(borrow(text)).Unclear()
}
