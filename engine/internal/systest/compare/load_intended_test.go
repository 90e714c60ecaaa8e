package compare

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// intention is a difference from the last release that is meant.
type intention struct {
	words  string // from its line in docs/compatibility.md
	covers func(*load, change) bool
}

// intentions must be narrow, because each hides the faults that it covers.
var intentions = []intention{
	{"Messages and rejects of a JSON array name the line and byte of the file", func(l *load, c change) bool {
		return l.layout == "an array with a bad value" && c.movesWarning()
	}},
	{"The key `\"\"` of JSON fills the column that a query calls", func(l *load, c change) bool {
		isFilled := c.of == ofValues && strings.Contains(c.before, "NULL") && !strings.Contains(c.now, "NULL")
		return l.layout == "an empty name" && l.format == "json" && (isFilled || c.dropsWarning("has this key"))
	}},
	{"A JSON array without its closing bracket gets a warning, and fails with", func(l *load, c change) bool {
		fails := l.option == "on_error = 'fail'" || l.option == "strict_mode = true"
		return l.layout == "an array without its end" &&
			(c.addsWarning("closing bracket") || fails && c.addsError("closing bracket"))
	}},
	{"refuses a row of SoR whose further fields would be dropped", func(l *load, c change) bool {
		isOdd := l.layout != "" && l.layout != "usual files"
		return isOdd && l.format == "sor" && l.option == "strict_mode = true" && c.addsError(" instead of ")
	}},
	{"that is too small for its type, and so becomes 0, gets a warning", func(l *load, c change) bool {
		isTiny := l.text == "3e-412" || l.text == "1e-60" && l.typ == "FLOAT"
		return isTiny && (c.addsWarning("read as 0") || c.addsWarning("stores 0") || c.addsWarning("rounded"))
	}},
	{"A quoted number of SoR that is out of range", func(l *load, c change) bool {
		if l.format != "sor" || !l.files[0].quotesAll || l.isStrict {
			return false
		}
		wasNull := c.of == ofValues && c.before == "102, NULL"
		if number, err := strconv.ParseFloat(l.text, 64); err == nil && strings.HasPrefix(l.typ, "DECIMAL") {
			stored, _, _ := strings.Cut(strings.TrimPrefix(c.now, "102, "), ",")
			kept, err := strconv.ParseFloat(stored, 64)
			return wasNull && err == nil && kept == number || c.dropsWarning("not "+l.typ) ||
				c.addsWarning("kept with the digits of a DOUBLE")
		}
		isKept := wasNull && strings.HasPrefix(c.now, "102, "+l.text+",")
		return strings.Contains(l.typ, "INT") && (isKept || c.dropsWarning("not "+l.typ))
	}},
	{"A rounded one gets a warning", func(l *load, c change) bool {
		isQuoted := l.format == "sor" && l.files[0].quotesAll
		return isQuoted && l.typ == "FLOAT" && c.addsWarning(strconv.Quote(l.text)+" rounded")
	}},
	{"stores what COPY stores, and has its warnings", func(_ *load, c change) bool { return c.isLikeCopy }},
	{"an invalid value that stayed text may become NULL, and violate NOT NULL", func(l *load, c change) bool {
		wasKept := !l.isStrict && (l.isTime() || slices.Contains([]string{"UUID", "JSON"}, l.typ))
		const violation = "column v of t is NOT NULL"
		failsLikeCopy := c.addsError(violation) && strings.Contains(c.errorOfCopy, violation)
		return wasKept && l.hasMismatchOption() && failsLikeCopy
	}},
	{"names a bad value once", func(l *load, c change) bool {
		return l.way == byInsert && l.option != "" && c.dropsWarning("the first bad value is in")
	}},
	{"have their ISO form as text", func(l *load, c change) bool {
		isShown := l.dialect == "postgres" || l.dialect == "duckdb" && l.isStrict
		stored := regexp.MustCompile("^\\d+, `[^`]*`").FindString // without its text
		return l.isTime() && isShown && c.of == ofValues && stored(c.now) != "" && stored(c.before) == stored(c.now)
	}},
	{"A TIME is cut to microseconds", func(l *load, c change) bool {
		isCut := c.of == ofValues && c.now == strings.ReplaceAll(c.before, "123456789", "123456")
		return l.typ == "TIME" && (isCut || c.addsWarning("microseconds"))
	}},
	{"Names in JSON, Parquet and Arrow match by their letters and digits", func(l *load, c change) bool {
		isRespelled := strings.Contains(l.layout, "spelling") || strings.Contains(l.layout, "upper case")
		isFilled := c.of == ofValues && strings.Contains(c.before, "NULL") && !strings.Contains(c.now, "NULL")
		return isRespelled && l.format != "csv" && (isFilled || c.dropsWarning("has this key"))
	}},
	{"whose names contradict the order", func(l *load, c change) bool {
		isRefused := l.layout == "another order in upper case" && c.addsError("in the table or list")
		return isRefused || strings.Contains(l.layout, "another order") && c.addsWarning("filled by position")
	}},
	{"a file of a pattern that lacks a column", func(l *load, c change) bool {
		return l.layout != "" && len(l.files) > 1 && c.addsWarning("it has no column")
	}},
	{"overrules the header or delimiter", func(l *load, c change) bool {
		return l.layout != "" && l.format == "csv" && c.addsWarning("the file alone suggests")
	}},
	{"a part of a nested value that is rounded", func(l *load, c change) bool {
		return l.isNested() && (c.addsWarning("part that is rounded or cut") || c.addsWarning("has rounded or cut a part"))
	}},
	{"a DOUBLE too long for its DECIMAL", func(l *load, c change) bool {
		isDecimal := strings.HasPrefix(l.typ, "DECIMAL")
		return l.stored == "DOUBLE" && isDecimal && c.addsWarning("kept with the digits of a DOUBLE")
	}},
	{"an invalid TIME such as `25:10:00`", func(l *load, c change) bool {
		isNew := l.text == "25:10:00" || l.way == byCreate
		return l.typ == "TIME" && isNew && (c.addsWarning("stays as it is") || c.addsWarning("stay as they are"))
	}},
	{"A timestamp for a TIME of a new table", func(l *load, c change) bool {
		isCut := c.of == ofValues && c.now == "102, `12:00:00`" || c.addsWarning("shortened to fit")
		return l.typ == "TIME" && l.way == byCreate && l.text == "2024-01-05 12:00:00" && isCut
	}},
	{"An ambiguous date ends the INSERT into a strict TIMESTAMPTZ in every time zone", func(l *load, c change) bool {
		isInZone := l.typ == "TIMESTAMPTZ" && l.zone != "UTC"
		return isInZone && l.way == byInsert && c.addsError("nothing shows the order of day and month")
	}},
	{"whose order of day and month is unclear", func(l *load, c change) bool {
		return strings.Contains(l.text, "01/02/2024") && c.addsWarning("order of day and month")
	}},
	{"Strings of Parquet and Arrow are converted like fields of CSV", func(_ *load, c change) bool { return c.isLikeCSV }},
	{"applies the time zone within nested values", func(l *load, c change) bool {
		crossesZone := l.stored == "TIMESTAMPTZ[]" || l.stored == "TIMESTAMPTZ" && l.typ == "TIME"
		return crossesZone && l.zone != "UTC" && c.of == ofValues
	}},
	{"With `once`, the later CSV files of a pattern are matched by their names", func(l *load, c change) bool {
		isRearranged := strings.Contains(l.layout, "another order") && (c.of == ofValues || c.dropsWarning("f2.csv"))
		isNamed := isRearranged || c.addsWarning("other names of columns than")
		return l.option == "once = true" && l.format == "csv" && len(l.files) > 1 && isNamed
	}},
	{"An INSERT in postgres warns of a file with too few columns", func(l *load, c change) bool {
		return l.way == byInsert && l.dialect == "postgres" && c.addsWarning("too few columns")
	}},
	{"show numbers as written", func(l *load, c change) bool {
		shown := example.FindStringSubmatch(c.now)
		isWritten := shown != nil && strings.Contains(l.text, shown[1])
		return c.of == ofWarning && isWritten && hasOtherExample(c.before, c.now)
	}},
	{"Warnings of a load about values name the line", func(l *load, c change) bool {
		isSummary := l.text == "1e400" && c.dropsWarning("became NULL in 1 row")
		return isSummary || c.of == ofWarning && isReworded(c.before, c.now)
	}},
}

