package format

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// withOptions returns a file that has not been read yet as the options make it.
func withOptions(file named, o readoptions.Parquet) (named, error) {
	if o.BinaryAsText {
		f, ok := file.Reader.(*parquet.File)
		if !ok {
			return file, errors.New("the option binary_as_string is for Parquet files")
		}
		f.ReadBinaryAsText()
	}
	if o.RowNumbers {
		return withRowNumbers(file)
	}
	return file, nil
}

// With returns p, which may be nil, with the texts of the directories in the columns whose types
// the options do not leave to inference. A query casts them.
func (p *Partitions) With(o *readoptions.Options) *Partitions {
	if p == nil || !o.TypesPartitions() {
		return p
	}
	own := &Partitions{Fields: slices.Clone(p.Fields), kinds: maps.Clone(p.kinds), texts: p.texts}
	for i, f := range p.Fields {
		isText := o.PartitionsAsText
		for _, given := range o.PartitionTypes {
			if strings.EqualFold(given.Name, f.Name) {
				isText = !given.IsInteger
			}
		}
		if isText {
			own.Fields[i].Type = column.String
			delete(own.kinds, f.Name)
		}
	}
	return own
}
