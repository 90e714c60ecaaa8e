// Package numformat writes and reads numbers in the formats of PostgreSQL's to_char and to_number,
// in the locale C. Its manual lists the patterns under "Data Type Formatting Functions".
//
// Numbers come and go as decimal digits, so that none is lost:
//
//	f, err := numformat.Parse("FM999,999.00")
//	text := f.Append(nil, "48210.5")              // 48,210.50
//	digits, err := f.Read(nil, "48,210.50")       // 48210.50
package numformat
