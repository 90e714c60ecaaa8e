package sql

// otherUnitNames has the further names that DuckDB and PostgreSQL read in EXTRACT and DATE_PART,
// with the unit that each stands for.
var otherUnitNames = map[string]string{
	"MIL": "MILLENNIUM", "MILS": "MILLENNIUM", "MILLENNIA": "MILLENNIUM", "CENT": "CENTURY", "CENTURIES": "CENTURY", "DEC": "DECADE", "DECS": "DECADE",
	"Y": "YEAR", "YR": "YEAR", "YRS": "YEAR", "QTR": "QUARTER", "MON": "MONTH", "MONS": "MONTH", "W": "ISOWEEK", "WEEKOFYEAR": "ISOWEEK",
	"D": "DAY", "DAYOFMONTH": "DAY", "DAYOFWEEK": "DOW", "WEEKDAY": "DOW", "DAYOFYEAR": "DOY", "JD": "JULIAN",
	"H": "HOUR", "HR": "HOUR", "HRS": "HOUR", "M": "MINUTE", "MIN": "MINUTE", "MINS": "MINUTE", "S": "SECOND", "SEC": "SECOND", "SECS": "SECOND",
	"MSEC": "MS", "MSECS": "MS", "MSECOND": "MS", "MSECONDS": "MS", "USEC": "US", "USECS": "US", "USECOND": "US", "USECONDS": "US",
}
