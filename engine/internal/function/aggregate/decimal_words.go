package aggregate

import "github.com/eau2db/eau2/internal/types/decimal"

// These aggregates return a word of their result.
var (
	// SumLow and SumHigh are SUM of INTs.
	SumLow, SumHigh = wordOfSum("SUM_LOW"), wordOfSum("SUM_HIGH")
	// SumClamped is function.ClampWords of these two. Windows lack it.
	SumClamped = wordOfSum("SUM_CLAMPED")
	// MinLow and MaxLow take both words. MIN or MAX of the high ones gives the high word.
	MinLow, MaxLow = wordOfExtreme("MIN_LOW"), wordOfExtreme("MAX_LOW")
)

func wordOfSum(name string) *Func {
	return &Func{Name: "DECIMAL " + name, Usage: name + "(x, …)", Args: 1, Types: anInt, Total: true}
}

func wordOfExtreme(name string) *Func {
	return &Func{Name: "DECIMAL " + name, Usage: name + "(x, …)", Args: 2, Types: anInt, Total: true,
		Idempotent: true}
}

// IsSum reports whether f is SUM, or a word of it.
func (f *Func) IsSum() bool { return f == Sum || f == SumLow || f == SumHigh }

// As returns the result of f, which IsSum or is SumClamped. ok is false if that is no INT.
func (a IntSum) As(f *Func) (_ int64, ok bool) {
	switch s := decimal.SplitOf(a.high, a.low); f {
	case SumHigh:
		return s.High, true
	case SumClamped:
		return s.Clamped(), true
	default:
		return s.Low, s.High == 0 || f == SumLow
	}
}
