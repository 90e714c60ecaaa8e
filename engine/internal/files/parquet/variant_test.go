package parquet

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// keysABC is the metadata of a variant with the keys a, b and c.
const keysABC = "\x11\x03\x00\x01\x02\x03abc"

func primitive(id int, data string) string { return string([]byte{byte(id << 2)}) + data }
func short(s string) string                { return string([]byte{byte(len(s)<<2 | 1)}) + s }
func tiny(n int8) string                   { return primitive(variantInt8, string([]byte{byte(n)})) }

// arrayOf returns an array with offsets of four bytes.
func arrayOf(elements ...string) string {
	b, at := append([]byte{3<<2 | arrayVariant, byte(len(elements))}, ints32(0)...), 0
	for _, e := range elements {
		at += len(e)
		b = append(b, ints32(int32(at))...)
	}
	return string(b) + strings.Join(elements, "")
}

// objectOf returns an object with a value for each of the keys in keysABC.
func objectOf(keys string, values ...string) string {
	b, at := []byte{objectVariant, byte(len(keys))}, 0
	for _, key := range []byte(keys) {
		b = append(b, key-'a')
	}
	b = append(b, 0)
	for _, v := range values {
		at += len(v)
		b = append(b, byte(at))
	}
	return string(b) + strings.Join(values, "")
}

func variantText(metadata, value string) (string, error) {
	d := variantDecoder{most: 1 << 20}
	d.setMetadata([]byte(metadata))
	text := d.appendWhole(nil, []byte(value))
	return string(text), d.err
}

var variantExamples = map[string]string{
	primitive(variantNull, ""):                               "null",
	primitive(variantTrue, ""):                               "true",
	primitive(variantFalse, ""):                              "false",
	tiny(-5):                                                 "-5",
	primitive(variantInt16, "\x00\x80"):                      "-32768",
	primitive(variantInt32, string(ints32(70000))):           "70000",
	primitive(variantInt64, string(ints64(1<<53+1))):         "9007199254740993",
	primitive(variantDouble, string(float64s(0.25))):         "0.25",
	primitive(variantFloat, "\x00\x00\xc0\x3f"):              "1.5",
	primitive(variantFloat, "\x00\x00\xc0\x7f"):              "null",
	primitive(variantDecimal4, "\x02"+string(ints32(-1250))): "-12.5",
	primitive(variantDecimal8, "\x00"+string(ints64(12))):    "12",
	primitive(variantDecimal16, "\x01"+string(ints64(1, 1))): "1844674407370955161.7",
	primitive(variantDate, string(ints32(-1))):               `"1969-12-31"`,
	primitive(variantMicros, string(ints64(1_500_000))):      `"1970-01-01 00:00:01.5"`,
	primitive(variantLocalNanos, string(ints64(1_500_000))):  `"1970-01-01 00:00:00.0015"`,
	primitive(variantTime, string(ints64(61e6))):             `"00:01:01"`,
	primitive(variantBinary, string(strs("\xff\x00"))):       `"/wA="`,
	primitive(variantString, string(strs("a\"\n"))):          `"a\"\n"`,
	primitive(variantUUID, "0123456789abcdef"):               `"30313233-3435-3637-3839-616263646566"`,
	short("é"):   `"é"`,
	arrayOf():    "[]",
	objectOf(""): "{}",
	objectOf("ac", arrayOf(tiny(1), objectOf("b", short("x"))), tiny(2)): `{"a":[1,{"b":"x"}],"c":2}`,
	"\x02\x02\x00\x01\x02\x00\x04" + tiny(2) + tiny(1):                   `{"a":1,"b":2}`, // values in another order
	"\x56\x01\x00\x00\x00\x02\x00\x00\x00\x02\x00" + tiny(7):             `{"c":7}`,       // large, with wide ids and offsets
	"\x13\x01\x00\x00\x00\x00\x02" + tiny(7):                             "[7]",           // large
}

func TestVariantsBecomeJSON(t *testing.T) {
	for value, want := range variantExamples {
		if got, err := variantText(keysABC, value); got != want || err != nil {
			t.Errorf("%q is %s, not %s; %v", value, got, want, err)
		}
		for n := range len(value) {
			if got, err := variantText(keysABC, value[:n]); err == nil {
				t.Errorf("%d bytes of %q are %s", n, value, got)
			}
		}
	}
}

