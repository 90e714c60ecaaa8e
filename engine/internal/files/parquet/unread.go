package parquet

import (
	"fmt"
	"strconv"
)

// logicalNames has the names of logical types in the format.
var logicalNames = map[logical]string{
	mapType: "MAP", listType: "LIST", decimal: "DECIMAL", date: "DATE", timeOfDay: "TIME", timestamp: "TIMESTAMP",
	integer: "INT", bson: "BSON", uuid: "UUID", float16: "FLOAT16", variantType: "VARIANT", geometry: "GEOMETRY",
	geography: "GEOGRAPHY", interval: "INTERVAL",
}

// isRead reports whether the package knows what values of a logical type mean.
func (l logical) isRead() bool {
	switch l {
	case noLogical, textType, mapType, listType, enumType, decimal, date, timeOfDay, timestamp, integer,
		nullType, jsonType, uuid, float16, variantType, interval:
		return true
	}
	return false
}

func (l logical) name() string {
	if name, ok := logicalNames[l]; ok {
		return name
	}
	return "number " + strconv.Itoa(int(l))
}

// Warnings returns a line for each column with a logical type that is not read as such.
func (f *File) Warnings() (warnings []string) {
	for _, c := range f.columns[:len(f.fields)] {
		if name := c.firstUnread(); name != "" {
			warnings = append(warnings, fmt.Sprintf("column %s: eau2 cannot read its Parquet type %s, and shows the values as they are stored", c.name, name))
		}
	}
	return warnings
}

// firstUnread returns the name of a logical type in n that is not read, or "".
func (n *node) firstUnread() string {
	name := n.unread
	for i := 0; name == "" && i < len(n.children); i++ {
		name = n.children[i].firstUnread()
	}
	return name
}
