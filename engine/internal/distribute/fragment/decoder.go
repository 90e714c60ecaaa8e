package fragment

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/codec"
)

// maxChunks bounds the chunks that all scans of one encoding name: runs are short however many they
// stand for.
const maxChunks = 1 << 22

// newer is the suffix of errors about parts of a plan that older versions do not know.
const newer = "; the coordinator may run a newer version"

// decoder reads what an encoder wrote.
type decoder struct {
	codec.Reader
	texts      []string
	depth      int
	chunks     int
	marks      Marks
	markedAggs int
	marked     int            // Casts and Calls so far
	joinCheck  plan.JoinCheck // stands for all those of the coordinator
}

func newDecoder(b []byte) *decoder {
	return &decoder{Reader: codec.Reader{B: b}}
}

func (d *decoder) down() bool {
	if d.depth++; d.depth > maxDepth {
		d.Failf("nested more than %d deep", maxDepth)
	}
	return d.Err == nil
}

func (d *decoder) up() { d.depth-- }

// index reads a number below limit.
func (d *decoder) index(limit int, what string) int {
	n := d.Uvarint()
	if n >= uint64(max(limit, 0)) {
		d.Failf("%s %d of %d", what, n, limit)
		return 0
	}
	return int(n)
}

// count reads how many things follow, of which each takes a byte at least.
func (d *decoder) count() int { return d.Count(len(d.B)) }

// shared reads a string that may be a back-reference.
func (d *decoder) shared() string {
	n := d.index(len(d.texts)+1, "text")
	if n > 0 {
		return d.texts[n-1]
	}
	s := d.Text()
	d.texts = append(d.texts, s)
	return s
}

func (d *decoder) typ() column.Type {
	t := column.Type(d.Byte())
	if t > column.String {
		d.Failf("type %d", t)
		return 0
	}
	return t
}

func (d *decoder) value(t column.Type) column.Value {
	if !d.Flag() {
		return column.Null(t)
	}
	return d.valid(t)
}

func (d *decoder) valid(t column.Type) column.Value {
	switch t {
	case column.Bool:
		return column.BoolValue(d.Flag())
	case column.Int:
		return column.IntValue(d.Varint())
	case column.Float:
		return column.FloatValue(math.Float64frombits(d.Uint64()))
	}
	return column.StringValue(d.Text())
}

func (d *decoder) fields() []column.Field {
	var fs []column.Field
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		fs = append(fs, column.Field{Name: d.shared(), Type: d.typ()})
	}
	return fs
}

func (d *decoder) names(n int) []string {
	names := make([]string, 0, n)
	for range n {
		names = append(names, d.shared())
	}
	return names
}
