package tpch

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// parameters choose the values in the queries of TPC-H: those for which the specification gives
// the answers, or other valid ones.
type parameters struct{ random func(n int) int } // see Queries

// between returns standard, or a number from lo to hi.
func (p parameters) between(standard, lo, hi int) int {
	if p.random == nil {
		return standard
	}
	return lo + p.random(hi-lo+1)
}

// number is between as text.
func (p parameters) number(standard, lo, hi int) string {
	return strconv.Itoa(p.between(standard, lo, hi))
}

// of returns standard, or one of some words with commas between them.
func (p parameters) of(standard, words string) string {
	all := strings.Split(words, ",")
	return all[p.between(slices.Index(all, standard), 0, len(all)-1)]
}

// some returns standard, or as many different numbers from lo to hi, between quotes if those are.
func (p parameters) some(standard string, lo, hi int) string {
	if p.random == nil {
		return standard
	}
	var all []string
	for n := 1 + strings.Count(standard, ","); len(all) < n; {
		number := p.number(0, lo, hi)
		if standard[0] == '\'' {
			number = "'" + number + "'"
		}
		if !slices.Contains(all, number) {
			all = append(all, number)
		}
	}
	return strings.Join(all, ", ")
}

// nation returns standard or another nation, and its region.
func (p parameters) nation(standard string) (nation, region string) {
	nation = p.of(standard, nations)
	return nation, strings.Split(regions, ",")[slices.Index(strings.Split(nations, ","), nation)/5]
}

// month returns the first days of a month and of the one that is length months later. standard and
// last count months from January 1993, from which on they are chosen, in steps.
func (p parameters) month(standard, last, step, length int) (from, to string) {
	m := p.between(standard/step, 0, last/step) * step
	return day(1993, 1+m, 1), day(1993, 1+m+length, 1)
}

// day returns a date as text. The month and the day may be outside of their ranges.
func day(year, month, day int) string {
	return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

// The words that the specification lets parameters choose from; of the colors, some.
const (
	regions = "AFRICA,AMERICA,ASIA,EUROPE,MIDDLE EAST"
	// nations has five of each region, in the order of the regions.
	nations = "ALGERIA,ETHIOPIA,KENYA,MOROCCO,MOZAMBIQUE,ARGENTINA,BRAZIL,CANADA,PERU,UNITED STATES," +
		"CHINA,INDIA,INDONESIA,JAPAN,VIETNAM,FRANCE,GERMANY,ROMANIA,RUSSIA,UNITED KINGDOM,EGYPT,IRAN,IRAQ,JORDAN,SAUDI ARABIA"
	segments   = "AUTOMOBILE,BUILDING,FURNITURE,HOUSEHOLD,MACHINERY"
	modes      = "AIR,FOB,MAIL,RAIL,REG AIR,SHIP,TRUCK"
	sizeWords  = "ECONOMY,LARGE,MEDIUM,PROMO,SMALL,STANDARD"
	finishes   = "ANODIZED,BRUSHED,BURNISHED,PLATED,POLISHED"
	metals     = "BRASS,COPPER,NICKEL,STEEL,TIN"
	containers = "JUMBO PACK,LG BOX,LG CASE,MED BAG,MED BOX,SM CASE,SM PKG,WRAP JAR"
	colors     = "almond,azure,blue,chocolate,forest,green,lemon,olive,red,white"
)
