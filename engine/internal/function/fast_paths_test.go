package function

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// The tests in this file compare the kernels that take shortcuts with plain definitions.

func anyOf[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func anyInt(r *rand.Rand) int64 {
	return anyOf(r, int64(r.Uint64())>>r.IntN(64), r.Int64N(20)-5, powersOf10[r.IntN(19)]-r.Int64N(2), anyOf[int64](r, math.MinInt64, math.MaxInt64))
}

func anyFloat(r *rand.Rand) float64 {
	half := float64(r.IntN(40)-10) / 2
	return anyOf(r, half, math.Nextafter(half, 0), float64(r.IntN(1e5))/1000, r.NormFloat64(), math.Ldexp(r.Float64(), r.IntN(2090)-1070), float64(anyInt(r)))
}

func anyText(r *rand.Rand) (s string) {
	letters := []string{"a", "B", "k", "Zz@[`{ Aa", "é", "Я", "中", "ⓐ", "\u212a", "ɐ", "\xc3", "\xa9"}[:anyOf(r, 4, 8, 10, 12)]
	for range r.IntN(12) {
		s += anyOf(r, letters...)
	}
	return s
}

// anyVector returns random values, some of them NULL. Strings lie one after the other.
func anyVector(r *rand.Rand, t column.Type, n int) *vector.Vec {
	v := vector.Make(t, n)
	few := make([]column.Value, anyOf(r, 1, 2, 20))
	for i := range few {
		few[i] = column.Value{Valid: i != 2, Int: anyInt(r), Float: anyFloat(r), Str: anyText(r)}
	}
	for i := range n {
		v.Set(i, anyOf(r, few...))
	}
	text := strings.Join(v.Str, "")
	for i, s := range v.Str {
		v.Str[i], text = text[:len(s)], text[len(s):]
	}
	v.Const = len(few) == 1
	return v
}

// results returns the values of a kernel, and its error or its lost rows.
func results(k Kernel, t column.Type, args []*vector.Vec) (values []column.Value, rest string) {
	out := vector.Make(t, args[0].Len())
	for _, v := range args {
		out.AddNulls(v.Null)
	}
	if err := k(args, out); err != nil {
		return nil, err.Error()
	}
	for i := range out.Len() {
		values = append(values, out.Value(i))
	}
	return values, fmt.Sprint(out.Lost)
}

func plainDistance(a, b string) int64 {
	y := []rune(b)
	row := make([]int, len(y)+1)
	for j := range row {
		row[j] = j
	}
	for _, c := range a {
		above := slices.Clone(row)
		row[0]++
		for j := range y {
			row[j+1] = min(row[j]+1, above[j+1]+1, above[j]+int(boolByte(c != y[j])))
		}
	}
	return int64(row[len(y)])
}

func plainDefinitions() map[string][]Overload {
	logarithm := func(f func(float64) float64) []Overload {
		return real1(func(x float64) float64 { return f(cmp.Or(x, -1)) })
	}
	firstOf := func(s string, n int64) string {
		all := strings.Split(s, "")
		return strings.Join(all[:max(0, min(n, int64(len(all))))], "")
	}
	return map[string][]Overload{
		"ABS": {try1(absInt)}, "NEG": {try1(negInt)}, "DIV": {try2(divInt)}, "ROUND": {fn1(math.Round)}, "TRUNCATE": {try2(truncateFloat)},
		"POW": {real2(math.Pow)}, "LN": logarithm(math.Log), "LOG2": logarithm(math.Log2), "LOG10": logarithm(math.Log10),
		"TRIM": {fn2(strings.Trim)}, "LEFT": {fn2(firstOf)}, "LEVENSHTEIN": {fn2(plainDistance)},
		"%": {try2(modInt), try2(func(a, b float64) (float64, error) {
			_, err := modFloat(0, b)
			return math.Mod(a, b), err
		})},
		"<=":     {fn2(func(a, b string) bool { return a <= b })},
		">":      {fn2(func(a, b string) bool { return a > b })},
		"BIN":    {fn1(func(n int64) string { return fmt.Sprintf("%b", uint64(n)) })},
		"HEX":    {fn1(func(n int64) string { return fmt.Sprintf("%X", uint64(n)) }), fn1(func(s string) string { return fmt.Sprintf("%X", s) })},
		"LENGTH": {fn1(func(s string) int64 { return int64(utf8.RuneCountInString(s)) })},
		"LOWER":  {fn1(func(s string) string { return string(appendMapped(nil, s, unicode.ToLower)) })},
		"UPPER":  {fn1(func(s string) string { return string(appendMapped(nil, s, unicode.ToUpper)) })},
		"RIGHT":  {fn2(func(s string, n int64) string { return s[len(firstOf(s, int64(utf8.RuneCountInString(s))-max(n, 0))):] })},
		"REVERSE": {fn1(func(s string) string {
			all := strings.Split(s, "")
			slices.Reverse(all)
			return strings.Join(all, "")
		})},
	}
}

func TestKernelsComputeTheirPlainDefinitions(t *testing.T) {
	for name, definitions := range plainDefinitions() {
		r := rand.New(rand.NewPCG(1, 2))
		for _, plain := range definitions {
			o, _, _ := byName[name].Resolve(plain.Args, nil)
			kernel := o.Kernel()
			for range testsize.Of(300, 300, 20_000) {
				var args []*vector.Vec
				n := anyOf(r, 0, 1, 3, 70)
				for _, typ := range o.Args {
					args = append(args, anyVector(r, typ, n))
				}
				got, gotRest := results(kernel, o.Result, args)
				want, wantRest := results(plain.Eval, o.Result, args)
				if !slices.Equal(got, want) || gotRest != wantRest {
					t.Fatalf("%s of %v and %v is %v %s, want %v %s", name, args[0], args[len(args)-1], got, gotRest, want, wantRest)
				}
			}
		}
	}
}

func TestLikeInCaseIsLikeOfConvertedStrings(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, f := range []*Func{byName["LOWER"], byName["UPPER"]} {
		kernel := LikeInCase(f)
		for range 200 {
			n := anyOf(r, 0, 1, 30, 30, 30, 900)
			strs, converted, patterns := anyVector(r, column.String, n), vector.Make(column.String, n), new(vector.Vec)
			patterns.Fill(column.StringValue(anyOf(r, "", "", "%", "_")+anyOf(r, "k", "K", "ab", "É", "я", "zz@")+anyOf(r, "", "%", "%")), n)
			patterns.Const = r.IntN(4) > 0
			converted.AddNulls(strs.Null)
			err := f.Overloads[0].Eval([]*vector.Vec{strs}, converted)
			got, _ := results(kernel, column.Bool, []*vector.Vec{strs, patterns})
			want, _ := results(like.Kernel(), column.Bool, []*vector.Vec{converted, patterns})
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("%s of %q LIKE %q: %v", f.Name, strs.Str, patterns.Str[0], err)
			}
		}
	}
}

