// Package decimal computes with decimal numbers of up to 38 digits.
//
// A [Number] is a coefficient times a power of ten, so the point may be anywhere: a product of two
// DECIMAL(38, 18) is exact if it has at most 38 digits without the zeros at its ends. A longer
// result is rounded half away from zero, and the operation says so. No operation allocates unless
// an intermediate result exceeds 128 bits.
//
// One value has several Numbers, such as 15e-1 and 150e-2, but only one key ([Number.AppendKey]).
// Keys compare by their bytes as the values do, so operators sort, group and join them as strings.
//
//	price, _, _ := decimal.Parse("4.35")
//	total, exact := price.Mul(decimal.OfInt(100)) // 435, true
package decimal
