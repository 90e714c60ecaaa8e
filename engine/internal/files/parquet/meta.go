package parquet

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ErrDamaged is the error for a file that does not follow the format.
var ErrDamaged = errors.New("the file is damaged")

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// physical is a type in which a file stores values.
type physical int

const (
	boolean physical = iota
	int32s
	int64s
	int96s
	floats
	doubles
	byteArrays
	fixedArrays
)

// logical says what the values of a physical type mean.
type logical int

// These have the numbers of the fields of LogicalType.
const (
	noLogical   logical = 0
	textType    logical = 1
	mapType     logical = 2
	listType    logical = 3
	enumType    logical = 4
	decimal     logical = 5
	date        logical = 6
	timeOfDay   logical = 7
	timestamp   logical = 8
	integer     logical = 10
	nullType    logical = 11
	jsonType    logical = 12
	bson        logical = 13
	uuid        logical = 14
	float16     logical = 15
	variantType logical = 16
	geometry    logical = 17
	geography   logical = 18
	interval    logical = 100 // our own number: LogicalType has none for it
)

const (
	required = iota
	optional
	repeated
)

// element is a SchemaElement: a column, or a group of some.
type element struct {
	name       string
	id         int32 // the field id, if hasID is set
	hasID      bool
	kind       physical
	group      bool // the element has children instead of values
	length     int  // bytes in each value of fixedArrays
	repetition int
	children   int
	logical    logical
	precision  int // decimals only
	scale      int // decimals only
	unit       int // digits of fractional seconds in a time
	unsigned   bool
	bits       int    // an integer's width, if the file states it
	isText     bool   // only its ConvertedType says so
	inUTC      bool   // timestamps are instants (isAdjustedToUTC)
	unread     string // the name of its logical type, if that is unknown or does not fit its values

	statedConverted int     // the ConvertedType in the file, or -1
	statedLogical   logical // the LogicalType in the file
}

func (t *thrift) element() (e element) {
	e.group = true
	converted, scale := -1, 0
	t.fields(idsOf(1, 3, 4), func(field tag) bool {
		switch field {
		case intField | 1:
			e.kind, e.group = physical(t.small()), false
		case intField | 2:
			e.length = t.small()
		case intField | 3:
			e.repetition = t.small()
		case binaryField | 4:
			e.name = string(t.binary())
		case intField | 5:
			if e.children = t.small(); e.children > 0 {
				e.group = true
			}
		case intField | 6:
			converted = t.small()
		case intField | 7:
			scale = t.small()
		case intField | 8:
			e.precision = t.small()
		case intField | 9:
			e.id, e.hasID = int32(t.int()), true
		case structField | 10:
			t.logical(&e)
		default:
			return false
		}
		return true
	})
	e.statedConverted, e.statedLogical = converted, e.logical
	if e.logical == noLogical {
		e.convert(converted, scale)
	}
	if !e.fits() || !e.logical.isRead() {
		e.unread = e.logical.name()
		e.logical = noLogical
	}
	return e
}

// fits reports whether the logical type is one that values of the physical type can have.
func (e *element) fits() bool {
	switch e.logical {
	case listType, mapType:
		return e.children > 0
	case date:
		return e.kind == int32s
	case integer, timeOfDay, timestamp:
		return (e.kind == int32s || e.kind == int64s) && e.unit <= 9
	case decimal:
		return (e.kind == int32s || e.kind == int64s || e.kind >= byteArrays) && e.scale <= 1000
	case float16:
		return e.kind == fixedArrays && e.length == 2
	case uuid:
		return e.kind == fixedArrays && e.length == 16
	case interval:
		return e.kind == fixedArrays && e.length == 12
	}
	return true
}

// union reads a union of structs. It calls read with the id of its member, as fields does.
func (t *thrift) union(read func(id int) bool) {
	t.fields(0, func(field tag) bool { return field.is(structField) && read(field.id()) })
}

// choice returns the id of the member of a union of empty structs, or 0.
func (t *thrift) choice() (chosen int) {
	t.union(func(id int) bool {
		chosen = id
		return false
	})
	return chosen
}

