package icebergtest

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2/roaring64"
	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"
)

// Location is where all tables claim to be.
const Location = "/warehouse/t"

// Object is a JSON object or an Avro record.
type Object = map[string]any

// Table is a table whose files have no field ids, but a name mapping. Snapshot n has the id n, the
// sequence number n, and the time n days after 1970-01-01.
type Table struct {
	Dir    string
	Fields []Object // the schema of the next snapshot
	// Partition is the id of an integer column for the files that have a partition.
	Partition int
	Metadata  Object // replaces members of the next metadata file

	manifests, schemas, snapshots, mapping []Object
}

// File is a data file or a delete file.
type File struct {
	Name      string // the path below the directory data
	Content   int    // 1 for position deletes, and 2 for equality deletes
	Partition any    // an int, or nil for the spec without partitions
	Bounds    []int  // the minimum and the maximum of field 1, or nil
	Sequence  any    // an int, or nil for that of its snapshot
	Removed   bool
	More      Object // replaces members of its data_file
}

// Fields returns the fields for columns such as "id long". Their ids begin with 1.
func Fields(columns ...string) (fields []Object) {
	for i, c := range columns {
		name, typ, _ := strings.Cut(c, " ")
		fields = append(fields, Object{"id": i + 1, "name": name, "type": typ, "required": false})
	}
	return fields
}

// Path returns what the metadata calls a file in the directory data.
func Path(name string) string { return Location + "/data/" + name }

// Write writes a file below the table's directory.
func (t *Table) Write(name string, content []byte) error {
	path := filepath.Join(t.Dir, name)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, content, 0o666))
}

// Vector returns a deletion vector, as Iceberg and Delta store it.
func Vector(rows ...uint64) []byte {
	bitmap := roaring64.BitmapOf(rows...)
	bitmap.RunOptimize()
	body := bytes.NewBufferString("\xd1\xd3\x39\x64")
	_, _ = bitmap.WriteTo(body) // a Buffer has no errors
	b := append(binary.BigEndian.AppendUint32(nil, uint32(body.Len())), body.Bytes()...)
	return binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(body.Bytes()))
}

// WriteVector writes a deletion vector for a data file, without the footer of Puffin.
func (t *Table) WriteVector(data string, rows ...uint64) (File, error) {
	const magic = "PFA1"
	vector := Vector(rows...)
	f := File{Name: data + ".puffin", Content: 1, More: Object{"file_format": "PUFFIN", "record_count": len(rows),
		"referenced_data_file": Path(data), "content_offset": len(magic), "content_size_in_bytes": len(vector)}}
	return f, t.Write("data/"+f.Name, append([]byte(magic), vector...))
}

// Commit adds a snapshot with one more manifest. Its files must all be data or all deletes, and all
// or none must have a partition.
func (t *Table) Commit(files ...File) error {
	n := len(t.snapshots) + 1
	if err := t.addManifest(n, files); err != nil {
		return err
	}
	list := fmt.Sprintf("/metadata/list%d.avro", n)
	t.snapshots = append(t.snapshots, Object{"snapshot-id": n, "schema-id": n, "timestamp-ms": n * 86_400_000, "manifest-list": Location + list})
	t.schemas = append(t.schemas, Object{"schema-id": n, "type": "struct", "fields": slices.Clone(t.Fields)})
	t.mapping = append(t.mapping, mappingOf(t.Fields)...)
	mapping, _ := json.Marshal(t.mapping) // the next call fails for the same values
	metadata := Object{"format-version": 3, "location": Location, "schemas": t.schemas, "current-schema-id": n,
		"snapshots": t.snapshots, "snapshot-log": t.snapshots, "current-snapshot-id": n,
		"properties": Object{"schema.name-mapping.default": string(mapping)},
		"partition-specs": []Object{{"spec-id": 0, "fields": []Object{}},
			{"spec-id": 1, "fields": []Object{{"field-id": 1000, "source-id": t.Partition, "name": "p", "transform": "identity"}}}}}
	maps.Copy(metadata, t.Metadata)
	text, err := json.Marshal(metadata)
	return errors.Join(err, t.writeAvro(list, listSchema, t.manifests), t.Write(fmt.Sprintf("metadata/v%d.metadata.json", n), text))
}

func mappingOf(fields []Object) (mapping []Object) {
	for _, f := range fields {
		typ, _ := f["type"].(Object)
		members, _ := typ["fields"].([]Object)
		mapping = append(mapping, Object{"field-id": f["id"], "names": []any{f["name"]}, "fields": mappingOf(members)})
	}
	return mapping
}

