package statement

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/matching"
)

// COPY reads the files of a pattern as one, in the order of the first file's columns. A LOAD with
// once reads them one by one, and must give the same rows. So a file whose header is not that of
// the table is compared with the first file, also if an earlier run has loaded that.

var errOtherOrder = errors.New("the file has its columns in another order than the first")

// fileOrder is what the header of one file has shown.
type fileOrder struct {
	names    []string // see readoptions.Options.Order
	warnings []string
}

// firstFile is the first file of a load that has any bytes.
type firstFile struct {
	index  int             // -1 if there is none
	header func() []string // returns nil if it has none, or cannot be read
}

func (l *fileLoad) findFirst() firstFile {
	index := slices.IndexFunc(l.files, func(f input.Listed) bool { return f.Err == nil && f.Version.Size > 0 })
	return firstFile{index, sync.OnceValue(func() []string {
		files, release := l.fetch([]int{index})
		defer release()
		if files[0].Err != nil { // its own load reports the error
			return nil
		}
		return l.core.loader.Header(l.ctx, files[0].Files(), l.st.Options)
	})}
}

// compareWithFirst returns the hook for the header of a file, which fills in order. It returns nil
// if the file needs none.
func (l *fileLoad) compareWithFirst(f input.Listed, order *fileOrder) func(header, columns []string) error {
	if l.st.ByName != nil || l.first.index < 0 || f.ID == l.files[l.first.index].ID {
		return nil
	}
	return func(header, columns []string) error {
		first := l.first.header()
		positions := matching.Permutation(first, header)
		if positions == nil {
			positions = matching.Permutation(columns, header)
		}
		if positions == nil && first != nil {
			order.warnings = []string{fmt.Sprintf("%s: it has other names of columns than %s, and was read by "+
				"position; the option by_name matches its names with those of the table",
				f.Name, l.files[l.first.index].Name)}
		}
		if slices.IsSorted(positions) {
			return nil
		}
		for _, at := range positions {
			order.names = append(order.names, header[at])
		}
		return errOtherOrder
	}
}