// logical reads a LogicalType.
func (t *thrift) logical(e *element) {
	t.union(func(id int) bool {
		e.logical = logical(id)
		var needed ids
		switch e.logical {
		case decimal, timestamp, integer:
			needed = idsOf(1, 2)
		case timeOfDay:
			needed = idsOf(2)
		}
		t.fields(needed, func(field tag) bool {
			switch {
			case e.logical == decimal && field == intField|1:
				e.scale = t.small()
			case e.logical == decimal && field == intField|2:
				e.precision = t.small()
			case (e.logical == timeOfDay || e.logical == timestamp) && field == structField|2:
				e.unit = 3 * t.choice()
			case e.logical == timestamp && field == boolField|1:
				e.inUTC = t.isTrue
			case e.logical == integer && field == byteField|1:
				e.bits = int(t.byte())
			case e.logical == integer && field == boolField|2:
				e.unsigned = !t.isTrue
			default:
				return false
			}
			return true
		})
		return true
	})
}

// convert sets the logical type from a ConvertedType, which older files have instead of a
// LogicalType.
func (e *element) convert(converted, scale int) {
	switch converted {
	case 0:
		e.logical = textType
	case 1, 2:
		e.logical = mapType
	case 3:
		e.logical = listType
	case 4: // an enum
		e.isText = true
	case 5:
		e.logical, e.scale = decimal, scale
	case 6:
		e.logical = date
	case 7:
		e.logical, e.unit = timeOfDay, 3
	case 8:
		e.logical, e.unit = timeOfDay, 6
	case 9:
		e.logical, e.unit, e.inUTC = timestamp, 3, true
	case 10:
		e.logical, e.unit, e.inUTC = timestamp, 6, true
	case 11, 12, 13, 14:
		e.logical, e.unsigned, e.bits = integer, true, 8<<(converted-11)
	case 15, 16:
		e.bits = 8 << (converted - 15)
	case 19:
		e.logical = jsonType
	case 20:
		e.logical = bson
	case 21:
		e.logical = interval
	}
}

// footer is a FileMetaData.
type footer struct {
	schema    []element
	groups    []rowGroup
	quirks    quirks
	orders    []int // how the statistics of each column are ordered; empty if not known
	encrypted bool
	types     map[string]string // encoded types by column name: see typeKey
	declared  map[string]string // likewise: see declaredKey
	arrow     string            // see File.ArrowSchema
}

type rowGroup struct {
	rows    int64
	columns []columnChunk
}

// columnChunk has the values of one column in a row group.
type columnChunk struct {
	kind       physical
	codec      codec
	values     int64
	size       int64    // compressed
	plain      int64    // uncompressed
	data, dict int64    // offsets of the first data page, and of the dictionary page; dict may be 0
	text       int64    // the bytes of all byte arrays once they are decoded; 0 if not known
	limited    *limited // nil unless File.Limit has cut the row group
	external   bool     // the pages are in another file
	encodings  uint32   // a bit for each that the pages use
	pages      int      // the number of data pages; 0 if not known
	stats      statistics

	offset, index, bloom, bloomSize int64 // only Metadata shows these; 0 if absent
}

// statistics are those of a columnChunk. min and max are nil if they are not known.
type statistics struct {
	nulls              int64 // -1 if not known
	distinct           int64 // 0 if not known
	min, max           []byte
	minExact, maxExact exactness
	oldMin, oldMax     []byte // deprecated bounds, whose order is not defined for all types
}

// exactness says whether a bound is one of the values, and not a truncated one outside their range.
type exactness int

const (
	unspecified exactness = iota
	exact
	inexact
)

func exactIf(isExact bool) exactness {
	if isExact {
		return exact
	}
	return inexact
}

func readFooter(b []byte) (*footer, error) {
	t, f := &thrift{b: b}, &footer{}
	t.fields(idsOf(2, 4), func(field tag) bool {
		switch field {
		case structsField | 2:
			t.list(func() { f.schema = append(f.schema, t.element()) })
		case structsField | 4:
			columns := 0
			t.list(func() {
				g := t.rowGroup(make([]columnChunk, 0, columns))
				f.groups, columns = append(f.groups, g), len(g.columns)
			})
		case structsField | 5:
			f.types, f.declared, f.arrow = t.keyValues()
		case binaryField | 6:
			by := string(t.binary())
			f.quirks = quirksOf(by)
			if by != creator {
				f.types, f.declared = nil, nil
			}
		case structsField | 7:
			t.list(func() { f.orders = append(f.orders, t.choice()) })
		case structField | 8:
			f.encrypted = true
			return false
		default:
			return false
		}
		return true
	})
	if t.bad {
		return nil, damaged("its footer cannot be read")
	}
	return f, nil
}

