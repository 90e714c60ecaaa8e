package sor

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/eau2db/eau2/column"
)

// look infers the schema from the first limit rows, or from all rows if limit is negative.
func (rd *reader) look(ctx context.Context, limit int64) (fields []column.Field, typed []bool, err error) {
	var text []bool
	more := true
	for looks := 0; more && looks < maxPasses; looks++ {
		rd.sample = &sample{format: rd.format, lines: rd.layout.Lines, text: text, header: rd.layout.Header, fieldCount: rd.fieldCount}
		rd.sample.collectsEvidence = rd.o.ForTable && len(rd.o.Columns)+len(rd.o.Types) > 0
		if err := rd.inferOnce(ctx, limit); err != nil {
			return nil, nil, err
		}
		if first := rd.sample.first; first != nil {
			again, err := rd.spansLines(ctx, *first)
			if !again && err == nil {
				again, err = rd.findReturns(ctx, first.Problem)
			}
			if again {
				err = rd.detect(ctx)
			}
			if err != nil {
				return nil, nil, err
			}
			if again {
				return rd.look(ctx, limit)
			}
			rd.origins.locate(&first.Problem)
		}
		if f, ok := rd.format.(*jsonText); ok {
			if f.placeEmptyKey() {
				return rd.look(ctx, limit)
			}
			rd.layout.Names = slices.Clone(f.names)
		}
		if fields, typed, err = rd.sample.schema(&rd.o, rd.layout); err != nil {
			return nil, nil, rd.in.explain(err)
		}
		text, more = rd.sample.texts(fields)
		rd.sample.hasAllRows = limit < 0
	}
	return fields, typed, nil
}

// maxPasses is how often inference may pass over the rows. One pass is enough, unless a column of
// strings has numbers beyond FLOAT.
const maxPasses = 4

func (rd *reader) inferOnce(ctx context.Context, limit int64) error {
	if limit < 0 {
		rd.meter.expect(rd.in)
	}
	switch {
	case rd.in.source == nil:
		return rd.sampleStream(ctx, limit)
	case limit < 0 && !rd.fieldCount.refusesSome(): // a survey does not count fields
		return rd.inferAll(ctx)
	}
	return rd.sampleSource(ctx, limit)
}

// sampleSource looks at the first rows of a Source.
func (rd *reader) sampleSource(ctx context.Context, limit int64) error {
	start := rd.layout.Start
	return rd.sample.read(ctx, &sourceReader{source: rd.in.source, pos: start}, start, &rd.o, limit)
}

func (rd *reader) sampleStream(ctx context.Context, limit int64) error {
	text, err := rd.open(ctx, false)
	if err != nil {
		return err
	}
	if rd.in.again && limit >= 0 {
		defer rd.meter.bytes.Store(0)
	}
	if limit < 0 {
		var end func()
		text, end = rd.prefetchStream(ctx, text)
		defer end()
	}
	start := rd.layout.Start
	if _, err := io.CopyN(io.Discard, &interrupted{ctx, text}, start); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	return rd.sample.read(ctx, &interrupted{ctx, text}, start, &rd.o, limit)
}
