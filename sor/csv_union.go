package sor

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
)

// csvUnion has the columns of several CSV files with different headers, matched by their names.
type csvUnion struct {
	files []*reader // each has detected its layout
	names []string
	at    map[string]int // the position among names, by key
	key   func(name string) string
}

// concatenateUnion is concatenate for the files of in, each of which gets the columns of all. It
// returns nil if they have the same columns anyway, unless the options give them an Order.
func (in *Input) concatenateUnion(ctx context.Context, files []*Input, o *Options) (*Input, error) {
	u, err := newCSVUnion(ctx, files, *o)
	if err != nil || !u.differs() && o.SQL.Order == nil {
		return nil, err
	}
	to := &Layout{Delimiter: ','}
	if i := slices.IndexFunc(u.files, func(f *reader) bool { return f.layout.Width > 1 }); i >= 0 {
		to.Delimiter = u.files[i].layout.Delimiter
	}
	to.Header = headerLine(u.names, to.Delimiter)
	united := &Input{name: in.name, again: in.again || in.source != nil, close: in.close}
	for _, f := range u.files {
		united.files = append(united.files, u.text(ctx, f, to))
	}
	given := o.CSV
	o.Format, o.Delimiter, o.Header = CSV, to.Delimiter, WithHeader
	o.CSV = CSVOptions{Decimal: given.Decimal, Totals: given.Totals, Escape: `"`}
	o.SQL.Fields = readoptions.Fields{}
	if given.Encoding != "" {
		o.CSV.Encoding = "utf-8"
	}
	o.SQL.UnionByName, o.SQL.Order = readoptions.Default, nil
	o.Sample = cmp.Or(o.Sample, -1) // the first rows have no values in some columns
	all, err := united.concatenate(ctx, o)
	if err != nil {
		return nil, err
	}
	all.joined.readers = u.files
	all.joined.latin = slices.ContainsFunc(u.files, func(f *reader) bool { return f.layout.Latin })
	for _, f := range u.files {
		all.joined.shifts = append(all.joined.shifts, f.layout.Lines-1)
		all.joined.addDoubts(f.in.name, f.delimiterDoubts)
	}
	return all, nil
}

// locateInUnion is locate for problems in the files of a csvUnion, which are in the order of the
// text. It reads a file once for all. The offsets stay those in the united text.
func (j *joined) locateInUnion(ctx context.Context, problems []Problem) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	for len(problems) > 0 && len(j.starts) > 0 {
		file, n := j.at(problems[0].Offset), 1
		for n < len(problems) && j.at(problems[n].Offset) == file {
			n++
		}
		if err := j.locateInFile(ctx, file, problems[:n]); err != nil {
			return err
		}
		problems = problems[n:]
	}
	return nil
}

func (j *joined) locateInFile(ctx context.Context, file int, problems []Problem) error {
	text, err := j.files[file].stream(ctx, new(atomic.Int64))
	if err != nil {
		return err
	}
	defer text.Close()
	lines, at := &lineCounter{r: text}, j.starts[file]-j.skips[file]
	for i := range problems {
		p := &problems[i]
		if _, err := io.CopyN(io.Discard, lines, p.Offset-at); err != nil {
			return err
		}
		p.File, p.Line, at = j.files[file].name, lines.lines+j.shifts[file]+1, p.Offset
	}
	return nil
}

func newCSVUnion(ctx context.Context, files []*Input, o Options) (*csvUnion, error) {
	u := &csvUnion{at: map[string]int{}, key: strings.ToLower}
	o.Format = CSV
	for _, f := range files {
		if f.isBlank(ctx) {
			continue
		}
		own, err := detected(ctx, f, o)
		if err != nil {
			return nil, err
		}
		if hasCaseVariants(own.layout.Names) {
			u.key = strings.Clone
		}
		u.files = append(u.files, own)
	}
	if err := u.findHeaders(ctx, o); err != nil {
		return nil, err
	}
	u.add(o.SQL.Order)
	for _, f := range u.files {
		u.add(f.layout.columnNames())
	}
	if len(u.names) > maxFields {
		return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"the files have %d columns together, and a row has at most %d fields", len(u.names), maxFields)
	}
	return u, nil
}

// add adds those of some names that are new.
func (u *csvUnion) add(names []string) {
	for _, name := range names {
		if _, ok := u.at[u.key(name)]; !ok {
			u.at[u.key(name)] = len(u.names)
			u.names = append(u.names, name)
		}
	}
}

// detected returns a reader with the layout of f. Its input is f.
func detected(ctx context.Context, f *Input, o Options) (*reader, error) {
	own := newReader(f, o)
	defer own.release()
	if err := own.detect(ctx); err != nil {
		return nil, fmt.Errorf("%s: %w", f.name, err)
	}
	own.in = f
	return own, nil
}

// findHeaders gives a header to each file in which none was detected, if its first row has a name
// from the header of another file.
func (u *csvUnion) findHeaders(ctx context.Context, o Options) error {
	known := map[string]bool{}
	for _, f := range u.files {
		for _, name := range f.layout.Names {
			known[strings.ToLower(name)] = true
		}
	}
	if o.Header != AnyHeader || len(known) == 0 {
		return nil
	}
	o.Header = WithHeader
	for i, f := range u.files {
		if f.layout.Names != nil {
			continue
		}
		named, err := detected(ctx, f.in, o)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(named.layout.Names, func(name string) bool { return known[strings.ToLower(name)] }) {
			u.files[i] = named
		}
	}
	return nil
}

func hasCaseVariants(names []string) bool {
	seen := map[string]bool{}
	for _, name := range names {
		seen[strings.ToLower(name)] = true
	}
	return len(seen) < len(names)
}

// columnNames returns the Names of a CSV, or else c0, c1, ….
func (l *Layout) columnNames() []string {
	if l.Names != nil {
		return l.Names
	}
	if l.Tail {
		return uniqueNames(make([]string, l.Width-1))
	}
	return uniqueNames(make([]string, l.Width))
}

// differs reports whether some file lacks a column.
func (u *csvUnion) differs() bool {
	return slices.ContainsFunc(u.files, func(f *reader) bool { return len(f.layout.columnNames()) != len(u.names) })
}

// headerLine returns the line with some names, without a line break.
func headerLine(names []string, delimiter byte) []byte {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = sqltext.DoubleQuote(name)
	}
	return []byte(strings.Join(quoted, string([]byte{delimiter})))
}

// text returns the text of a file with the header and the columns of the layout to.
func (u *csvUnion) text(ctx context.Context, own *reader, to *Layout) *Input {
	order := slices.Repeat([]int{-1}, len(u.names))
	for i, name := range own.layout.columnNames() {
		order[u.at[u.key(name)]] = i
	}
	return own.in.as(func(r io.Reader) io.Reader {
		if own.decode != nil {
			r = own.decode(r)
		}
		if own.rewrite != nil {
			r = own.rewrite(r)
		}
		return io.MultiReader(bytes.NewReader(to.Header), strings.NewReader("\n"), newRearranger(ctx, r, own, to, order))
	})
}
