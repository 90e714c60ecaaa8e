package function

import (
	"encoding/binary"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

// strs returns the strings of each argument.
func strs(args []*vector.Vec) [][]string {
	s := make([][]string, len(args))
	for i, a := range args {
		s[i] = a.Strings()
	}
	return s
}

// concat joins all arguments.
var concat = Overload{Args: str1, Variadic: true, AsText: true, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
	cols := strs(args)
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		for _, c := range cols {
			if len(dst)+len(c[i]) > vector.MaxString {
				return nil, vector.ErrTooLong
			}
			dst = append(dst, c[i]...)
		}
		return dst, nil
	})
}}

// concatWS joins the arguments that are not NULL, with the first argument between them.
var concatWS = Overload{
	Args: []column.Type{column.String, column.String}, Variadic: true, AsText: true, Result: column.String, NullSafe: true,
	Eval: func(args []*vector.Vec, out *vector.Vec) error {
		cols := strs(args)
		out.AddNulls(args[0].Null)
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			first := true
			for k, c := range cols[1:] {
				if args[k+1].IsNull(i) {
					continue
				}
				if !first && cols[0][i] != "" {
					dst = append(dst, cols[0][i]...)
				}
				dst, first = append(dst, c[i]...), false
			}
			return dst, nil
		})
	},
}

// elt returns the n-th of the arguments after n.
var elt = Overload{
	Args: []column.Type{column.Int, column.String}, Variadic: true, Result: column.String, NullSafe: true,
	Eval: func(args []*vector.Vec, out *vector.Vec) error {
		cols := strs(args[1:])
		for i, n := range args[0].Int {
			if args[0].IsNull(i) || n < 1 || n > int64(len(cols)) || args[n].IsNull(i) {
				out.Str[i] = ""
				out.SetNull(i)
				continue
			}
			out.Str[i] = cols[n-1][i]
		}
		return nil
	},
}

// field returns the position of the first argument among the others.
func field[T value]() Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{t, t}, Variadic: true, Result: column.Int, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		x := of[T](args[0])
		clear(out.Int)
		for k := len(args) - 1; k > 0; k-- {
			for i, y := range of[T](args[k]) {
				if x[i] == y && !args[0].IsNull(i) && !args[k].IsNull(i) {
					out.Int[i] = int64(k)
				}
			}
		}
		return nil
	}}
}

// characters returns what add appends for each argument that is not NULL.
func characters(add func(dst []byte, n int64) []byte) Overload {
	return Overload{
		Args: []column.Type{column.Int}, Variadic: true, Result: column.String, NullSafe: true,
		Eval: func(args []*vector.Vec, out *vector.Vec) error {
			return eachString(out, func(dst []byte, i int) ([]byte, error) {
				for _, a := range args {
					if !a.IsNull(i) {
						dst = add(dst, a.Int[i])
					}
				}
				return dst, nil
			})
		},
	}
}

// appendBytes appends the bytes of n, a number of 32 bits, without zeros at its start.
func appendBytes(dst []byte, n int64) []byte {
	for shift := 24; shift > 0; shift -= 8 {
		if uint32(n)>>shift != 0 {
			dst = append(dst, byte(n>>shift))
		}
	}
	return append(dst, byte(n))
}

// appendRune appends the character n of Unicode, or the replacement character if there is none.
func appendRune(dst []byte, n int64) []byte {
	if int64(rune(n)) != n {
		n = utf8.RuneError
	}
	return utf8.AppendRune(dst, rune(n))
}

func replace(dst []byte, s, from, to string) ([]byte, error) {
	if from == "" {
		return append(dst, s...), nil
	}
	if len(s)*max(len(to), 1) > vector.MaxString && len(s)+strings.Count(s, from)*(len(to)-len(from)) > vector.MaxString {
		return nil, vector.ErrTooLong
	}
	for {
		i := match.Index(s, from)
		if i < 0 {
			return append(dst, s...), nil
		}
		dst = append(append(dst, s[:i]...), to...)
		s = s[i+len(from):]
	}
}

// insert replaces some characters of a string by another string.
var insert = Overload{
	Args: []column.Type{column.String, column.Int, column.Int, column.String}, Result: column.String,
	Eval: func(args []*vector.Vec, out *vector.Vec) error {
		strs, from, n, with := args[0].Strings(), args[1].Int, args[2].Int, args[3].Strings()
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			s := strs[i]
			if from[i] < 1 || from[i] > length(s) {
				return append(dst, s...), nil
			}
			tail := skip(s, from[i]-1)
			head := s[:len(s)-len(tail)]
			if n[i] < 0 {
				tail = ""
			}
			tail = skip(tail, n[i])
			return append(append(append(dst, head...), with[i]...), tail...), nil
		})
	},
}

