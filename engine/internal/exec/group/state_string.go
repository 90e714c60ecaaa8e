package group

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// stringState serializes the largest or smallest STRING, or NULL if there is none.
type stringState struct{ of *extremeString }

func (stringState) types() []column.Type { return []column.Type{column.String} }

func (s stringState) write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	r.writeHandles(s.of.args[0], state[s.of.at:], off, out[0])
	return nil
}

func (s stringState) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	strs, p := w.strings(s.of.args[0]), state[s.of.at:]
	isBase := strs.isBaseDict(cols[0].Dict)
	for i, text := range cols[0].Strings() {
		if cols[0].IsNull(i) {
			continue
		}
		d := &p[off[i]]
		if *d != 0 && !s.of.better(text, strs.value(*d)) {
			continue
		}
		if isBase {
			*d = codeHandle(cols[0].Code[i])
			continue
		}
		h, err := strs.keep(strings.Clone(text))
		if err != nil {
			return err
		}
		*d = h
	}
	return nil
}

// writeHandles sets out to the strings of the handles in records.
func (r *reader) writeHandles(operand int, p []uint64, off []uint32, out *vector.Vec) {
	r.handles = key.Resize(r.handles, len(off))
	for i, o := range off {
		r.handles[i] = p[o]
	}
	r.emitHandles(operand, r.handles, out)
}

// plainType returns the type of a column with plain words.
func plainType(text bool) column.Type {
	if text {
		return column.String
	}
	return column.Int
}

// writePlain sets out to the plain words in records.
func (r *reader) writePlain(operand int, text bool, p []uint64, off []uint32, out *vector.Vec) {
	if text {
		r.writeHandles(operand, p, off, out)
		return
	}
	out.Reset(column.Int, len(off))
	for i, o := range off {
		out.Int[i] = int64(p[o])
	}
}

// readPlain returns row i of a column of plain words, as a plain word of this worker.
func (w *Worker) readPlain(operand int, text bool, col *vector.Vec, i int) (uint64, error) {
	switch {
	case !text:
		return uint64(col.Int[i]), nil
	case col.IsNull(i):
		return 0, nil
	}
	strs := w.strings(operand)
	if strs.isBaseDict(col.Dict) {
		return codeHandle(col.Code[i]), nil
	}
	return strs.keep(strings.Clone(col.Strings()[i]))
}

// anyState serializes the first value: its position plus 1, and its plain word.
type anyState struct {
	of   *anyValue
	text bool
}

func (s anyState) types() []column.Type { return []column.Type{column.Int, plainType(s.text)} }

func (s anyState) write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	p := state[s.of.at:]
	r.writePlain(-1, false, p, off, out[0])
	r.writePlain(s.of.args[0], s.text, p[1:], off, out[1])
	return nil
}

func (s anyState) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	p := state[s.of.at:]
	for i, o := range off {
		at := uint64(cols[0].Int[i])
		if at == 0 || p[o] != 0 && p[o] <= at || s.text && cols[1].IsNull(i) {
			continue
		}
		x, err := w.readPlain(s.of.args[0], s.text, cols[1], i)
		if err != nil {
			return err
		}
		p[o], p[o+1] = at, x
	}
	return nil
}

// firstState serializes the first row: its position plus 1, whether it has a value, and the plain
// word of the value.
type firstState struct {
	of   *first
	text bool
}

func (s firstState) types() []column.Type {
	if s.of.operand < 0 {
		return []column.Type{column.Int}
	}
	return []column.Type{column.Int, column.Int, plainType(s.text)}
}

func (s firstState) write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	p := state[s.of.at:]
	r.writePlain(-1, false, p, off, out[0])
	if s.of.operand < 0 {
		return nil
	}
	r.writePlain(-1, false, p[1:], off, out[1])
	r.writePlain(s.of.operand, s.text, p[2:], off, out[2])
	return nil
}

func (s firstState) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	p := state[s.of.at:]
	for i, o := range off {
		at := uint64(cols[0].Int[i])
		if at == 0 || p[o] != 0 && p[o] <= at {
			continue
		}
		p[o] = at
		if s.of.operand < 0 {
			continue
		}
		p[o+1], p[o+2] = 0, 0
		if cols[1].Int[i] == 0 || s.text && cols[2].IsNull(i) {
			continue
		}
		x, err := w.readPlain(s.of.operand, s.text, cols[2], i)
		if err != nil {
			return err
		}
		p[o+1], p[o+2] = 1, x
	}
	return nil
}
