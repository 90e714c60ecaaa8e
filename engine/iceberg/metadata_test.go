package iceberg_test

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

func (t table) read(name string) []byte {
	b, err := os.ReadFile(filepath.Join(t.Dir, name))
	t.check(err)
	return b
}

func gzipped(text []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // a Buffer has no errors
	w.Write(text)
	w.Close()
	return b.Bytes()
}

func TestSnapshotsAreChosenByIDAndTime(test *testing.T) {
	t := newTable(test, "id long")
	t.commit(t.data("a", "1 id"))
	t.Fields, t.Metadata = icebergtest.Fields("id long", "k long"), object{"refs": object{"audit": object{"snapshot-id": 1, "type": "branch"}}}
	t.commit(t.data("b", "2 id, 5 k"))
	t.settle()
	t.has("CREATE VIEW v AS FROM '@' AT (VERSION => 1)", "created")
	const both = "1 | NULL; 2 | 5"
	for from, want := range map[string]string{
		"'@'": both, "v": "1", "'@' at(a, b)": both, "'@' x AT (VERSION => 1)": "1", "'@' AT (VERSION => 'audit') x": "1 | NULL",
		"'@' AT (TIMESTAMP => '1970-01-02 23:59:59.999')": "1", "'@' AT (TIMESTAMP => DATE '1970-01-03')": both,
		"iceberg_scan('@', snapshot_from_timestamp = TIMESTAMP '1970-01-03 01:00:00+02')": "1",
		"iceberg_scan('@', snapshot_from_id = 1)":                                         "1", "iceberg_scan('@', version = '1')": "1", "iceberg_scan('@/metadata/v1.metadata.json')": "1",
		"'@' a ANTI JOIN '@' b AT (VERSION => 1) USING (id)": "2 | 5",
	} {
		t.is("FROM "+from, want)
	}
	for from, want := range map[string]string{
		"'@' AT (VERSION => 9)": "no snapshot with the id 9; the latest: 2 (1970-01-03 00:00:00), 1", "'@' AT (VERSION => 'x')": `no branch or tag "x"`,
		"'@' AT (TIMESTAMP => '1970-01-01')": "its log begins at 1970-01-02", "'@' AT (TIMESTAMP => NOW())": "a literal such as", "'@' AT (VERSION =>)": "a number",
		"'@' AT (VERSION => 1 + 1)": "only a literal", "iceberg_scan('@', snapshot_from_id = 1) AT (VERSION => 2)": "chosen twice",
		"'@/data/a' AT (VERSION => 1)": "AT is for", "v AT (VERSION => 1)": "AT is for", "(SELECT 1) AT (VERSION => 1)": "AT is for",
		"iceberg_scan('@', header = true)": "no option header", "iceberg_scan('@/data')": "no directory metadata", "delta_scan('@')": "no directory _delta_log",
	} {
		t.has("FROM "+from, want)
	}
}

func TestTheCurrentMetadataFile(test *testing.T) {
	t := newTable(test, "id long")
	t.Metadata = object{"current-snapshot-id": -1}
	t.commit(t.data("a", "1 id"))
	t.check(t.Write("metadata/version-hint.text", []byte("1\n")))
	t.settle()
	t.is("SELECT COUNT(id) FROM '@'", "0")
	t.Metadata = nil
	t.commit(t.data("b", "2 id"))
	t.check(t.Write("metadata/00010-a.gz.metadata.json", gzipped(t.read("metadata/v1.metadata.json"))))
	t.is("SELECT COUNT(id) FROM '@'", "2") // the hint is late
	t.check(os.Remove(t.Dir + "/metadata/version-hint.text"))
	t.has("SELECT COUNT(id) FROM '@'", "0; warning: @: read 00010-a.gz.metadata.json, which has the highest number")
	t.check(t.Write("metadata/00010-b.metadata.json", nil))
	t.has("FROM '@'", "both 00010-a.gz.metadata.json and 00010-b.metadata.json")
}

func TestVersion1MayListItsManifests(test *testing.T) {
	t := newTable(test, "id long")
	t.Metadata = object{"format-version": 1, "schemas": nil, "partition-specs": nil, "schema": object{"fields": t.Fields},
		"snapshots": []object{{"snapshot-id": 1, "manifests": []string{"file:" + icebergtest.Location + "/metadata/manifest1.avro"}}}}
	t.commit(t.data("a", "7 id"))
	t.is("FROM '@' WHERE id > 0", "7")
}

func TestPathsStayBelowTheTable(test *testing.T) {
	t := newTable(test)
	t.data("a", "1 id")
	t.data("../../t2/b", "2 id")
	const outside = "outside of the tables location"
	for path, want := range map[string][2]string{
		"file://" + t.Dir + "/data/a":  {"INT; 1", "INT; 1"},
		"/elsewhere/data/a":            {"allow_moved_paths = true", "INT; 1"},
		t.Dir + "2/b":                  {outside, outside},
		t.Dir + "/../t2/b":             {outside, outside},
		"../t2/b":                      {outside, outside},
		"/elsewhere/data/../../t2/b":   {outside, outside},
		icebergtest.Path("../../t2/b"): {outside, outside},
		icebergtest.Path("*"):          {"no such file", "no such file"},
	} {
		t.Table = &icebergtest.Table{Dir: t.Dir, Fields: icebergtest.Fields("id long")}
		t.commit(file{More: object{"file_path": path}})
		t.has("FROM '@'", want[0])
		t.has("FROM iceberg_scan('@', allow_moved_paths = true)", want[1])
	}
}

