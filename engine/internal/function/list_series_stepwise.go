package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

var (
	// StepwiseDates is Dates as PostgreSQL and DuckDB compute it: each value is the one before it plus
	// an interval, so January 31 leads to February 29 and March 29. The third column has that
	// interval, and the fifth the zone in which months and days are added.
	StepwiseDates = &Flat{Name: "stepwise dates", Result: column.String,
		New: func(sqltype.Schema) FlatRun { return stepwiseSeries }}
	// StepwiseList returns these values as a list.
	StepwiseList = withKind("STEPWISE SERIES",
		seriesList(StepwiseDates, column.String, column.String, column.String, column.Bool, column.String))
)

func stepwiseSeries(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error {
	var zone times.Zone
	return pushDates(b, push, func(b *vector.Batch, row int) (func(int64) (string, bool), error) {
		step, _ := times.ParseInterval(b.Col(2).Text(row))
		from, to, ok, err := boundsOfDates(b, row, lengthOf(step))
		if !ok {
			return nil, err
		}
		if err := zone.Choose(b.Col(4).Text(row)); err != nil {
			return nil, err
		}
		next, sign, isOpen := from.sinceEpoch(), min(max(lengthOf(step), -1), 1), b.Col(3).Bool[row]
		return func(int64) (string, bool) {
			at, left := ofEpoch(next), sign*(to.sinceEpoch()-next)
			if isPast := left < 0 || left == 0 && isOpen; isPast || !ok {
				return "", false
			}
			next, ok = movedInZone(&zone, next, int64(step.Months), int64(step.Days))
			next += step.Micros
			ok = ok && partsFit(step) && sign*(next-at.sinceEpoch()) > 0 // a zone may have skipped a day
			at.hasTime = from.hasTime
			return string(at.append(nil)), true
		}, nil
	})
}
