package function

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ClassList is the class of the functions of lists and maps. One that takes a lambda or a key for
// each element, is written with other functions, or has a type that its fields cannot express, has
// a rule in plan/list_functions.go.
const ClassList = "list"

// These functions are written by the planner, which gives them the lambda or the types they need.
var (
	// AnyElement is true if the lambda is true for an element, else NULL if it is NULL for one.
	AnyElement = &Func{Name: "ANY ELEMENT", Class: ClassList, Overloads: allSafe(withLambda(column.Bool, anyElement))}
	// DistinctElements is LIST_DISTINCT for the result of Collect. It keeps one NULL.
	DistinctElements = &Func{Name: "DISTINCT ELEMENTS", Class: ClassList, Overloads: overloads(collected(picking(distinctWithNull)))}
	// SplitElement is an element of STRING_SPLIT, at an index of a jsontext.Step.
	SplitElement = withKind("ELEMENT OF SPLIT", try3(splitElement).safe())
	// SplitLength is the length of STRING_SPLIT.
	SplitLength = withKind("LENGTH OF SPLIT", fn2(nested.SplitLength))
	// Spaced returns a list with the CollectedComma.
	Spaced = withKind("SPACED LIST", moving(spaced, column.String).safe())
	// ZipRows is LIST_ZIP with rows in place of structs.
	ZipRows = &Func{Name: "LIST_ZIP TO ROWS", Class: ClassList,
		Overloads: overloads(movingSeveral(zipRows, column.Bool))}
	// RegexpStruct and RegexpStructs are REGEXP_EXTRACT and REGEXP_EXTRACT_ALL with names.
	RegexpStruct, RegexpStructs = withKind("REGEXP GROUPS", regexpGroups(false, false)), withKind("ALL REGEXP GROUPS", regexpGroups(true, false))
)

// CollectedComma is the separator of LIST(x).
const CollectedComma = ", "

// collected returns o, whose lists have the CollectedComma.
func collected(o Overload) Overload {
	plain := o.Lambda
	o.Lambda = func(body Body) Kernel {
		k := plain(body)
		return func(args []*vector.Vec, out *vector.Vec) error {
			err := k(args, out)
			if err == nil && out.IsNested() {
				nested.WithComma(out.Nested.Array, CollectedComma)
			}
			return err
		}
	}
	return o
}

func spaced(m *mover) error {
	l := &m.lists[0]
	if err := m.open(0, 1, (*nested.Lists).Open); err != nil || m.out.Len() == 0 {
		return err
	}
	l.SetWith(m.out, l.Elements)
	nested.WithComma(m.out.Nested.Array, CollectedComma)
	return nil
}

var listOfStrings = sqltype.ListOf(sqltype.Type{Storage: column.String})

var seriesLists = overloads(seriesList(Series, column.Int, column.Int, column.Int, column.Bool),
	seriesList(Dates, column.String, column.String, column.Int, column.Bool, column.String))

