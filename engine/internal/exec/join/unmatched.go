package join

import (
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// bitmap has a bit for each build row.
type bitmap []uint64

func newBitmap(n int) bitmap { return make(bitmap, (n+63)/64) }

func (m bitmap) set(i int)      { m[i/64] |= 1 << (i % 64) }
func (m bitmap) has(i int) bool { return m[i/64]&(1<<(i%64)) != 0 }

// unmatchedRows is the number of build rows that one call of Read looks at.
const unmatchedRows = 16 * vector.Size

// Morsels returns the number of morsels that Read has. All Probers must be done.
func (j *Join) Morsels() (int, error) {
	if !j.node.EmitsBuild() {
		return 0, nil
	}
	all := newBitmap(j.build.Len())
	for _, m := range j.matched {
		for i, w := range m {
			if all[i]&w != 0 && j.node.Kind == plan.Single {
				return 0, errSecondRow
			}
			all[i] |= w
		}
	}
	j.matched = []bitmap{all}
	return (j.build.Len() + unmatchedRows - 1) / unmatchedRows, nil
}

// Read passes on those build rows of morsel m that are part of the result because they were matched
// or unmatched (semi, anti and outer joins).
func (j *Join) Read(m int, push func(*vector.Batch) error) error {
	want := j.node.Kind == plan.Semi
	rows := make([]int32, 0, min(vector.Size, j.build.Len()))
	flush := func() error {
		if len(rows) == 0 {
			return nil
		}
		b := &vector.Batch{}
		if j.node.Kind == plan.Inner || j.node.Kind == plan.Single {
			missing, _ := j.missingSides()
			j.combine(b, missing, make([]int32, len(rows)), j.build, rows)
		} else {
			b.Sub(j.build, rows)
		}
		err := push(b)
		rows = rows[:0]
		return err
	}
	for i := m * unmatchedRows; i < min((m+1)*unmatchedRows, j.build.Len()); i++ {
		if j.matched[0].has(i) != want {
			continue
		}
		if rows = append(rows, int32(i)); len(rows) == cap(rows) {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	return flush()
}