func TestPrintfWritesWhatPackageFmtWrites(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 10_000 {
		format := "a%%%" + anyOf(r, "", "", "-", "0", "+", " ", "+ 0", "0-", "#") + anyOf(r, "", "3", "12") + anyOf(r, "", "", ".", ".2", ".17")
		n, x, s := anyInt(r), anyFloat(r), anyText(r)
		verb, v, arg := "s", column.StringValue(s), any(s)
		switch r.IntN(3) {
		case 0:
			verb, v, arg = anyOf(r, "d", "d", "x", "X", "o"), column.IntValue(n), n
		case 1:
			verb, v, arg = anyOf(r, "f", "f", "f", "e", "E", "g", "G"), column.FloatValue(x), x
		}
		for _, v := range []column.Value{v, column.StringValue(v.String())} {
			got := byName["PRINTF"].Overloads[0].Probe([]column.Value{column.StringValue(format + verb), v})
			if want := fmt.Sprintf(format+verb, arg); got.Str != want {
				t.Fatalf("%s%s of %v is %q, want %q", format, verb, v, got.Str, want)
			}
		}
	}
}

// checkParsers compares the parsers of usual texts with the general ones.
func checkParsers(t *testing.T, s string) {
	x, err := strconv.ParseFloat(s, 64)
	if got, ok := ParseFloat(s); ok != (err == nil && strings.Trim(s, "0123456789+-.eE") == "") || ok && math.Float64bits(got) != math.Float64bits(x) {
		t.Fatalf("%q is the FLOAT %v, %v", s, got, ok)
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if got, ok := parseWhole(s); ok != (err == nil) || ok && got != n {
		t.Fatalf("%q is the INT %v, %v", s, got, ok)
	}
	at, isTime := times.Parse(s, 0)
	if got, ok := parseDateTime(s); ok != isTime || ok && got != dateTimeOf(at) {
		t.Fatalf("%q is the time %v, %v", s, got, ok)
	}
}

func TestUsualAndDamagedTextsAreParsedAlike(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		s := []byte(anyOf(r, fmt.Sprint(anyInt(r)), fmt.Sprint(anyFloat(r)), ofEpochText(randomMicros(r))[:anyOf(r, 10, 19)]))
		checkParsers(t, string(s))
		s[r.IntN(len(s))] = anyOf(r, []byte("02369+-.,;e:/ \xb0\xff")...)
		checkParsers(t, string(s))
	}
}