func long(n int) []byte { return binary.LittleEndian.AppendUint64(nil, uint64(n)) }

func (t *Table) addManifest(n int, files []File) error {
	var entries []Object
	var partitions []int
	live := 0
	for _, f := range files {
		file := Object{"content": f.Content, "file_path": Path(f.Name), "file_format": "PARQUET", "partition": Object{"p": f.Partition}}
		file["file_size_in_bytes"] = t.size("data/" + f.Name)
		if f.Bounds != nil {
			file["lower_bounds"], file["upper_bounds"] = []Object{{"key": 1, "value": long(f.Bounds[0])}}, []Object{{"key": 1, "value": long(f.Bounds[1])}}
		}
		if p, ok := f.Partition.(int); ok {
			partitions = append(partitions, p)
		}
		maps.Copy(file, f.More)
		status := 2
		if !f.Removed {
			status, live = 1, live+1
		}
		entries = append(entries, Object{"status": status, "sequence_number": f.Sequence, "data_file": file})
	}
	name := fmt.Sprintf("/metadata/manifest%d.avro", n)
	m := Object{"manifest_path": Location + name, "content": min(files[0].Content, 1), "sequence_number": n, "added_files_count": live}
	if partitions != nil {
		m["partition_spec_id"], m["partitions"] = 1,
			[]Object{{"contains_null": false, "lower_bound": long(slices.Min(partitions)), "upper_bound": long(slices.Max(partitions))}}
	}
	err := t.writeAvro(name, manifestSchema, entries)
	m["manifest_length"] = t.size(name)
	t.manifests = slices.Insert(t.manifests, 0, m)
	return err
}

// size returns that of a file below the table's directory, or 0 if it is not written yet.
func (t *Table) size(name string) int64 {
	info, err := os.Stat(filepath.Join(t.Dir, name))
	if err != nil {
		return 0
	}
	return info.Size()
}

func (t *Table) writeAvro(name, schema string, records []Object) error {
	var b bytes.Buffer
	w, err := ocf.NewWriter(&b, avro.MustParse(schema))
	if err != nil {
		return err
	}
	for _, r := range records {
		err = cmp.Or(err, w.Encode(r))
	}
	return errors.Join(err, w.Close(), t.Write(name, b.Bytes()))
}

const listSchema = `{"type": "record", "name": "manifest_file", "fields": [
	{"name": "manifest_path", "type": "string"}, {"name": "partition_spec_id", "type": "int", "default": 0},
	{"name": "manifest_length", "type": "long"},
	{"name": "content", "type": "int"}, {"name": "sequence_number", "type": "long"}, {"name": "added_files_count", "type": "int"},
	{"name": "partitions", "default": [], "type": {"type": "array", "items": {"type": "record", "name": "summary", "fields": [
		{"name": "contains_null", "type": "boolean"}, {"name": "lower_bound", "type": "bytes"}, {"name": "upper_bound", "type": "bytes"}]}}}]}`

const manifestSchema = `{"type": "record", "name": "manifest_entry", "fields": [
	{"name": "status", "type": "int"}, {"name": "sequence_number", "type": ["null", "long"]},
	{"name": "data_file", "type": {"type": "record", "name": "file", "fields": [
		{"name": "content", "type": "int"}, {"name": "file_path", "type": "string"}, {"name": "file_format", "type": "string"},
		{"name": "partition", "type": {"type": "record", "name": "tuple", "fields": [{"name": "p", "type": ["null", "long"], "field-id": 1000}]}},
		{"name": "record_count", "type": "long", "default": 0}, {"name": "file_size_in_bytes", "type": "long", "default": 0},
		{"name": "lower_bounds", "default": [], "type": {"type": "array", "items": {"type": "record", "name": "bound", "fields": [
			{"name": "key", "type": "int"}, {"name": "value", "type": "bytes"}]}}},
		{"name": "upper_bounds", "default": [], "type": {"type": "array", "items": "bound"}},
		{"name": "key_metadata", "default": null, "type": ["null", "bytes"]},
		{"name": "equality_ids", "default": null, "type": ["null", {"type": "array", "items": "int"}]},
		{"name": "referenced_data_file", "default": null, "type": ["null", "string"]},
		{"name": "content_offset", "default": null, "type": ["null", "long"]},
		{"name": "content_size_in_bytes", "default": null, "type": ["null", "long"]}]}}]}`
