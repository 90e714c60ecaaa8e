package group

import (
	"encoding/binary"
	"errors"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// pieceWords is roughly the number of words of a list in a row of state.
const pieceWords = 1 << 14

// listState serializes a list of entries as bytes. A number takes eight bytes, the least
// significant first. A string is its length plus 1, as a varint, and then its bytes. 0 stands for
// no string.
type listState struct {
	of       accumulator
	slot     *slot
	operands []int // the operand of each word of an entry if it is a string, else -1
	plain    bool  // no word is a string
}

func (a *Aggregation) listState(f accumulator, at *slot, operands ...int) stateCodec {
	s := &listState{of: f, slot: at, operands: operands, plain: true}
	for i, o := range operands {
		if o >= 0 && !a.isText(o) {
			operands[i] = -1
		}
		s.plain = s.plain && operands[i] < 0
	}
	return s
}

func (*listState) types() []column.Type { return []column.Type{column.String} }

func (s *listState) size(state []uint64) (pieces, words int) {
	n := int(state[s.slot.at+listCount])
	per := s.entries()
	return max(1, (n+per-1)/per), min(n, per) * len(s.operands)
}

// entries returns the number of entries in a piece.
func (s *listState) entries() int { return max(1, pieceWords/len(s.operands)) }

func (s *listState) write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	if r.lists == nil {
		r.lists = map[*listState]*listWalk{}
	}
	walk := r.lists[s]
	if walk == nil {
		walk = &listWalk{a: r.a, entryWords: len(s.operands)}
		r.lists[s] = walk
	}
	words := 0
	for i, o := range off {
		if r.nth == nil || r.nth[i] == 0 {
			_, n := s.size(state[int(o):])
			words += n
		}
	}
	buf := make([]byte, 0, 8*words+64) // the batch's strings point into buf, so it is never reused
	ends := make([]int, len(off))
	for i, o := range off {
		if r.nth == nil || r.nth[i] == 0 {
			walk.begin(state[s.slot.at+int(o):][:listWords])
		}
		for left := s.entries(); left > 0; {
			run := walk.next(left)
			if run == nil {
				break
			}
			left -= len(run) / len(s.operands)
			buf = s.append(r, buf, run)
		}
		ends[i] = len(buf)
		if err := r.cancelled(); err != nil {
			return err
		}
	}
	out[0].Reset(column.String, len(off))
	from := 0
	for i, end := range ends {
		out[0].Str[i] = unsafe.String(unsafe.SliceData(buf[from:]), end-from)
		from = end
	}
	return nil
}

// append appends entries to b.
func (s *listState) append(r *reader, b []byte, run []uint64) []byte {
	if s.plain {
		for _, w := range run {
			b = binary.LittleEndian.AppendUint64(b, w)
		}
		return b
	}
	for i, w := range run {
		switch operand := s.operands[i%len(s.operands)]; {
		case operand < 0:
			b = binary.LittleEndian.AppendUint64(b, w)
		case w == 0:
			b = append(b, 0)
		default:
			text := r.a.text(operand, w)
			b = append(binary.AppendUvarint(b, uint64(len(text))+1), text...)
		}
	}
	return b
}

var errState = errors.New("the state of a group is garbled")

func (s *listState) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	p := state[s.slot.at:]
	for i, text := range cols[0].Strings() {
		list := p[off[i] : off[i]+listWords]
		if len(s.operands) == 1 && s.plain {
			if err := w.readWords(list, text); err != nil {
				return err
			}
			continue
		}
		for len(text) > 0 {
			e, err := w.pool.append(w.number, list, len(s.operands))
			if err != nil {
				return err
			}
			if text, err = s.entry(w, e, text); err != nil {
				return err
			}
		}
	}
	return nil
}

// readWords appends plain words to a list.
func (w *Worker) readWords(list []uint64, text string) error {
	if len(text)%8 != 0 {
		return errState
	}
	b := unsafe.Slice(unsafe.StringData(text), len(text))
	for len(b) > 0 {
		c := list[listCursor]
		if c&cursorFree == 0 {
			var err error
			if c, err = w.pool.grow(w.number, list, 1); err != nil {
				return err
			}
		}
		n := min(c&cursorFree, uint64(len(b)/8))
		for i, dst := uint64(0), w.pool.at(c>>cursorShift); i < n; i++ {
			dst[i] = binary.LittleEndian.Uint64(b[8*i:])
		}
		list[listCursor] = c + n<<cursorShift - n
		list[listCount] += n
		b = b[8*n:]
	}
	return nil
}

// entry reads one entry at the start of text, and returns the rest.
func (s *listState) entry(w *Worker, e []uint64, text string) (string, error) {
	for k, operand := range s.operands {
		if operand < 0 {
			if len(text) < 8 {
				return "", errState
			}
			e[k] = binary.LittleEndian.Uint64(unsafe.Slice(unsafe.StringData(text), 8))
			text = text[8:]
			continue
		}
		n, size := binary.Uvarint(unsafe.Slice(unsafe.StringData(text), min(len(text), binary.MaxVarintLen64)))
		if size <= 0 || n > uint64(len(text)-size)+1 {
			return "", errState
		}
		e[k] = 0
		text = text[size:]
		if _, hasNoNulls := s.of.(*list); n == 0 && hasNoNulls {
			return "", errState
		} else if n == 0 {
			continue
		}
		h, err := w.strings(operand).keep(strings.Clone(text[:n-1]))
		if err != nil {
			return "", err
		}
		e[k], text = h, text[n-1:]
	}
	return text, nil
}

// listWalk returns the entries of a list, and of all lists that are linked to it, in runs.
type listWalk struct {
	a          *Aggregation
	entryWords int

	head  uint64 // handle of the next list
	count uint64 // entries of the first list, if no list was linked to it
	pool  *pool
	block []uint64
	class int
	used  int // entries of the block that have been returned
	left  int // entries of the list that remain
}

// begin starts with another list.
func (l *listWalk) begin(list []uint64) {
	l.head, l.count, l.left = list[listHead], list[listCount], 0
}

// next returns up to limit entries that are contiguous, or nil after the last.
func (l *listWalk) next(limit int) []uint64 {
	if l.left == 0 {
		if l.head == 0 {
			return nil
		}
		p, b := l.a.list(l.head)
		l.left = int(b[1])
		if l.left == 0 {
			l.left = int(l.count)
		}
		l.pool, l.block, l.head, l.class, l.used = p, b[listHeader:], b[0], 0, 0
	}
	size := firstEntries << l.class
	if l.used == size {
		l.block, l.used, l.class = l.pool.at(l.block[size*l.entryWords]), 0, min(l.class+1, int(lastClass(l.entryWords)))
		size = firstEntries << l.class
	}
	n := min(limit, size-l.used, l.left)
	run := l.block[l.used*l.entryWords : (l.used+n)*l.entryWords]
	l.used, l.left = l.used+n, l.left-n
	return run
}