func FuzzFormats(f *testing.F) {
	f.Add("2024-02-29 12:00:00", "%Y-%m-%d %T")
	f.Add("-12.5", "{0:*^+9,.1f} %-08.3f")
	f.Fuzz(func(t *testing.T, s, format string) {
		checkParsers(t, s)
		for _, name := range []string{"FORMAT", "PRINTF", "STRPTIME", "STRFTIME", "TO_CHAR", "TO_DATE"} {
			o, _, _ := byName[name].Resolve([]column.Type{column.String, column.String}, nil)
			o.Probe([]column.Value{column.StringValue(s), column.StringValue(format)})
			o.Probe([]column.Value{column.StringValue(format), column.StringValue(s)})
		}
	})
}

func TestUUIDsAreOfVersion4AndDiffer(t *testing.T) {
	seen, kernel := map[string]bool{}, uuidKernel()
	for _, k := range []Kernel{kernel, kernel, uuidKernel()} {
		out := vector.Make(column.String, 500)
		err := k(nil, out)
		for _, id := range out.Str {
			if err != nil || seen[id] || !sqltype.IsUsualUUID(id) || id[14] != '4' || !strings.Contains("89ab", id[19:20]) {
				t.Fatalf("%q: %v", id, err)
			}
			seen[id] = true
		}
	}
}

func TestBase64IsThatOfTheStandardLibrary(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		data := make([]byte, r.IntN(40))
		for i := range data {
			data[i] = byte(r.Uint32())
		}
		text, _ := toBase64(nil, string(data))
		if want := base64.StdEncoding.EncodeToString(data); string(text) != want {
			t.Fatalf("%q is %s, want %s", data, text, want)
		}
		if len(text) > 0 && r.IntN(2) == 0 {
			text = slices.Insert(text, r.IntN(len(text)), anyOf[byte](r, '=', '\n', ' ', '-', 'A'))
		}
		got, err := fromBase64(nil, string(text))
		want, wrong := base64.StdEncoding.DecodeString(strings.TrimSpace(string(text)))
		if (err != nil) != (wrong != nil) || err == nil && string(got) != string(want) {
			t.Fatalf("%q is %q (%v), want %q (%v)", text, got, err, want, wrong)
		}
	}
}

func TestRandomNumbersAreUniform(t *testing.T) {
	const vectors, buckets = 100, 16
	var pairs [buckets * buckets]int // of successive numbers
	out := vector.Make(column.Float, vector.Size)
	for range vectors {
		if err := byName["RAND"].Overloads[0].Eval(nil, out); err != nil {
			t.Fatal(err)
		}
		for pair := range slices.Chunk(out.Float, 2) {
			pairs[int(pair[0]*buckets)*buckets+int(pair[1]*buckets)]++
		}
	}
	// The mean is 400, and the standard deviation 20.
	if lo, hi := slices.Min(pairs[:]), slices.Max(pairs[:]); lo < 240 || hi > 560 {
		t.Errorf("the buckets have %d to %d pairs", lo, hi)
	}
}
