package parquet

import (
	"bytes"
	"reflect"
	"slices"
	"testing"
)

// thriftValues has a value of each type. A value begins with its kind.
var thriftValues = map[tag][]byte{
	boolField:    {kindFalse},
	byteField:    {kindByte, 7},
	intField:     {kindI32, 6},
	binaryField:  {kindBinary, 2, 'a', 'b'},
	structField:  {kindStruct, 9<<4 | kindDouble, 1, 2, 3, 4, 5, 6, 7, 8, 0},
	intsField:    {kindList, 2<<4 | kindI32, 2, 4},
	structsField: {kindList, 1<<4 | kindStruct, 0},
	otherField:   {kindList, 2<<4 | kindBinary, 1, 'a', 0},
}

// withField returns a struct with one field, within the struct fields that have some ids.
func withField(within []int, id int, value []byte) (b []byte) {
	for _, outer := range within {
		b = append(b, kindStruct, byte(2*outer))
	}
	return slices.Concat(b, []byte{value[0], byte(2 * id)}, value[1:], make([]byte, len(within)+1))
}

func TestFieldsOfAnotherTypeAreSkipped(t *testing.T) {
	chunk := func(t *thrift) any { return t.columnChunk() }
	page := func(t *thrift) any { return t.pageHeader() }
	element := func(t *thrift) any { return t.element() }
	footer := func(t *thrift) any {
		f, err := readFooter(t.b)
		t.b, t.bad = nil, err != nil
		return f
	}
	const i, s, text, flag = intField, structField, binaryField, boolField
	for name, test := range map[string]struct {
		read             func(*thrift) any
		within           []int
		optional, needed []tag
	}{
		"FileMetaData": {footer, nil, []tag{structsField | 5, text | 6, structsField | 7, s | 8}, []tag{structsField | 2, structsField | 4}},
		"RowGroup":     {func(t *thrift) any { return t.rowGroup(nil) }, nil, nil, []tag{structsField | 1, i | 3}},
		"ColumnChunk":  {chunk, nil, []tag{text | 1, i | 2}, []tag{s | 3}},
		"ColumnMetaData": {chunk, []int{3}, []tag{intsField | 2, i | 10, i | 11, s | 12, i | 14, i | 15, s | 16},
			[]tag{i | 1, i | 4, i | 5, i | 6, i | 7, i | 9}},
		"Statistics":       {chunk, []int{3, 12}, []tag{text | 1, text | 2, i | 3, i | 4, text | 5, text | 6, flag | 7, flag | 8}, nil},
		"SizeStatistics":   {chunk, []int{3, 16}, []tag{i | 1}, nil},
		"SchemaElement":    {element, nil, []tag{i | 2, i | 5, i | 6, i | 7, i | 8, i | 9, s | 10}, []tag{i | 1, i | 3, text | 4}},
		"LogicalType":      {element, []int{10}, []tag{s | 1, s | 5}, nil},
		"DecimalType":      {element, []int{10, 5}, nil, []tag{i | 1, i | 2}},
		"TimestampType":    {element, []int{10, 8}, nil, []tag{flag | 1, s | 2}},
		"IntType":          {element, []int{10, 10}, nil, []tag{byteField | 1, flag | 2}},
		"PageHeader":       {page, nil, []tag{i | 4, s | 5, s | 7, s | 8}, []tag{i | 1, i | 2, i | 3}},
		"DataPageHeader":   {page, []int{5}, nil, []tag{i | 1, i | 2}},
		"DataPageHeaderV2": {page, []int{8}, []tag{flag | 7}, []tag{i | 1, i | 4, i | 5, i | 6}},
	} {
		const unknown = 40
		absent := test.read(&thrift{b: withField(test.within, unknown, thriftValues[intField])})
		for _, field := range slices.Concat(test.optional, test.needed) {
			for typ, value := range thriftValues {
				if field.is(typ) {
					continue
				}
				in := &thrift{b: withField(test.within, field.id(), value)}
				got := test.read(in)
				if slices.Contains(test.needed, field) {
					if !in.bad {
						t.Errorf("%s: field %d may be % x", name, field.id(), value)
					}
				} else if in.bad || len(in.b) > 0 || !reflect.DeepEqual(got, absent) {
					t.Errorf("%s: field %d is % x: got %+v, want %+v", name, field.id(), value, got, absent)
				}
			}
		}
	}
}

func TestANeededFieldMayAlsoBeThereWithAnotherType(t *testing.T) {
	in := &thrift{b: []byte{kindBinary, 2 * 3, 0, kindI64, 2 * 3, 2 * 7, 0}}
	if g := in.rowGroup(nil); in.bad || g.rows != 7 {
		t.Errorf("got %d rows", g.rows)
	}
}

func TestAnEmptyListMayStateAnyType(t *testing.T) {
	if _, err := readFooter(withField(nil, 4, []byte{kindList, 0})); err != nil {
		t.Error(err)
	}
}

func TestListsWithinListsHaveALimit(t *testing.T) {
	deep := append(bytes.Repeat([]byte{1<<4 | kindList}, 1000), 0)
	if _, err := readFooter(withField(nil, 40, append([]byte{kindList}, deep...))); err == nil {
		t.Error("the depth of the stack has no limit")
	}
}