// keyValues reads a list of KeyValues, and returns the logical types and the Arrow schema among
// them.
func (t *thrift) keyValues() (types, declared map[string]string, arrowSchema string) {
	types, declared = map[string]string{}, map[string]string{}
	details := map[string]string{}
	t.list(func() {
		var pair [3][]byte
		t.fields(0, func(field tag) bool {
			isKnown := field == binaryField|1 || field == binaryField|2
			if isKnown {
				pair[field.id()] = t.binary()
			}
			return isKnown
		})
		if name, ok := bytes.CutPrefix(pair[1], []byte(typeKey)); ok {
			types[string(name)] = string(pair[2])
		} else if name, ok := bytes.CutPrefix(pair[1], []byte(detailsKey)); ok {
			details[string(name)] = string(pair[2])
		} else if name, ok := bytes.CutPrefix(pair[1], []byte(declaredKey)); ok {
			declared[string(name)] = string(pair[2])
		} else if string(pair[1]) == "ARROW:schema" {
			arrowSchema = string(pair[2])
		}
	})
	for name, full := range details {
		if _, err := sqltype.DecodeType(full); err == nil { // else a later release has written it
			types[name] = full
		}
	}
	return types, declared, arrowSchema
}

func (t *thrift) rowGroup(room []columnChunk) rowGroup {
	g := rowGroup{columns: room}
	t.fields(idsOf(1, 3), func(field tag) bool {
		switch field {
		case structsField | 1:
			t.list(func() { g.columns = append(g.columns, t.columnChunk()) })
		case intField | 3:
			g.rows = t.int()
		default:
			return false
		}
		return true
	})
	return g
}

func (t *thrift) columnChunk() (c columnChunk) {
	c.stats.nulls = -1
	t.fields(idsOf(3), func(field tag) bool {
		switch field {
		case binaryField | 1:
			c.external = len(t.binary()) > 0
		case intField | 2:
			c.offset = t.int()
		case structField | 3:
			t.columnMeta(&c)
		default:
			return false
		}
		return true
	})
	return c
}

func (t *thrift) columnMeta(c *columnChunk) {
	t.fields(idsOf(1, 4, 5, 6, 7, 9), func(field tag) bool {
		switch field {
		case intField | 1:
			c.kind = physical(t.small())
		case intsField | 2:
			t.list(func() { c.encodings |= 1 << uint64(t.int()) })
		case intField | 4:
			c.codec = codec(t.small())
		case intField | 5:
			c.values = t.int()
		case intField | 6:
			c.plain = t.int()
		case intField | 7:
			c.size = t.int()
		case intField | 9:
			c.data = t.int()
		case intField | 10:
			c.index = t.int()
		case intField | 11:
			c.dict = t.int()
		case structField | 12:
			t.statistics(&c.stats)
		case structsField | 13:
			t.list(func() { c.pages += t.dataPages() })
		case intField | 14:
			c.bloom = t.int()
		case intField | 15:
			c.bloomSize = t.int()
		case structField | 16:
			t.fields(0, func(field tag) bool {
				if field == intField|1 {
					c.text = t.int()
				}
				return field == intField|1
			})
		default:
			return false
		}
		return true
	})
}

// dataPages returns the count of a PageEncodingStats, or 0 if that is of other pages.
func (t *thrift) dataPages() (n int) {
	var kind pageKind
	t.fields(0, func(field tag) bool {
		switch field {
		case intField | 1:
			kind = pageKind(t.int())
		case intField | 3:
			n = int(min(max(t.int(), 0), maxValues))
		default:
			return false
		}
		return true
	})
	if kind != dataPage && kind != dataPage2 {
		return 0
	}
	return n
}

func (t *thrift) statistics(s *statistics) {
	t.fields(0, func(field tag) bool {
		switch field {
		case binaryField | 1:
			s.oldMax = t.binary()
		case binaryField | 2:
			s.oldMin = t.binary()
		case intField | 3:
			s.nulls = t.int()
		case intField | 4:
			s.distinct = t.int()
		case binaryField | 5:
			s.max = t.binary()
		case binaryField | 6:
			s.min = t.binary()
		case boolField | 7:
			s.maxExact = exactIf(t.isTrue)
		case boolField | 8:
			s.minExact = exactIf(t.isTrue)
		default:
			return false
		}
		return true
	})
}
