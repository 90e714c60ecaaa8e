package function

import (
	"github.com/eau2db/eau2/engine/internal/function/numformat"
)

var postgresNumberFormats = []*Func{
	postgresFunc("POSTGRES TO_CHAR", prepared(digitsToChar), prepared(floatToChar)),
	postgresFunc("TO_NUMBER", prepared(toNumber)),
}

func numberFormats() *formatCache[*numformat.Format] {
	return &formatCache[*numformat.Format]{compile: numformat.Parse}
}

// digitsToChar takes the digits of a number, and a format.
func digitsToChar() Overload {
	formats := numberFormats()
	return text2(func(dst []byte, digits, format string) ([]byte, error) {
		f, err := formats.get(format)
		if err != nil {
			return nil, err
		}
		return f.Append(dst, digits), nil
	})
}

// floatToChar takes a number, a format, and how many digits the type of the number has.
func floatToChar() Overload {
	formats := numberFormats()
	return text3(func(dst []byte, x float64, format string, precision int64) ([]byte, error) {
		f, err := formats.get(format)
		if err != nil {
			return nil, err
		}
		return f.AppendFloat(dst, x, int(precision)), nil
	})
}

// toNumber returns the digits of the number that a text has in a format.
func toNumber() Overload {
	formats := numberFormats()
	return text2(func(dst []byte, s, format string) ([]byte, error) {
		f, err := formats.get(format)
		if err != nil {
			return nil, err
		}
		if format == "" {
			return nil, errNull
		}
		return f.Read(dst, s)
	})
}
