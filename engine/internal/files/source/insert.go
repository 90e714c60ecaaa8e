package source

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/sor"
)

// findings returns those of the last read of f. They are empty for Parquet and Arrow.
func (f *file) findings() readoptions.Findings {
	if f.lost == nil || f.lost.report == nil {
		return readoptions.Findings{}
	}
	return f.lost.report.SQL
}

// hasOnlyTypesOfTable reports whether an INSERT has given f the types of its table, and no option
// has given others.
func (f *file) hasOnlyTypesOfTable() bool {
	return f.findings().InTable != nil && f.how.Types == nil && f.how.Columns == nil
}

// NamesInTable returns readoptions.Findings.InTable for a result of Table.
func (s *Files) NamesInTable(t plan.Table) map[string]string {
	for _, f := range s.files {
		if f.table == t {
			return f.findings().InTable
		}
	}
	return nil
}

// HasChangedValues reports whether the reader of a text file has warned of a value.
func (s *Files) HasChangedValues() bool {
	return slices.ContainsFunc(s.files, func(f *file) bool { return len(f.findings().Changes) > 0 })
}

// FirstUnfit describes the first value of a text file that does not fit the table of an INSERT, or
// returns "".
func (s *Files) FirstUnfit() string {
	for _, f := range s.files {
		var first *readoptions.Change
		found := f.findings()
		for i, c := range found.Changes {
			isUnfit := c.Effect == readoptions.Unfit || c.Effect == readoptions.UnclearOrder
			if isUnfit && (first == nil || c.First.Offset < first.First.Offset) {
				first = &found.Changes[i]
			}
		}
		if first != nil && f.redactedName == "" {
			return fmt.Sprintf("%s:%d: column %s: %s", cmp.Or(first.First.File, f.name()), first.First.Line,
				cmp.Or(found.InTable[first.Column], first.Column), first.Example)
		}
	}
	return ""
}

// FirstNull describes the first NULL of a text file that the table of an INSERT refuses, or
// returns "".
func (s *Files) FirstNull() string {
	for _, f := range s.files {
		found := f.findings()
		if name, at := found.FirstNull(); name != "" && f.redactedName == "" {
			return fmt.Sprintf("%s:%d: column %s", cmp.Or(at.File, f.name()), at.Line, name)
		}
	}
	return ""
}

// insertsPipe reports whether an INSERT may give the types of its table to a single pipe.
func (f fileSet) insertsPipe(stamp sor.Stamp) bool {
	return !stamp.Regular && f.loadOptions().SQL.Insert.Columns != nil && len(sor.Files(f.path)) == 1
}

// pipeCopy is the text of a pipe that can be read only once.
type pipeCopy struct {
	*sor.Input
	stamp sor.Stamp
}

func (e *entry) hasCopyOf(pipe sor.Stamp) bool { return e.pipe != nil && e.pipe.stamp.SameFile(pipe) }

// readPipe makes the table of k from a copy of a pipe. The types of an INSERT suit no other
// statement, so if the pipe can be read only once, its entry keeps the copy and not the table.
func (c *Cache) readPipe(ctx context.Context, e *entry, k *cached, once bool) (_ Table, _ *losses, err error) {
	if e.hasCopyOf(k.stamp) {
		k.set.pipe = e.pipe.Input
	} else {
		e.reads++
		e.how = k.set.writtenOptions()
		if k.set.pipe, err = c.copyPipe(ctx, k.set); err != nil {
			e.lost = &k.stamp
			if k.set.pipe == nil {
				return nil, nil, err
			}
			return c.readWithoutCopy(ctx, e, k, once, err)
		}
	}
	if once {
		e.pipe = &pipeCopy{k.set.pipe, k.stamp}
	} else {
		defer k.set.pipe.Close()
	}
	if err := c.readFile(ctx, k, c.unique(k.set.name())); err != nil {
		return nil, nil, err
	}
	return k.table, k.lost, nil
}

// readWithoutCopy is readPipe if the copy has failed. The read may not be able to start again, so
// the columns get their own types.
func (c *Cache) readWithoutCopy(ctx context.Context, e *entry, k *cached, once bool, why error) (Table, *losses, error) {
	defer k.set.pipe.Close()
	o := *k.set.how
	o.SQL.Insert = readoptions.Insert{}
	k.set.how = &o
	if err := c.readFile(ctx, k, c.unique(k.set.name())); err != nil {
		return nil, nil, err
	}
	k.lost.texts = append(k.lost.texts, fmt.Sprintf("%s: its values were read with their own types, since it could not "+
		"be copied (%v); COPY reads them with those of the table", k.set.name(), why))
	if !once {
		return k.table, k.lost, nil
	}
	return c.add(ctx, e, k)
}

// copyPipe returns the text of a pipe as an input that can be read again. If the temporary file
// fails, it returns its error, and an input that can be read once.
func (c *Cache) copyPipe(ctx context.Context, f fileSet) (*sor.Input, error) {
	const inMemory = 4 << 20
	in, err := f.open()
	if err != nil {
		return nil, err
	}
	start, err := in.Start(ctx, inMemory)
	if err == nil && len(start) < inMemory {
		text := bytes.NewReader(bytes.Clone(start))
		return sor.FromSource(fileformat.Uncompressed(in.Name()), text), in.Close()
	}
	if err == nil {
		_, err = in.Content(ctx, c.loader.Dir)
	}
	if _, isOfCopy := errors.AsType[*tempfile.WriteError](err); isOfCopy {
		return in, err
	} else if err != nil {
		return nil, errors.Join(fmt.Errorf("read %s: %w", in.Name(), err), in.Close())
	}
	return in, nil
}
