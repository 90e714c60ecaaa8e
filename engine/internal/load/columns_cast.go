package load

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// castChunk is what the casts of a chunk have found.
type castChunk struct {
	readoptions.Findings
	misfits []castMisfit
}

type castMisfit struct {
	row, col int
	value    string
	refusal  string // see readoptions.Converted
}

// cast reads column i of a chunk, and converts it into the builder to.
func (c *columnCopy) cast(
	ctx context.Context, chunk, i int, with *conform.Converter, to *column.Builder, found *castChunk,
) (*column.Array, error) {
	b, name := column.NewBuilder(c.r.Fields()[c.cols[i]].Type, nil), c.report.Fields[i].Name
	if err := c.r.ReadColumn(ctx, chunk, c.cols[i], b); err != nil {
		return nil, err
	}
	var v vector.Vec
	for a, lo := b.Finish().Texts(), 0; lo < a.N; lo += vector.Size {
		vector.Load(&v, a, lo, min(a.N-lo, vector.Size), nil)
		rows, results := with.CastVector(&v)
		if rows == nil && v.Type == to.Type() {
			v.AppendTo(to, 0, v.Len())
			continue
		}
		for row := range v.Len() {
			switch {
			case v.IsNull(row):
				to.AppendNull()
			case len(rows) == 0 || int(rows[0]) != row:
				to.Append(v.Value(row))
			default:
				show := func() string { return fmt.Sprintf("%.40q", v.Value(row).String()) }
				at := readoptions.Place{Line: int64(lo+row) + 1}
				if r := results[0]; r.Misfit || r.Refusal != "" {
					found.AddMismatch(i, readoptions.Mismatch{First: at, Class: readoptions.ClassOf(v.Value(row).String())})
					found.NameType(name, cmp.Or(with.TypeName(), to.Type().String()))
					found.misfits = append(found.misfits, castMisfit{lo + row, i, show(), r.Refusal})
				} else if r.Effect != "" {
					if change, isNew := found.Count(name, r.Effect, 1); isNew {
						change.Example, change.First = fmt.Sprintf("%.40q", cmp.Or(r.Example, v.Value(row).String())), at
					}
				}
				to.Append(results[0].Value)
				rows, results = rows[1:], results[1:]
			}
		}
	}
	return to.Finish(), ctx.Err()
}

// withPlaceOfOverflow adds a file and a row to the error of a commit about a number that is out of
// range. The commit has found it by statistics, so the columns with numbers are read again.
func (c *columnCopy) withPlaceOfOverflow(ctx context.Context, err error, file string) error {
	for i, col := range c.cols {
		at := c.o.subset.column(i)
		to := sqltype.NewType(c.w.Fields()[at].Type, c.w.Kinds().At(at)).AsDeclared(c.w.Declared(at).Name)
		isNamed := strings.Contains(err.Error(), "column "+c.report.Fields[i].Name+" ")
		for chunk := 0; chunk < c.r.Chunks() && isNamed; chunk++ {
			b := column.NewBuilder(c.r.Fields()[col].Type, nil)
			if c.r.ReadColumn(ctx, chunk, col, b) != nil {
				break
			}
			if row := firstOverflow(b.Finish().Texts(), to); row >= 0 {
				p := c.placeOf(chunk, readoptions.Place{Line: int64(row) + 1}, nil)
				return fmt.Errorf("%s: row %d: %w", cmp.Or(p.File, file), p.Line, err)
			}
		}
	}
	return fmt.Errorf("%s: %w", file, err)
}

// firstOverflow returns the first row whose number is outside the range of a type, or -1.
func firstOverflow(a *column.Array, to sqltype.Type) int {
	for row := range a.N {
		v := a.Value(row)
		if v.Valid && v.Type == column.Float && to.Storage == column.Int {
			v = column.IntValue(int64(math.Round(v.Float)))
		} else if v.Valid && v.Type == column.Int && to.Storage != column.Int {
			v = column.FloatValue(float64(v.Int))
		}
		if v.Valid && to.Overflows(v) {
			return row
		}
	}
	return -1
}

