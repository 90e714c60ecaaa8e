package typetext

import "encoding/hex"

// UUIDBytes is the number of bytes of a UUID.
const UUIDBytes = 16

// UUID appends a UUID, such as 550e8400-e29b-41d4-a716-446655440000.
func UUID(b, id []byte) []byte {
	from := 0
	for _, to := range [5]int{4, 6, 8, 10, UUIDBytes} {
		if from > 0 {
			b = append(b, '-')
		}
		b = hex.AppendEncode(b, id[from:to])
		from = to
	}
	return b
}
