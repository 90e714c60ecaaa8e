package function

import (
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/sorting"
)

// classes lists the functions of SQL, in the order of SHOW FUNCTIONS.
var classes = [][]*Func{
	operators, numericFunctions, stringFunctions, conditionalFunctions,
	slices.Concat(dateFunctions, timeFunctions()), jsonFunctions, listFunctions,
}

// internal lists the functions that only plans and formulas name: their wire names have a blank. A
// call of a function that no table has cannot be sent to another node.
var internal = [][]*Func{
	// Control and order.
	{Let, Raise, Refuse, Speculate, Try, Key, Sortable, Original, AppendSortKey, StructRest},
	{LikePrefix, PrefixEnd},

	// Casts.
	{FromText, ToText, InRange, InDomains, CutPadding, ToUUID, StoredUUID, ToBytea, ToFloat32, ShortDigits, TID},
	{RespellAmount, SameID, NestedCast, DecimalParts, RoundedInt, TryRoundedInt, ByteaText, ServerParts},
	{BareText, ReadBareText, BareCast, FloatText, EscapeBytes, UnescapeBytes, PartsAsText, CanonicalJSON},
	{TryFromText, TryBytea, GroupedNumber, TryGroupedNumber, SignedParts, CastParts, SameNumber, ExactNumber},
	{SameFloat},

	// Numbers.
	{AmountOf, UnitOf, OneUnit, EqualBins, AsDecimal, AsWhole, Units, OfUnits},
	{NearDecimal, NearSum, NearDifference, NearRemainder},
	{WideAdd, WideSub, WideMul, WideMod, WideDiv, WidePacked, WideAbs, WideRound, WideInRange, WideKey, WideFloat},
	{WideNearest, WideInt, WideText, WideOfText, WidePad, ScaleOfText, DisplayScale, WholeInt, WideDigits},
	{DigitsOfWords, WideOfUnits, ClampWords, CompareWords, MulAddHigh, MulAddLow},
	slices.Collect(maps.Values(OfWords)),
	slices.Collect(maps.Values(WideIntegers)),
	slices.Collect(maps.Values(WideBits)),
	postgresNumberFormats,

	// Texts.
	{RelativeSubstring, SliceBytes, Glob, SimilarPattern, PostgresPattern, AllRegexpMatches, postgresHash},
	{SplitElement, SplitLength, TextSlice, RegexpStruct, RegexpStructs, RegexpStructsWithNulls},
	duckdbFunctions, postgresTexts, postgresMatches, postgresEncodings,

	// Times and intervals.
	{TimeText, TimeStart, Rescale, ISO, AgePart, UnitHasClock, SkipUnplaced.Func, SkipMissing.Func, WeekTime},
	{MoveInZone, NameOfZone, ZoneInCodes, ZoneInPatterns, WriteTimes, ReadTimes, TimeAtPath, TimesOfElements},
	{LengthText, ToInterval, AddIntervals, ScaleInterval, TruncateInterval, IntervalPart, PartOfLeaves},
	{LocalToChar, InstantToChar, IntervalToChar},
	postgresIntervals,

	// Lists, structs and JSON.
	{MakeList, MakeStruct, Path, Cardinality, Element, ListSlice, JoinedLists, AsPart, AllMatches, Pointer},
	{AnyElement, DistinctElements, Spaced, ZipRows, FirstMode, StepwiseList},
	jsonbOperators, jsonbEdits, jsonbPaths,
}

var all, byName = index(classes)

// init derives the variants that the entries ask for, and makes all functions known by their wire
// names.
func init() {
	for _, f := range slices.Concat(all, slices.Concat(internal...)) {
		if f.Time.KeepsInfinity {
			keepInfinity(f)
		}
		if f.strictError != nil {
			f.Strict = failingVariant(f)
		}
		f.native = nativeVariant(f)
		for _, variant := range []*Func{f, f.Strict, f.native} {
			if variant != nil {
				variant.Since = max(variant.Since, f.Since)
				byName[variant.WireName()] = variant
			}
		}
	}
	for _, f := range []*Flat{Repeat, Series, Dates, StepwiseDates} {
		Flats.Add(f.Name, f)
	}
}

func index(classes [][]*Func) ([]*Func, map[string]*Func) {
	var all []*Func
	names := map[string]*Func{}
	for _, class := range classes {
		class = slices.Clone(class)
		if class[0].Class != "operator" {
			sorting.Sort(class, byNames)
		}
		for _, f := range class {
			all = append(all, f)
			names[f.Name] = f
			for _, a := range f.Aliases {
				names[a] = f
			}
		}
	}
	return all, names
}

// Lookup returns the function with a name or alias, in upper or lower case.
func Lookup(name string) (*Func, bool) {
	name = strings.ToUpper(name)
	if own, ok := registered.Lookup(name); ok {
		return own, true
	}
	f, ok := byName[name]
	return f, ok
}

// BuiltIn returns the function of SQL with a name, even if the program has registered its own.
func BuiltIn(name string) *Func { return byName[name] }

// All returns all functions in the order of SHOW FUNCTIONS. User-defined functions come last. The
// caller must not change the functions.
func All() []*Func { return slices.Concat(all, registered.Sorted()) }

func byNames(a, b *Func) int { return strings.Compare(a.Name, b.Name) }

// inClass returns the entries of a table, with one Class for all.
func inClass(class string, table []*Func) []*Func {
	for _, f := range table {
		f.Class = class
	}
	return table
}

// partial returns the new function f with Partial set.
func partial(f *Func) *Func {
	f.Partial = true
	return f
}

// since returns the new function f with Since set.
func since(protocol byte, f *Func) *Func {
	f.Since = protocol
	return f
}