func TestUnknownFeaturesAndDamageAreRefused(test *testing.T) {
	with := func(f file, name string, value any) file {
		f.More[name] = value
		return f
	}
	metadata := func(name string, value any) func(table) {
		return func(t table) {
			t.Metadata = object{name: value}
			t.commit(t.vector("a"))
		}
	}
	typed := func(typ any) func(table) {
		return metadata("schemas", []object{{"schema-id": 2, "fields": []object{{"id": 1, "name": "id", "type": typ}}}})
	}
	deep := any("long")
	for range 100 {
		deep = object{"type": "list", "element": deep}
	}
	for want, change := range map[string]func(table){
		"version 4 of the format": metadata("format-version", 4),
		"it uses encryption":      metadata("properties", object{"encryption.key-id": "k"}),
		"no partition spec 0":     metadata("partition-specs", []object{}),
		"/list is outside":        metadata("snapshots", []object{{"snapshot-id": 2, "manifest-list": "../list"}}),
		`the type "geometry"`:     typed("geometry"),
		"more than 64 deep":       typed(deep),
		"does not have the type":  typed(object{"type": "list", "element": "long"}),
		"id does not have the":    typed("date"),
		`the format "ORC"`:        func(t table) { t.commit(file{More: object{"file_format": "ORC"}}) },
		"encryption, which":       func(t table) { t.commit(file{More: object{"key_metadata": []byte{1}}}) },
		"with the content 3":      func(t table) { t.commit(file{Content: 3}) },
		"../v is outside":         func(t table) { t.commit(with(t.vector("a", 0), "file_path", "../v")) },
		"deletes row 4294967296":  func(t table) { t.commit(t.vector("a", 1<<32)) },
		"deletes row -1":          func(t table) { t.commit(t.positions("p", "VALUES ('a', -1)")) },
		"another number of rows":  func(t table) { t.commit(with(t.vector("a", 0), "record_count", 2)) },
		"size or checksum":        func(t table) { t.commit(with(t.vector("a", 0), "content_offset", 3)) },
		"not within its file":     func(t table) { t.commit(with(t.vector("a", 0), "content_size_in_bytes", 1<<62)) },
		"lacks a column":          func(t table) { t.commit(t.equality("e", "1 other", 1)) },
		"compares the field 9":    func(t table) { t.commit(t.equality("e", "1 id", 9)) },
		"4194304 values": func(t table) {
			t.check(t.Write("metadata/v2.metadata.json", gzipped(bytes.Repeat([]byte(","), 1<<22+1))))
		},
		"cannot be read as Avro": func(t table) {
			b := t.read("metadata/list1.avro")
			t.check(t.Write("metadata/list1.avro", b[:len(b)-16]))
		},
		"the manifest list says 1": func(t table) {
			b := t.read("metadata/manifest1.avro")
			t.check(t.Write("metadata/manifest1.avro", b[:bytes.Index(b, b[len(b)-16:])+16]))
		},
	} {
		t := newTable(test, "id long")
		t.commit(t.data("a", "1 id"))
		change(t)
		t.has("FROM '@'", want)
	}
}

// FuzzTable replaces one file of a table.
func FuzzTable(f *testing.F) {
	t := newTable(f, "id long", "p timestamp", "s")
	t.Partition, t.Fields[2]["initial-default"] = 2, object{}
	t.Fields[2]["type"] = object{"type": "struct", "fields": []object{{"id": 4, "name": "k", "type": "long"}, {"id": 5, "name": "x", "type": "decimal(9,2)", "initial-default": "1.50"}}}
	a := in(1, t.data("a", "i id, {'k': i} s FROM RANGE(9) r(i)"))
	a.Bounds = []int{0, 8}
	t.commit(a, in(2, t.data("b", "9 id")))
	t.commit(in(1, t.vector("a", 1, 2)), in(2, t.positions("p", "VALUES ('b', 0)")), in(1, t.equality("e", "3 id", 1)))
	names := []string{"metadata/v2.metadata.json", "metadata/list2.avro", "metadata/manifest1.avro", "metadata/manifest2.avro", "data/a", "data/p", "data/e"}
	for i, name := range names {
		f.Add(uint8(i), t.read(name))
	}
	f.Fuzz(func(test *testing.T, i uint8, content []byte) {
		t, name := table{test, t.Table, t.e}, names[int(i)%len(names)]
		before := t.read(name)
		defer func() { t.check(t.Write(name, before)) }()
		t.check(t.Write(name, content))
		t.check(t.Write(names[0], t.read(names[0]))) // so that nothing is cached
		if got := t.ask("FROM '@' WHERE id > 0 AND p < '2000-01-01' LIMIT 9"); strings.Contains(got, "internal error") {
			t.Error(got)
		}
	})
}