var listFunctions = inClass(ClassList, append([]*Func{
	{Name: "LIST_TRANSFORM", Aliases: []string{"ARRAY_TRANSFORM", "LIST_APPLY", "ARRAY_APPLY", "APPLY"},
		List: ListTraits{OnlySQL: true}, Usage: "LIST_TRANSFORM(l, lambda x[, i]: expression)",
		Doc:       "the list of the expression's values for each element x, at position i",
		Overloads: allSafe(withLambda(column.String, transform))},
	{Name: "LIST_FILTER", Aliases: []string{"ARRAY_FILTER", "FILTER"}, List: ListTraits{OnlySQL: true},
		Usage: "LIST_FILTER(l, lambda x[, i]: condition)", Doc: "the elements for which the condition is true",
		Overloads: allSafe(picking(filter))},
	{Name: "LIST_REDUCE", Aliases: []string{"ARRAY_REDUCE", "REDUCE"}, List: ListTraits{OnlySQL: true},
		Usage:     "LIST_REDUCE(l, lambda a, x[, i]: expression[, first])",
		Doc:       "the expression for the last element, where a is its value for the element before",
		Overloads: ofEachType(reduce)},
	{Name: "LIST_CONTAINS", Aliases: []string{"LIST_HAS", "ARRAY_CONTAINS", "ARRAY_HAS"},
		List: ListTraits{Params: "lx"}, Usage: "LIST_CONTAINS(l, x) or x IN l", Doc: "whether an element equals x",
		Overloads: allSafe(withLambda(column.Bool, listContains, column.Bool))},
	{Name: "LIST_POSITION", Aliases: []string{"LIST_INDEXOF", "ARRAY_POSITION", "ARRAY_INDEXOF"}, List: ListTraits{Params: "lx"},
		Hoisted: true, Usage: "LIST_POSITION(l, x)", Doc: "the position of the first element that is x, from 1; NULL if there is none",
		Overloads: allSafe(withLambda(column.Int, listPosition))},
	{Name: "LIST_HAS_ANY", Aliases: []string{"ARRAY_HAS_ANY"}, List: ListTraits{Params: "ll"},
		Alike: true, Usage: "LIST_HAS_ANY(a, b)", Doc: "whether the lists have a common element"},
	{Name: "LIST_HAS_ALL", Aliases: []string{"ARRAY_HAS_ALL"}, List: ListTraits{Params: "ll"},
		Alike: true, Usage: "LIST_HAS_ALL(a, b)", Doc: "whether a has all elements of b that are not NULL",
		Overloads: allSafe(fold(column.Bool, listHasAll, column.Int))},
	{Name: "LIST_INTERSECT", Aliases: []string{"ARRAY_INTERSECT"}, List: ListTraits{Params: "ll"},
		Alike: true, Usage: "LIST_INTERSECT(a, b)", Doc: "the distinct elements of a that b has too",
		Overloads: allSafe(picking(listIntersect, column.Int))},
	{Name: "LIST_DISTINCT", Aliases: []string{"ARRAY_DISTINCT"}, Usage: "LIST_DISTINCT(l)", Doc: "l without repeated elements and NULLs",
		Overloads: allSafe(picking(listDistinct))},
	{Name: "LIST_UNIQUE", Aliases: []string{"ARRAY_UNIQUE"}, Usage: "LIST_UNIQUE(l)", Doc: "the number of distinct elements that are not NULL"},
	{Name: "LIST_SORT", Aliases: []string{"ARRAY_SORT"}, List: ListTraits{Params: "l ss"},
		Usage: "LIST_SORT(l[, 'DESC'[, 'NULLS FIRST']])", Doc: "the elements in order, NULLs last",
		Overloads: allSafe(picking(listSort, column.Bool, column.Bool))},
	{Name: "LIST_REVERSE_SORT", Aliases: []string{"ARRAY_REVERSE_SORT"}, List: ListTraits{Params: "l s"},
		Usage: "LIST_REVERSE_SORT(l[, 'NULLS FIRST'])", Doc: "the elements in descending order"},
	{Name: "LIST_REVERSE", Aliases: []string{"ARRAY_REVERSE"}, List: ListTraits{KeepsElements: true},
		Usage: "LIST_REVERSE(l)", Doc: "the elements from the last to the first",
		Overloads: allSafe(moving(listReverse, column.String))},
	{Name: "LIST_CONCAT", Aliases: []string{"LIST_CAT", "ARRAY_CONCAT", "ARRAY_CAT"},
		List: ListTraits{Params: "l+", KeepsElements: true}, Alike: true, Usage: "LIST_CONCAT(a, …)",
		Doc:       "the elements of all lists; a NULL has none",
		Overloads: allSafe(movingSeveral(listConcat))},
	{Name: "LIST_APPEND", Aliases: []string{"ARRAY_APPEND", "ARRAY_PUSH_BACK"}, List: ListTraits{Params: "lx"},
		Usage: "LIST_APPEND(l, x)", Doc: "l with x at its end"},
	{Name: "LIST_PREPEND", Aliases: []string{"ARRAY_PREPEND"}, List: ListTraits{Params: "xl"}, Usage: "LIST_PREPEND(x, l)", Doc: "l with x at its start"},
	{Name: "LIST_SELECT", Aliases: []string{"ARRAY_SELECT"}, List: ListTraits{Params: "ll"},
		Usage: "LIST_SELECT(l, positions)", Doc: "the elements at these positions, from 1; NULL where there is none",
		Overloads: overloads(choosing(column.Int, byPosition))},
	{Name: "LIST_WHERE", Aliases: []string{"ARRAY_WHERE"}, List: ListTraits{Params: "ll"},
		Usage: "LIST_WHERE(l, mask)", Doc: "the elements at the positions at which a list of BOOLs is true",
		Overloads: overloads(choosing(column.Bool, byMask))},
	{Name: "LIST_RESIZE", Aliases: []string{"ARRAY_RESIZE"}, List: ListTraits{Params: "lx x"},
		Usage: "LIST_RESIZE(l, n[, x])", Doc: "l cut to n elements, or filled up with x or NULL",
		Overloads: overloads(moving(listResize, column.String, column.String, column.Int))},
	{Name: "FLATTEN", Usage: "FLATTEN(l)", Doc: "the elements of a list of lists, as one list",
		Overloads: allSafe(moving(flatten, column.String))},
	{Name: "LIST_ZIP", Aliases: []string{"ARRAY_ZIP"}, List: ListTraits{Params: "l+"}, Usage: "LIST_ZIP(a, …[, shortest])",
		Doc:       "structs of the elements at each position, up to the end of the longest list, or of the shortest",
		Overloads: allSafe(movingSeveral(listZip, column.Bool))},
	{Name: "ARRAY_TO_STRING", List: ListTraits{Params: "ls"}, Usage: "ARRAY_TO_STRING(l, separator)", Doc: "the elements that are not NULL, as one string",
		Overloads: allSafe(fold(column.String, join, column.String))},
	{Name: "LIST_AGGREGATE", Aliases: []string{"LIST_AGGR", "ARRAY_AGGREGATE", "ARRAY_AGGR"}, List: ListTraits{Params: "ls x"},
		Hoisted: true, Usage: "LIST_AGGREGATE(l, 'name'[, p or separator])", Doc: "the aggregate with this name, of the elements",
		Overloads: ofEachType(aggregateElements)},
	{Name: "LIST_FIRST", Usage: "LIST_FIRST(l)", Doc: "the first element"},
	{Name: "LIST_LAST", Usage: "LIST_LAST(l)", Doc: "the last element"},
	{Name: "LIST_DISTANCE", Aliases: []string{"ARRAY_DISTANCE"}, List: ListTraits{Params: "ll"},
		Usage: "LIST_DISTANCE(a, b)", Doc: "the Euclidean distance of two lists of numbers",
		Overloads: ofVectors(func(s kernel.Products) float64 { return math.Sqrt(s.Distance) })},
	{Name: "LIST_DOT_PRODUCT", Aliases: []string{"LIST_INNER_PRODUCT", "ARRAY_DOT_PRODUCT", "ARRAY_INNER_PRODUCT"},
		List: ListTraits{Params: "ll"}, Usage: "LIST_DOT_PRODUCT(a, b)", Doc: "the sum of the products of the elements",
		Overloads: ofVectors(func(s kernel.Products) float64 { return s.AB })},
	{Name: "LIST_COSINE_SIMILARITY", Aliases: []string{"ARRAY_COSINE_SIMILARITY"}, List: ListTraits{Params: "ll"},
		Usage: "LIST_COSINE_SIMILARITY(a, b)", Doc: "the cosine of the angle between two lists of numbers",
		Overloads: ofVectors(cosine)},
	{Name: "LIST_COSINE_DISTANCE", Aliases: []string{"ARRAY_COSINE_DISTANCE"}, List: ListTraits{Params: "ll"},
		Usage: "LIST_COSINE_DISTANCE(a, b)", Doc: "1 minus that cosine",
		Overloads: ofVectors(func(s kernel.Products) float64 { return 1 - cosine(s) })},
	{Name: "REGEXP_SPLIT_TO_ARRAY", Aliases: []string{"STRING_SPLIT_REGEX", "STR_SPLIT_REGEX"}, Shape: listOfStrings,
		Usage: "REGEXP_SPLIT_TO_ARRAY(s, pattern[, flags])", Doc: "the parts of s between matches",
		Overloads: overloads(regexpOverload(column.String, str1, 1, 2, -1, regexpSplit))},
	{Name: "REGEXP_EXTRACT_ALL", Shape: listOfStrings, Usage: "REGEXP_EXTRACT_ALL(s, pattern[, group or names[, flags]])",
		Doc:       "all parts of s that match, or what a group of the pattern matches there",
		Overloads: overloads(regexpOverload(column.String, []column.Type{column.Int, column.String}, 2, 3, -1, regexpExtractAll).safeIf(validGroup))},
	{Name: "RANGE", List: ListTraits{OnlySQL: true}, Usage: "RANGE([from, ]to[, step])",
		Doc: "the list of the INTs or dates from from, or 0, up to but not including to", Overloads: seriesLists},
	{Name: "GENERATE_SERIES", List: ListTraits{OnlySQL: true}, Usage: "GENERATE_SERIES([from, ]to[, step])",
		Doc: "the same, including to", Overloads: seriesLists},
	{Name: "MAP", List: ListTraits{Params: "ll"}, Usage: "MAP([keys, values])", Doc: "the map of a list of different keys and a list of their values",
		Overloads: overloads(withLambda(column.String, makeMap, column.String, column.Bool))},
	{Name: "MAP_FROM_ENTRIES", Usage: "MAP_FROM_ENTRIES(l)", Doc: "the map of a list of structs with a key and a value"},
	{Name: "MAP_KEYS", List: ListTraits{Params: "m"}, Usage: "MAP_KEYS(m)", Doc: "the list of the keys",
		Overloads: ofEntries(mapKeys)},
	{Name: "MAP_VALUES", List: ListTraits{Params: "m"}, Usage: "MAP_VALUES(m)", Doc: "the list of the values",
		Overloads: ofEntries(mapValues)},
	{Name: "MAP_ENTRIES", List: ListTraits{Params: "m"}, Usage: "MAP_ENTRIES(m)",
		Doc: "a list of structs with the members key and value", Overloads: ofEntries(mapEntries)},
	{Name: "MAP_CONTAINS", List: ListTraits{Params: "mx"}, Usage: "MAP_CONTAINS(m, key) or key IN m",
		Doc: "whether m has the key"},
	{Name: "MAP_EXTRACT", Aliases: []string{"ELEMENT_AT"}, List: ListTraits{Params: "mx"},
		Usage: "MAP_EXTRACT(m, key)", Doc: "a list with the value of the key, or an empty one"},
	{Name: "MAP_CONCAT", List: ListTraits{Params: "m+"}, Usage: "MAP_CONCAT(a, …)", Doc: "the entries of all maps; the last value of a key counts",
		Overloads: allSafe(movingSeveral(mapConcat))},
}, aggregatesOfLists("ANY_VALUE", "AVG", "BOOL_AND", "BOOL_OR", "COUNT", "MAX", "MEDIAN", "MIN", "MODE", "PRODUCT", "STDDEV_SAMP", "STRING_AGG", "SUM")...))

func aggregatesOfLists(names ...string) (fs []*Func) {
	for _, name := range names {
		fs = append(fs, &Func{Name: "LIST_" + name, List: ListTraits{Aggregate: name},
			Usage: "LIST_" + name + "(l)", Doc: "the " + name + " of the elements that are not NULL"})
	}
	return fs
}
