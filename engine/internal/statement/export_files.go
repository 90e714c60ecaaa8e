package statement

import (
	"crypto/rand"
	"encoding/binary"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// fileName returns the name that a FILENAME_PATTERN gives to file i of a directory.
func fileName(pattern string, i int) string {
	name := strings.ReplaceAll(pattern, "{i}", strconv.Itoa(i))
	if !strings.Contains(name, "{uuid") {
		return name
	}
	return strings.NewReplacer("{uuid}", newUUID(4), "{uuidv7}", newUUID(7)).Replace(name)
}

// newUUID returns a UUID of version 4, which is random, or 7, which begins with the time.
func newUUID(version byte) string {
	var id [sqltype.UUIDBytes]byte
	rand.Read(id[:])
	if version == 7 {
		copy(id[:], binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixMilli()))[2:])
	}
	id[6], id[8] = version<<4|id[6]&0x0f, 0x80|id[8]&0x3f
	return string(sqltype.AppendUUID(nil, id[:]))
}

// fileList returns the result of RETURN_FILES. The names of the files follow the path.
func fileList(rows int64, path string, files []string) *Result {
	texts := make([]string, len(files))
	for i, name := range files {
		texts[i] = string(jsontext.AppendString(nil, strings.TrimSuffix(path, "/")+name))
	}
	fields := []column.Field{{Name: "Count", Type: column.Int}, {Name: "Files", Type: column.String}}
	r := table(fields, []any{rows, "[" + strings.Join(texts, ",") + "]"})
	r.Kinds.Set(1, sqltype.ListOf(sqltype.Type{Storage: column.String}).Kind)
	return r
}
