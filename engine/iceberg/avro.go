package iceberg

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/eau2db/eau2/sor"
)

// maxBlockBytes limits a block of an Avro file, and so a record. Writers make blocks of some 64 kB.
const maxBlockBytes = 16 << 20

// readAvro calls begin with the header of an Avro file, and then yield with each record.
func readAvro[T any](ctx context.Context, s sor.Source, begin func(*ocf.Reader) error, yield func(*T) error) error {
	options := []avro.SchemaOpt{avro.WithLaxNames(nil)} // partition fields have the names of columns
	for _, logical := range []string{"date", "time-micros", "timestamp-micros", "timestamp-nanos",
		"local-timestamp-micros", "local-timestamp-nanos", "decimal", "uuid"} {
		options = append(options, avro.CustomType{LogicalType: logical}) // keeps the stored values
	}
	buffered := bufio.NewReaderSize(io.NewSectionReader(s, 0, s.Size()), int(min(s.Size(), 1<<20)))
	r, err := ocf.NewReader(buffered, ocf.WithSchemaOpts(options...), ocf.WithDecodeOpts(avro.SkipUnknown()),
		ocf.WithMaxBlockBytes(maxBlockBytes), ocf.WithMaxDecompressedBlockBytes(maxBlockBytes))
	if err != nil {
		return fmt.Errorf("it cannot be read as Avro: %w", err)
	}
	defer r.Close()
	for err = begin(r); err == nil && ctx.Err() == nil; {
		record := new(T)
		if err = r.Decode(record); err == io.EOF { // an EOF within the file is wrapped
			return nil
		} else if err != nil {
			return fmt.Errorf("it cannot be read as Avro: %w", err)
		}
		err = yield(record)
	}
	return errors.Join(err, ctx.Err())
}

// fieldIDs returns the field ids of the record at a path of names. They are -1 where there are
// none.
func fieldIDs(n *avro.SchemaNode, path ...string) (ids []int32) {
	for _, branch := range n.Branches {
		ids = append(ids, fieldIDs(&branch, path...)...)
	}
	for _, f := range n.Fields {
		if len(path) == 0 {
			id := int32(-1)
			_, _ = fmt.Sscan(fmt.Sprint(f.Props["field-id"]), &id)
			ids = append(ids, id)
		} else if f.Name == path[0] {
			return fieldIDs(&f.Type, path[1:]...)
		}
	}
	return ids
}
