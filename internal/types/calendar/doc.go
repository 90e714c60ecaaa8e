// Package calendar turns dates into days since 1970-01-01 and back. It uses the Gregorian calendar
// for all years from 0 to 9999, including those before its introduction.
package calendar
