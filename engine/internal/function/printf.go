package function

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

var printf = formatter(appendFormatted)

// formatter returns the overload of PRINTF or FORMAT. It takes its arguments as strings, which f
// turns into the numbers that the format asks for.
func formatter(f func(dst []byte, format string, args []string) ([]byte, error)) Overload {
	return Overload{
		Args: []column.Type{column.String, column.String}, Optional: 1, Variadic: true, AsText: true, Result: column.String,
		Eval: func(args []*vector.Vec, out *vector.Vec) error {
			cols := strs(args)
			row := make([]string, len(cols)-1)
			return eachString(out, func(dst []byte, i int) ([]byte, error) {
				for k, c := range cols[1:] {
					row[k] = c[i]
				}
				return f(dst, cols[0][i], row)
			})
		},
	}
}

func appendFormatted(dst []byte, format string, args []string) ([]byte, error) {
	for {
		start := strings.IndexByte(format, '%')
		if start < 0 {
			return append(dst, format...), nil
		}
		dst = append(dst, format[:start]...)
		end := start + 1
		for end < len(format) && strings.IndexByte("-+ #.0123456789", format[end]) >= 0 {
			end++
		}
		if end == len(format) {
			return nil, errors.New("the format ends after %")
		}
		verb, directive := format[end], format[start:end+1]
		format = format[end+1:]
		if verb == '%' {
			dst = append(dst, '%')
			continue
		}
		if len(args) == 0 {
			return nil, fmt.Errorf("there is no argument for %s", directive)
		}
		var x any = args[0]
		ok := true
		switch verb {
		case 's':
		case 'd', 'x', 'X', 'o':
			x, ok = ParseInt(args[0])
		case 'f', 'e', 'E', 'g', 'G':
			x, ok = ParseFloat(args[0])
		default:
			return nil, fmt.Errorf("unknown format %s", directive)
		}
		if !ok {
			return nil, sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%s needs a number, not '%s'", directive, args[0])
		}
		dst, args = fmt.Appendf(dst, directive, x), args[1:]
	}
}