func TestBadVariantsAreErrors(t *testing.T) {
	deep, doubling := tiny(1), tiny(1)
	for range maxVariantDepth + 1 {
		deep = arrayOf(deep)
	}
	for range 40 { // both elements of each array are the same bytes
		doubling = string([]byte{arrayVariant, 2, 0, 0, byte(len(doubling))}) + doubling
	}
	longKey := "\xc1" + string(ints32(1, 0, 1<<16)) + strings.Repeat("k", 1<<16)
	for want, v := range map[string][2]string{
		"nested more than":            {keysABC, deep},
		"overlap":                     {keysABC, doubling},
		"not in its metadata":         {keysABC, objectOf("d", tiny(1))},
		"version 2":                   {"\x02\x00\x00", tiny(1)},
		"type 40":                     {keysABC, primitive(40, "")},
		"200 digits":                  {keysABC, primitive(variantDecimal4, "\xc8\x01\x00\x00\x00")},
		"cut short":                   {keysABC, "\x13\xff\xff\xff\xff"},
		column.ErrTooMuchText.Error(): {longKey, arrayOf(slices.Repeat([]string{objectOf("a", tiny(1))}, 20)...)},
	} {
		if _, err := variantText(v[0], v[1]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %s", err, want)
		}
	}
}

func FuzzVariant(f *testing.F) {
	for value := range variantExamples {
		f.Add(keysABC, value)
	}
	f.Fuzz(func(t *testing.T, metadata, value string) {
		if text, err := variantText(metadata, value); err == nil && !json.Valid([]byte(text)) {
			t.Errorf("%q is no JSON", text)
		}
	})
}

func binaries(reps, defs string, values ...string) madeColumn {
	return madeColumn{pages: []madePage{{reps, defs, strs(values...)}}}
}

func integers(reps, defs string, values ...int32) madeColumn {
	return madeColumn{pages: []madePage{{reps, defs, ints32(values...)}}}
}

func keysOf(reps, defs string, n int) madeColumn {
	return binaries(reps, defs, slices.Repeat([]string{keysABC}, n)...)
}

var variantFiles = []struct {
	made
	want []string
}{
	{made{schema: "optional group v (VARIANT) { required binary value required binary metadata }",
		columns: []madeColumn{binaries("", "1011", objectOf("b", tiny(1)), short("null"), "\x00"), keysOf("", "1011", 3)}},
		[]string{`{"b":1}`, "NULL", `"null"`, "NULL"}},
	{made{schema: "required group v (VARIANT) { required binary metadata optional binary value optional binary typed_value }",
		columns: []madeColumn{keysOf("", "", 3), binaries("", "010", tiny(3)), binaries("", "100", "\xff")}},
		[]string{`"/w=="`, "3", "NULL"}},
	{made{schema: `optional group v (VARIANT) { required binary metadata optional binary value optional group typed_value {
			required group b { optional binary value optional int32 typed_value } } }`,
		columns: []madeColumn{keysOf("", "1111110", 6),
			binaries("", "1211220", objectOf("ac", tiny(1), tiny(3)), short("x"), objectOf("b", tiny(9))),
			binaries("", "2232120", "\x00"), integers("", "3322130", 7, 2, 8)}},
		[]string{`{"b":7}`, `{"a":1,"b":2,"c":3}`, `{"b":null}`, "{}", `"x"`, `{"b":8}`, "NULL"}},
	{made{schema: `optional group v (VARIANT) { required binary metadata optional group typed_value (LIST) { repeated group list {
			required group element { optional binary value optional int32 typed_value } } } }`,
		columns: []madeColumn{keysOf("", "111", 3), binaries("01100", "34321", short("x")), integers("01100", "43321", 1)}},
		[]string{`[1,"x",null]`, "[]", "NULL"}},
	{made{schema: `optional group l (LIST) { repeated group list { optional group element (VARIANT) {
			required binary metadata required binary value } } }`,
		columns: []madeColumn{keysOf("0110", "3231", 2), binaries("0110", "3231", tiny(1), objectOf("a", tiny(2)))}},
		[]string{`[1,null,{"a":2}]`, "[]"}},
}

func opened(t *testing.T, m made) *File {
	t.Helper()
	file := m.file(t)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestColumnsOfVariants(t *testing.T) {
	for _, test := range variantFiles {
		test.rows = len(test.want)
		f := opened(t, test.made)
		if got, err := texts(f, 0); err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%s: %q, not %q; %v", test.schema, got, test.want, err)
		}
		if k := f.Kinds().At(0); k != sqltype.AnyJSON.Kind && k != sqltype.ListOf(sqltype.AnyJSON).Kind || f.Warnings() != nil {
			t.Errorf("%s: the type is %s; %q", test.schema, k.Type(), f.Warnings())
		}
	}
}

func TestTypesThatAreNotReadGetAWarning(t *testing.T) {
	for schema, want := range map[string]string{
		"optional binary a (ENUM)":                             "",
		"optional binary a (BSON)":                             "type BSON",
		"optional binary a (FUTURE)":                           "type number 27",
		"optional binary a (DATE)":                             "type DATE",
		"required group a { optional binary b (GEOMETRY) }":    "type GEOMETRY",
		"required group a (VARIANT) { optional binary other }": "type VARIANT",
	} {
		f := opened(t, made{rows: 1, schema: schema, columns: []madeColumn{binaries("", "1", "x")}})
		if got := strings.Join(f.Warnings(), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: %q", schema, got)
		}
	}
}
