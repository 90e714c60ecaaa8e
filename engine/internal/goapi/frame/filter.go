package frame

import "strings"

// Filter keeps the rows for which cond is true, for all columns that it selects.
func (s *Step) Filter(cond Expr) *Step {
	return s.then("Filter", func(w *writer, in *cte) { w.filter(in, cond) })
}

func (w *writer) filter(in *cte, cond Expr) {
	all := w.expand(cond)
	cond = all[0]
	if len(all) > 1 {
		cond = logic("AND", all)
	}
	w.extend(nil, w.prepare(in))
	keyword := len(w.body)
	w.traits.hasWindow = false // one that is hoisted does not count
	w.print(" WHERE ", cond.condition("").whole())
	if w.traits.hasWindow {
		w.body[keyword].text = " QUALIFY "
	}
}

// Limit keeps the first n rows.
func (s *Step) Limit(n int64) *Step { return s.cut("Limit", " LIMIT ", n) }

// Offset drops the first n rows.
func (s *Step) Offset(n int64) *Step { return s.cut("Offset", " OFFSET ", n) }

func (s *Step) cut(method, keyword string, n int64) *Step {
	return s.then(method, func(w *writer, in *cte) {
		w.readOrder(in, direct)
		if w.keepsOrder[w.current] && in.isOrdered { // a later rank needs the keys
			in = w.numbered(in)
			in.observe()
			w.extend(nil, in)
			w.orderBy(in.keys())
		} else {
			w.extend(nil, w.observed(in))
		}
		w.unsorted = nil
		w.print(keyword + number(max(n, 0)))
	})
}

// Head keeps the first n rows as they come, so a join need not read all of a source.
func (s *Step) Head(n int64) *Step {
	return s.then("Show", func(w *writer, in *cte) {
		w.extend(nil, w.observed(in))
		w.print(" LIMIT " + number(n))
	})
}

// Distinct keeps the first of equal rows.
func (s *Step) Distinct() *Step {
	return s.then("Distinct", func(w *writer, in *cte) {
		if !in.isOrdered {
			w.print("SELECT DISTINCT * FROM ", in)
			w.cte.reorders = true
			return
		}
		in = w.numbered(in)
		all := strings.Join(in.ids, ", ")
		w.order = in.order
		w.print("SELECT * FROM ", in, " QUALIFY ROW_NUMBER() OVER (PARTITION BY "+all)
		w.orderBy(in.keys())
		w.print(") <= 1")
		w.unlessObserved(func() []piece {
			list := "SELECT DISTINCT " + all
			for _, p := range in.positions {
				list += ", 0 AS " + p.id
			}
			return []piece{{text: list + " FROM "}, {input: in}}
		})
	})
}

// DistinctOn keeps the first of the rows that are equal in some keys, or else in all columns.
func (s *Step) DistinctOn(keys []Expr) *Step {
	if len(keys) == 0 {
		return s.Distinct()
	}
	return s.then("DistinctOn", func(w *writer, in *cte) { w.filter(in, amongFirst(1, Window{Partition: keys})) })
}

// Sample keeps the n rows with the least hash of their values and a seed, so it does not depend on
// the order in which they come. Equal rows are numbered, to be drawn separately.
func (s *Step) Sample(n, seed int64) *Step {
	return s.then("Sample", func(w *writer, in *cte) {
		row := Cast(sequence("ROW(", append(in.all(), sequence("0")), ")"), "TEXT")
		hash := Call("HASHTEXTEXTENDED", row, Value(seed))
		draw := Call("HASHINT8EXTENDED", rowNumber(Window{Partition: []Expr{hash}}), hash)
		w.isSample = true
		w.filter(in, amongFirst(n, Window{Order: []Expr{SortKey(draw, false, false)}}))
	})
}

func rowNumber(w Window) Expr { return Agg{Func: "ROW_NUMBER"}.Over(w) }

// amongFirst is true for the first n rows of each partition.
func amongFirst(n int64, w Window) Expr { return Call("<=", rowNumber(w), sequence(number(max(n, 0)))) }
