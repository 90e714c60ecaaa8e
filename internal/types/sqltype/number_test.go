package sqltype

import (
	"bytes"
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
)

func TestKeysOfNumbersCompareAsTheNumbers(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(of ...string) string { return of[r.IntN(len(of))] }
	var texts []string
	var numbers []*big.Rat
	for range 300 {
		s := pick("", "-", "+") + pick("0", "1", "2", "9", "10", "019", "99", "12345678901234567890123") +
			pick("", "", ".0", ".5", ".50", ".05", ".55", ".99") + pick("", "", "", "e1", "E-1", "e+2", "e-30", "e999", "e1000")
		n, _ := new(big.Rat).SetString(s)
		texts, numbers = append(texts, s), append(numbers, n)
	}
	for i, a := range texts {
		for j, b := range texts[:i] {
			if got, want := bytes.Compare(appendNumberKey(nil, a), appendNumberKey(nil, b)), numbers[i].Cmp(numbers[j]); got != want {
				t.Fatalf("%s and %s compare as %d, want %d", a, b, got, want)
			}
		}
	}
}

func TestKeysOfWholeNumbersAndTextsAreThoseOfOlderNodes(t *testing.T) {
	for s, want := range map[string]string{
		"0": "7000000000", "-0": "7000000000", " 0120": "7000000003313230", "-10": "6efffffffdcecf",
		"": "74", ".": "742e", "1e": "743165", "1x": "743178",
	} {
		if got := fmt.Sprintf("%x", appendNumberKey(nil, s)); got != want {
			t.Errorf("the key of %q is %s, want %s", s, got, want)
		}
	}
}
