package format

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Partitions are the columns of Hive-style partitioning, which the names of directories give to the
// files in them: the files in sales/year=2024/month=02 have the columns year and month. Spark,
// DuckDB and pyarrow write such directories.
type Partitions struct {
	Fields []column.Field

	kinds map[string]column.TextKind // keyed by the names of Fields
	texts map[string]bool            // the columns with a value that is not an integer
	times map[string]column.TextKind // the kind of time that all values of a column have, if any
}

// PartitionsOf returns the columns of some files, or nil if there are none. A column is INT if all
// of its values are integers, and otherwise STRING. If an INT would lose a leading zero, it is a
// STRING of the kind DIGITS. Dates and timestamps in ISO form have their kinds.
func PartitionsOf(files []string) *Partitions {
	p := &Partitions{kinds: map[string]column.TextKind{}, texts: map[string]bool{}}
	p.times = map[string]column.TextKind{}
	for _, file := range files {
		for name, value := range pathValues(file) {
			i := p.index(name)
			if i < 0 {
				i = len(p.Fields)
				p.Fields = append(p.Fields, column.Field{Name: name, Type: column.Int})
			}
			name = p.Fields[i].Name
			if value == nullPartition || value == "NULL" {
				continue
			}
			p.noteTime(name, value)
			n, err := strconv.ParseInt(value, 10, 64)
			if err == nil && value[0] != '+' && len(value) <= 2 && isCalendarUnit(name) {
				continue
			}
			if err != nil || value[0] == '+' {
				p.Fields[i].Type, p.texts[name] = column.String, true
			} else if value != strconv.FormatInt(n, 10) {
				p.Fields[i].Type, p.kinds[name] = column.String, column.Digits
			}
		}
	}
	if p.Fields == nil {
		return nil
	}
	return p
}

// noteTime updates times for a value of a column.
func (p *Partitions) noteTime(name, value string) {
	kind, layout := column.Date, time.DateOnly
	if len(value) > len(layout) {
		kind, layout = column.Timestamp, time.DateTime
	}
	former, seen := p.times[name]
	if _, err := time.Parse(layout, value); err != nil || seen && former != kind {
		kind = column.NoKind
	}
	p.times[name] = kind
}

// isText reports whether the values of a column are neither numbers nor times.
func (p *Partitions) isText(name string) bool { return p.texts[name] && !p.times[name].IsTime() }

// isCalendarUnit reports whether a column has a name such as month or order_day. Programs write
// month=02 only so that the directories are in order.
func isCalendarUnit(name string) bool {
	last := strings.ToLower(name[strings.LastIndexByte(name, '_')+1:])
	return slices.Contains([]string{"year", "quarter", "month", "week", "day", "hour", "minute", "second", "yy", "mm", "dd", "hh", "m", "d", "h"}, last)
}

// Kind returns the kind of the column with the name of one of the Fields.
func (p *Partitions) Kind(name string) column.TextKind {
	if p.texts[name] {
		return p.times[name]
	}
	return p.kinds[name]
}

// As returns p with the types that a LOAD, or the table that it adds to, gives to its columns, as
// far as their values allow. p may be nil.
func (p *Partitions) As(named []sor.Column) *Partitions {
	if p == nil {
		return nil
	}
	own := *p
	own.Fields = slices.Clone(p.Fields)
	for _, c := range named {
		if i := p.index(c.Name); i >= 0 && c.Typed && (c.Type == column.String || c.Type == column.Int && !p.texts[p.Fields[i].Name]) {
			own.Fields[i].Type = c.Type
		}
	}
	return &own
}

// nullPartition is the value in the names of directories for NULL. DuckDB wrote NULL before version
// 1.5, which can only be told from text among numbers.
const nullPartition = "__HIVE_DEFAULT_PARTITION__"

// Has reports whether p, which may be nil, has a column with a name in any case.
func (p *Partitions) Has(name string) bool { return p != nil && p.index(name) >= 0 }

// DeclaredName returns the sqltype.Declaration.Name of a column with the kind k, or "" unless it
// is one of the Fields. p may be nil.
func (p *Partitions) DeclaredName(name string, k sqltype.Kind) string {
	if !p.Has(name) {
		return ""
	}
	return k.AsPartition().DeclaredName()
}

func (p *Partitions) index(name string) int {
	return slices.IndexFunc(p.Fields, func(f column.Field) bool { return strings.EqualFold(f.Name, name) })
}

// Values returns the values of the columns in a file. They are NULL if it is in no such directory.
func (p *Partitions) Values(file string) []column.Value {
	values := make([]column.Value, len(p.Fields))
	for i, f := range p.Fields {
		values[i] = column.Null(f.Type)
	}
	for name, value := range pathValues(file) {
		i := p.index(name)
		if i < 0 || value == nullPartition || value == "NULL" && !p.isText(p.Fields[i].Name) {
			continue
		}
		if p.Fields[i].Type == column.String {
			values[i] = column.StringValue(value)
		} else if n, err := strconv.ParseInt(value, 10, 64); err == nil {
			values[i] = column.IntValue(n)
		}
	}
	return values
}

// Among returns the columns that a LOAD names without those of p, and these, or all of p if it
// names none.
func (p *Partitions) Among(named []sor.Column) (rest []sor.Column, own *Partitions) {
	if len(named) == 0 {
		return named, p
	}
	for _, c := range named {
		i := p.index(c.Name)
		if i < 0 {
			rest = append(rest, c)
			continue
		}
		if own == nil {
			own = &Partitions{kinds: p.kinds, texts: p.texts, times: p.times}
		}
		own.Fields = append(own.Fields, p.Fields[i])
	}
	return rest, own
}

// pathValues calls yield for each directory in the path of a file that has the form name=value.
func pathValues(file string) func(yield func(name, value string) bool) {
	return func(yield func(name, value string) bool) {
		for dir := range strings.SplitSeq(filepath.ToSlash(filepath.Dir(file)), "/") {
			if name, value, ok := strings.Cut(dir, "="); ok && name != "" && !yield(unescaped(name), unescaped(value)) {
				return
			}
		}
	}
}

// unescaped decodes the percent escapes in s, such as %2F.
func unescaped(s string) string {
	var b strings.Builder
	for {
		before, after, ok := strings.Cut(s, "%")
		b.WriteString(before)
		if !ok {
			return b.String()
		}
		if c, err := strconv.ParseUint(after[:min(2, len(after))], 16, 8); err == nil && len(after) >= 2 {
			b.WriteByte(byte(c))
			s = after[2:]
		} else {
			b.WriteByte('%')
			s = after
		}
	}
}