// rewordings has parts of warnings of the release, and of those that say the same now.
var rewordings = [][2]string{
	{"CAST gave NULL for all or a part", "read with NULL for what does not fit"},
	{"has rounded", `" rounded`},
	{"has no place for", "left out, since the type has no such member"},
	{"only microseconds were kept", "shortened to microseconds"},
	{"the offset was ignored", "read without the offset"},
	{"cannot read", "so the text stays as it is"},
	{"and stays as it is", "so the text stays as it is"},
	{"the first bad value is in", "so the text stays as it is"},
	{"has dropped the time of day", "read without the time of day"},
	{"a FLOAT has too few digits", "kept with the digits of a DOUBLE"},
	{"its type is not meant for", "although a CAST"},
	{`"1e400" is not DECIMAL`, `"1e400" read as NULL`},
	{"'1e400'; they become NULL", `"1e400" read as NULL`},
	{"types='c1 ", "ALTER TABLE t ALTER COLUMN v TYPE"},
	{"has dropped the day", "shortened to fit its type"},
	{"a decimal point, and commas between thousands", "read with the point as the decimal separator"},
}

func isReworded(before, now string) bool {
	return slices.ContainsFunc(rewordings, func(r [2]string) bool {
		return strings.Contains(before, r[0]) && strings.Contains(now, r[1])
	})
}

func (l *load) isTime() bool {
	return slices.Contains([]string{"DATE", "TIME", "TIMESTAMP", "TIMESTAMPTZ", "INTERVAL"}, l.typ)
}

func (l *load) hasMismatchOption() bool {
	return strings.HasPrefix(l.option, "on_mismatch") || strings.HasPrefix(l.option, "ignore_errors")
}

func (l *load) isNested() bool {
	return strings.HasSuffix(l.typ, "]") || strings.HasPrefix(l.typ, "MAP(") || strings.HasPrefix(l.typ, "STRUCT(")
}

func (c change) addsWarning(part string) bool {
	return c.of == ofWarning && c.before == "" && strings.Contains(c.now, part)
}

func (c change) dropsWarning(part string) bool {
	return c.of == ofWarning && c.now == "" && strings.Contains(c.before, part)
}

// movesWarning reports whether only the numbers in a warning differ.
func (c change) movesWarning() bool {
	return c.of == ofWarning && c.before != "" && hasSameWords(c.before, c.now)
}

func (c change) addsError(part string) bool { return c.of == ofError && strings.Contains(c.now, part) }

func TestIntendedChangesAreInTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(string(page)), " ")
	for _, in := range intentions {
		if in.words == "" || !strings.Contains(text, in.words) {
			t.Errorf("docs/compatibility.md does not say %q", in.words)
		}
	}
}
