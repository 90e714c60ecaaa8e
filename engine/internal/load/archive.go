package load

import (
	"context"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// unpack makes in stand for the files in its archives, and reports whether its files have a format
// with a Reader. Directories of the form name=value in an archive become the Partitions of from.
func (l *Loader) unpack(ctx context.Context, in *sor.Input, from *input.Files, o Options) (columns bool, err error) {
	if from.Table != nil {
		return true, nil
	}
	name, first := in.Name(), in.Files()[0].Name()
	if err := in.Unpack(ctx, l.readOptions(ctx, o)); err != nil {
		return false, err
	}
	if in.Files()[0].Name() != first && o.SQL.Partitions != readoptions.No {
		var names []string
		for _, f := range in.Files() {
			names = append(names, f.Name())
			if from.Partitions == nil { // directories above a file that is named do not count
				names[len(names)-1] = strings.TrimPrefix(f.Name(), name+"/")
			}
		}
		if p := format.PartitionsOf(names); p != nil && (from.Partitions == nil || len(p.Fields) > len(from.Partitions.Fields)) {
			from.Partitions = p.With(&o.SQL)
		}
	}
	return format.IsColumns(ctx, in)
}
