package jsontext

// CloseList ends the text of a list, in which a comma follows each element.
func CloseList(b []byte) []byte {
	if len(b) > 1 {
		b = b[:len(b)-1]
	}
	return append(b, ']')
}
