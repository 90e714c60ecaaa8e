package key

import (
	"strings"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/eau2db/eau2/internal/system/uninit"
)

// textRef is an interned string: from its highest bits on, the number of a block, an offset in
// that, and a length. It takes half the memory of a string, and the collector need not scan it. The
// zero value is the empty string.
type textRef uint64

const (
	refBytes               = 8
	lengthBits, offsetBits = 13, 27
	maxBlocks              = 1 << (64 - offsetBits - lengthBits)
	longText               = 1<<lengthBits - 1 // a string of at least this length is a block of its own
	minLentText            = 1 << 12           // a shorter text of an array is not worth a block
	blockBytes             = 32                // the memory for an entry of textBlocks
)

// in returns the string, given all blocks.
func (r textRef) in(blocks []string) string {
	n := int(r & longText)
	if n == 0 {
		return ""
	}
	text := blocks[r>>(offsetBits+lengthBits)]
	if n == longText {
		return text
	}
	return text[r>>lengthBits&(1<<offsetBits-1):][:n]
}

// textBlocks has the texts that textRefs refer to. Workers add blocks while others read them.
type textBlocks struct {
	mu   sync.Mutex
	list atomic.Pointer[[]string]
}

func (t *textBlocks) all() []string {
	if list := t.list.Load(); list != nil {
		return *list
	}
	return nil
}

// block is one of textBlocks.
type block struct {
	text  string
	first textRef // has the number of the block
}

func (t *textBlocks) add(text string, memory *Account) (block, error) {
	if err := memory.Use(blockBytes); err != nil {
		return block{}, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	list := append(t.all(), text)
	if len(list) > maxBlocks {
		return block{}, errTooManyStrings
	}
	t.list.Store(&list)
	return block{text, textRef(len(list)-1) << (offsetBits + lengthBits)}, nil
}

// refOf returns the textRef for n bytes at an offset.
func (b *block) refOf(offset, n int) textRef { return b.first | textRef(offset<<lengthBits|n) }

// offsetIn returns where str lies in text. ok is false if it has other memory.
func offsetIn(text, str string) (offset int, ok bool) {
	offset = int(uintptr(unsafe.Pointer(unsafe.StringData(str))) - uintptr(unsafe.Pointer(unsafe.StringData(text))))
	return offset, offset >= 0 && offset <= len(text)-len(str)
}

// store returns a textRef for str. Unless it must be copied, it stays where it is if it is long, or
// a part of w.source.
func (w *internWorker) store(str string, mustCopy bool) (_ textRef, err error) {
	offset, isLent := offsetIn(w.source, str)
	isLent = isLent && minLentText <= len(w.source) && len(w.source) <= 1<<offsetBits
	switch {
	case str == "":
		return 0, nil
	case len(str) < longText && (mustCopy || !isLent):
		return w.storeCopy(str)
	}
	if err := w.account().Use(int64(len(str))); err != nil {
		return 0, err
	}
	if len(str) >= longText {
		if mustCopy {
			str = strings.Clone(str)
		}
		own, err := w.ids.blocks.add(str, w.account())
		return own.refOf(0, longText), err
	}
	if unsafe.StringData(w.lent.text) != unsafe.StringData(w.source) || len(w.lent.text) != len(w.source) {
		w.lent, err = w.ids.blocks.add(w.source, w.account())
	}
	return w.lent.refOf(offset, len(str)), err
}

func (w *internWorker) storeCopy(str string) (textRef, error) {
	if len(str) > len(w.free) {
		n := max(len(str), 1<<10, min(w.copied/2, 4<<20))
		if err := w.account().Use(int64(n)); err != nil {
			return 0, err
		}
		free := uninit.Make[byte](n)
		arena, err := w.ids.blocks.add(stringOf(free), w.account())
		if err != nil {
			return 0, err
		}
		w.arena, w.free = arena, free
	}
	offset, n := len(w.arena.text)-len(w.free), copy(w.free, str)
	w.free, w.copied = w.free[n:], w.copied+n
	return w.arena.refOf(offset, n), nil
}
