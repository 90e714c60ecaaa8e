package sor

import "github.com/eau2db/eau2/internal/files/readoptions"

// maxProblems is the number of problems that a Report describes. It only counts the others.
const maxProblems = 20

// maxColumnProblems is the number of problems of all columns that the Report for a query describes.
const maxColumnProblems = 20 * maxProblems

// problemLimit says which problems a list takes. The queries of the engine share a Report, and each
// shows only the columns that it reads. So for them each column has its own maxProblems, as have
// the rows as a whole.
type problemLimit struct {
	byColumn map[string]int // nil if the first problems are enough; "" stands for the rows
}

func (o *Options) newProblemLimit() (l problemLimit) {
	if o.SQL.Hooks.NewFit != nil && o.SQL.Casts.Into == readoptions.Query {
		l.byColumn = map[string]int{}
	}
	return l
}

// hasRoom reports whether a list takes another problem of a column.
func (l problemLimit) hasRoom(list []Problem, column string) bool {
	if len(list) < maxProblems || l.byColumn == nil {
		return len(list) < maxProblems
	}
	return l.byColumn[column] < maxProblems && (column == "" || len(list) < maxColumnProblems)
}

// add appends a problem for which the list has room.
func (l problemLimit) add(list []Problem, p Problem) []Problem {
	if l.byColumn != nil {
		l.byColumn[p.Column]++
	}
	return append(list, p)
}

// describes reports whether the next problem of a column, or of a row for -1, needs a description.
func (w *worker) describes(column int) bool {
	name := ""
	if column >= 0 {
		name = w.rd.report.Fields[column].Name
	}
	return w.limit.hasRoom(w.tally.problems, name)
}
