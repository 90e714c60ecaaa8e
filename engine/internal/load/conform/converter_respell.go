package conform

import (
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// respellAll is a fast path for what a cast may have to do to a whole column: UUIDs in upper case,
// and offsets for a TIMESTAMP. It reports whether it has set the results of all texts.
func (c *Converter) respellAll(texts []string) bool {
	c.results, c.text = c.results[:0], c.text[:0]
	for _, s := range texts {
		start := len(c.text)
		effect, ok := c.appendRespelled(s)
		if !ok {
			return false
		}
		text := unsafe.String(&c.text[start], len(c.text)-start)
		c.results = append(c.results, readoptions.Converted{Value: column.StringValue(text), Effect: effect})
	}
	return true
}

func (c *Converter) appendRespelled(s string) (effect string, ok bool) {
	switch {
	case c.to.Sub == sqltype.UUID:
		id, ok := sqltype.ParseUUID(s)
		c.text = sqltype.AppendUUID(c.text, id[:])
		return "", ok
	case c.to.Of == column.Timestamp && c.Into.Exists():
		t, ok := c.reader.Read(unsafe.Slice(unsafe.StringData(s), len(s)))
		ahead := int64(c.reader.Form.Ahead)
		if !ok || c.lossOf(t, ahead) != readoptions.DroppedOffset {
			return "", false
		}
		t.Sec += ahead
		c.text = times.Full.Append(c.text, t)
		return readoptions.DroppedOffset, true
	}
	return "", false
}
