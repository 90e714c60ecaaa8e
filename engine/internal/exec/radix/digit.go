package radix

import "math/bits"

// widen returns the least and the greatest of each code, among lo, hi and rows.
func widen(lo, hi Entry, rows []Entry) (least, most Entry) {
	for _, e := range rows {
		lo.Partition, hi.Partition = min(lo.Partition, e.Partition), max(hi.Partition, e.Partition)
		lo.Order, hi.Order = min(lo.Order, e.Order), max(hi.Order, e.Order)
	}
	return lo, hi
}

// digit is the first bits in which some codes differ: those of the partition, and then those of the
// order if there is room.
type digit struct {
	order     uint64 // the least
	partition uint32 // likewise
	times     uint64 // the partition is multiplied by this, and divided by 1<<32
	rest      uint   // the bits of the order that are left out
}

// digitBetween returns a digit of at most width bits for codes with the bounds of widen, and the
// number of its values.
func digitBetween(lo, hi Entry, width int) (d digit, values int) {
	d = digitOf(bits.Len32(hi.Partition-lo.Partition), bits.Len64(hi.Order-lo.Order), width)
	d.order, d.partition = lo.Order, lo.Partition
	return d, int(d.of(hi)) + 1
}

// digitOf returns a digit of at most width bits for codes of a given length.
func digitOf(partitionBits, orderBits, width int) digit {
	up := min(max(width-partitionBits, 0), orderBits)
	return digit{times: 1 << (32 + up - max(partitionBits-width, 0)), rest: uint(orderBits - up)}
}

func (d digit) of(e Entry) uint64 {
	return uint64(e.Partition-d.partition)*d.times>>32 | (e.Order-d.order)>>d.rest
}
