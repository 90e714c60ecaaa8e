package engine

import (
	"fmt"
	"strings"
)

// RegisterReduceByKey registers a Fold that combines the values of equal keys. emit gives any
// number of key-value pairs for the rows of a batch; combine merges two values of a key, and must
// be associative and commutative. K is the type of a column. V is serialized like a Fold's result.
// A string key may be one of the batch's: it is cloned when it is retained.
//
//	var lengths = engine.RegisterReduceByKey("longest line by author", measure,
//		func(a, b int) int { return max(a, b) })
//
//	func measure(_ struct{}, b engine.Batch, emit func(int64, int)) error {
//		for i, author := range b.Ints(0) {
//			emit(author, len(b.Strings(1)[i]))
//		}
//		return nil
//	}
//
//	longest, err := lengths.Run(ctx, engine.FromTable(eng, "lines"), struct{}{}) // a map[int64]int
//
// Each worker holds one pair for each of its distinct keys, and so does the coordinator at the
// end. For very many keys write the pairs to a table, and GROUP BY.
func RegisterReduceByKey[A any, K Native, V any](name string, emit func(arg A, c Batch, emit func(K, V)) error,
	combine func(a, b V) V) RegisteredFold[A, map[K]V] {
	clone := func(k K) K { return k }
	if f, ok := any(strings.Clone).(func(K) K); ok {
		clone = f
	}
	return RegisterFold(name, func(arg A) (Fold[map[K]V], error) {
		return Fold[map[K]V]{
			Start: func() map[K]V { return map[K]V{} },
			Step: func(m map[K]V, c Batch) (map[K]V, error) {
				return m, emit(arg, c, func(k K, v V) {
					if old, ok := m[k]; ok {
						m[k] = combine(old, v)
					} else {
						m[clone(k)] = v
					}
				})
			},
			Merge: func(a, b map[K]V) (map[K]V, error) {
				for k, v := range b {
					if old, ok := a[k]; ok {
						v = combine(old, v)
					}
					a[k] = v
				}
				return a, nil
			},
			Encode: encodePairs[K, V],
			Decode: decodePairs[K, V],
		}, nil
	})
}

// pairs is the serialized form of a map: slices need less reflection.
type pairs[K Native, V any] struct {
	Keys   []K
	Values []V
}

func encodePairs[K Native, V any](m map[K]V) ([]byte, error) {
	p := pairs[K, V]{make([]K, 0, len(m)), make([]V, 0, len(m))}
	for k, v := range m {
		p.Keys, p.Values = append(p.Keys, k), append(p.Values, v)
	}
	return encodeValue(p)
}

func decodePairs[K Native, V any](b []byte) (map[K]V, error) {
	p, err := decodeValue[pairs[K, V]](b)
	if err != nil {
		return nil, err
	}
	if len(p.Keys) != len(p.Values) {
		return nil, fmt.Errorf("%d keys and %d values", len(p.Keys), len(p.Values))
	}
	m := make(map[K]V, len(p.Keys))
	for i, k := range p.Keys {
		m[k] = p.Values[i]
	}
	return m, nil
}