// placeOf returns the place in its file of a row of a chunk, from which some rows were dropped.
func (c *columnCopy) placeOf(chunk int, p readoptions.Place, dropped []int) readoptions.Place {
	for _, row := range dropped {
		if int64(row) < p.Line {
			p.Line++
		}
	}
	file, before := format.PlaceOf(c.r, chunk)
	return readoptions.Place{File: file, Line: before + p.Line, Offset: noOffset}
}

// maxProblems is the number of problems that a sor.Report describes.
const maxProblems = 20

// account adds what the casts of the next chunk have found to the report, in which a line is the
// number of a row. It returns the rows to drop, in their order.
func (c *columnCopy) account(chunk int, found *castChunk) (dropped []int, err error) {
	r, first := c.report, c.accounted
	c.accounted += int64(c.r.ChunkRows(chunk))
	r.SQL.Add(found.Findings, first)
	sorting.Stable(found.misfits, func(a, b castMisfit) int { return a.row - b.row })
	if c.o.OnMismatch == sor.MismatchSkip {
		found.misfits = slices.CompactFunc(found.misfits, func(a, b castMisfit) bool { return a.row == b.row })
	}
	for _, m := range found.misfits {
		p := sor.Problem{Line: first + int64(m.row) + 1, Column: r.Fields[m.col].Name}
		if m.refusal != "" {
			return nil, sqlstate.Errorf(m.refusal, "row %d, column %s: %s does not fit the type %s",
				p.Line, p.Column, m.value, r.SQL.TypeNames[p.Column])
		}
		p.Reason = m.value + " is not " + r.SQL.TypeNames[p.Column]
		switch c.o.OnMismatch {
		case sor.MismatchFail:
			return nil, fmt.Errorf("row %d, column %s: %s", p.Line, p.Column, p.Reason)
		case sor.MismatchSkip:
			dropped, p.Reason = append(dropped, m.row), p.Reason+": row dropped"
			r.Dropped++
		default:
			p.Reason += ": NULL instead"
			r.Mismatches[m.col]++
		}
		if len(r.Problems) < maxProblems {
			r.Problems = append(r.Problems, p)
		}
		if all := c.o.SQL.Hooks.Rejects; all != nil {
			all.Add(readoptions.Reject{
				Line: p.Line, Offset: -1, Index: m.col, Column: p.Column, Kind: readoptions.FailedCast, Reason: p.Reason,
			})
		}
	}
	return dropped, nil
}

// number waits for the earlier chunks of the file, and accounts for one. It returns its number in
// the table, or -1 if no row remains.
func (c *columnCopy) number(ctx context.Context, chunk int, found *castChunk) (seq int, dropped []int, err error) {
	if c.turns == nil {
		return chunk, nil, nil
	}
	if chunk > 0 {
		err = receive(ctx, c.turns[chunk-1])
	}
	if err == nil {
		dropped, err = c.account(chunk, found)
	}
	seq = -1
	if rows := c.r.ChunkRows(chunk) - len(dropped); err == nil && rows > 0 {
		seq, err = c.written, c.o.subset.fill(c.written, rows)
		c.written++
	}
	if err == nil { // an error ends the context of those who wait
		close(c.turns[chunk])
	}
	return seq, dropped, err
}

// withoutRows returns column i of a chunk without some rows. b is its builder.
func (c *columnCopy) withoutRows(a column.Array, i int, dropped []int, b *column.Builder) *column.Array {
	conform.AddDict(&a, i, c.dicts)
	texts, lo := a.Texts(), 0
	if b.Type() != a.Type { // see columnfile.NumberColumn
		b = column.NewBuilder(a.Type, nil)
	}
	for _, hi := range append(slices.Clip(dropped), a.N) {
		for row := lo; row < hi; row++ {
			b.Append(texts.Value(row))
		}
		lo = hi + 1
	}
	return b.Finish()
}