func reverse(dst []byte, s string) ([]byte, error) {
	dst, to := extend(dst, len(s))
	if beginsWithASCII(s, len(s)) {
		for at := 0; at < len(s)-8; at += 8 {
			binary.BigEndian.PutUint64(to[len(s)-at-8:len(s)-at], word(s, at))
		}
		binary.BigEndian.PutUint64(to, word(s, len(s)-8))
		return dst, nil
	}
	for s != "" {
		w := 1
		switch {
		case len(s) >= 8 && word(s, 0)&highBits == 0:
			w = 8
			binary.BigEndian.PutUint64(to[len(s)-w:], word(s, 0))
		case s[0] < utf8.RuneSelf:
			to[len(s)-1] = s[0]
		default:
			w = width(s)
			copy(to[len(s)-w:], s[:w])
		}
		s = s[w:]
	}
	return dst, nil
}

// initcap appends s with a capital at the start of each word.
func initcap(dst []byte, s string) ([]byte, error) {
	inside := false // a word
	return appendMapped(dst, s, func(r rune) rune {
		first := !inside
		inside = unicode.IsLetter(r) || unicode.IsDigit(r)
		if first {
			return unicode.ToUpper(r)
		}
		return unicode.ToLower(r)
	}), nil
}

func repeat(dst []byte, s string, n int64) ([]byte, error) {
	if n <= 0 || s == "" {
		return dst, nil
	}
	if n > vector.MaxString || n*int64(len(s)) > vector.MaxString {
		return nil, vector.ErrTooLong
	}
	if len(s) == 1 && n <= 64 {
		end := len(dst) + int(n)
		for len(dst) < end {
			dst = binary.LittleEndian.AppendUint64(dst, uint64(s[0])*lowBits)
		}
		return dst[:end], nil
	}
	start, total := len(dst), len(s)*int(n)
	dst = append(slices.Grow(dst, total), s...)
	for made := len(s); made < total; made = len(dst) - start {
		dst = append(dst, dst[start:start+min(made, total-made)]...)
	}
	return dst, nil
}

// pad returns an overload of LPAD or RPAD: with two arguments it fills with spaces, with three it
// fills with the third.
func pad(left bool, optional int) Overload {
	fill := func(dst []byte, s string, n int64, with string) ([]byte, error) {
		if n < 0 {
			return nil, errNull
		}
		missing := n - length(s)
		if missing <= 0 {
			return append(dst, take(s, n)...), nil
		}
		if with == "" {
			return dst, nil
		}
		if missing > vector.MaxString {
			return nil, vector.ErrTooLong
		}
		if !left {
			dst = append(dst, s...)
		}
		rest := ""
		if len(with) > 1 {
			each := length(with)
			missing, rest = missing/each, take(with, missing%each)
		}
		dst, err := repeat(dst, with, missing)
		if err != nil {
			return nil, err
		}
		dst = append(dst, rest...)
		if left {
			dst = append(dst, s...)
		}
		return dst, nil
	}
	if optional > 0 {
		return text2(func(dst []byte, s string, n int64) ([]byte, error) { return fill(dst, s, n, " ") })
	}
	return text3(fill)
}

// quote returns a string as an SQL literal of any dialect.
var quote = Overload{Args: str1, Result: column.String, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
	strs := args[0].Strings()
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		if args[0].IsNull(i) {
			return append(dst, "NULL"...), nil
		}
		if strings.ContainsAny(strs[i], "\\\x00\x1a") {
			dst = append(dst, 'E')
		}
		dst = append(dst, '\'')
		for _, c := range []byte(strs[i]) {
			switch c {
			case '\'', '\\':
				dst = append(dst, c, c)
			case 0:
				dst = append(dst, '\\', '0')
			case 26:
				dst = append(dst, '\\', 'Z')
			default:
				dst = append(dst, c)
			}
		}
		return append(dst, '\''), nil
	})
}}

// soundexCodes has the digit of each letter from A to Z. Vowels have 0.
const soundexCodes = "01230120022455012623010202"

func soundex(dst []byte, s string) ([]byte, error) {
	start, last := len(dst), byte('0')
	for _, r := range s {
		if !unicode.IsLetter(r) {
			continue
		}
		if r >= 'a' && r <= 'z' {
			r -= 'a' - 'A'
		}
		code := byte('0')
		if r >= 'A' && r <= 'Z' {
			code = soundexCodes[r-'A']
		}
		if len(dst) == start {
			dst = utf8.AppendRune(dst, r)
		} else if code != '0' && code != last {
			dst = append(dst, code)
		} else if code == '0' {
			continue // MySQL counts equal digits once even if such a letter is between them
		}
		last = code
	}
	for n := utf8.RuneCount(dst[start:]); n > 0 && n < 4; n++ {
		dst = append(dst, '0')
	}
	return dst, nil
}
