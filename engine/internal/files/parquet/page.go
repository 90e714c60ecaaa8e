package parquet

// pageKind is the kind of a page.
type pageKind int

const (
	dataPage       pageKind = 0
	dictionaryPage pageKind = 2
	dataPage2      pageKind = 3
)

// encoding is the way in which the values of a page are written.
type encoding int

const (
	plain           encoding = 0
	plainDictionary encoding = 2
	rle             encoding = 3
	deltaBinary     encoding = 5
	deltaLength     encoding = 6
	deltaArray      encoding = 7
	rleDictionary   encoding = 8
	byteStreamSplit encoding = 9
)

// coded reports whether the values are codes of a dictionary.
func (e encoding) coded() bool { return e == plainDictionary || e == rleDictionary }

// pageHeader is a PageHeader.
type pageHeader struct {
	at           int64 // the offset in the file
	kind         pageKind
	size, packed int // bytes of the page, and of its compressed form in the file
	values       int
	encoding     encoding
	sum          uint32 // the CRC-32 of the bytes in the file
	summed       bool   // sum is there

	// These belong to pages of kind dataPage2.
	defs, reps   int // bytes of the levels, which come first and are never compressed
	uncompressed bool
}

func (t *thrift) pageHeader() (h pageHeader) {
	h.kind = -1
	t.fields(idsOf(1, 2, 3), func(field tag) bool {
		switch field {
		case intField | 1:
			h.kind = pageKind(t.small())
		case intField | 2:
			h.size = t.small()
		case intField | 3:
			h.packed = t.small()
		case intField | 4:
			h.sum, h.summed = uint32(t.int()), true
		case structField | 5, structField | 7:
			t.fields(idsOf(1, 2), func(field tag) bool {
				switch field {
				case intField | 1:
					h.values = t.small()
				case intField | 2:
					h.encoding = encoding(t.small())
				default:
					return false
				}
				return true
			})
		case structField | 8:
			t.fields(idsOf(1, 4, 5, 6), func(field tag) bool {
				switch field {
				case intField | 1:
					h.values = t.small()
				case intField | 4:
					h.encoding = encoding(t.small())
				case intField | 5:
					h.defs = t.small()
				case intField | 6:
					h.reps = t.small()
				case boolField | 7:
					h.uncompressed = !t.isTrue
				default:
					return false
				}
				return true
			})
		default:
			return false
		}
		return true
	})
	return h
}
