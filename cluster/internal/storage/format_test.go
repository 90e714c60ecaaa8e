package storage

import (
	"encoding/binary"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// onlyOurErrors checks that err is nil, ErrCorrupt or ErrVersion.
func onlyOurErrors(t *testing.T, err error) {
	t.Helper()
	if err != nil && !errors.Is(err, ErrCorrupt) && !errors.Is(err, ErrVersion) {
		t.Fatalf("error is %v", err)
	}
}

func sampleManifest(t testing.TB) *Manifest {
	chunks, dicts := sampleChunks()
	described := map[int]*ChunkInfo{}
	for seq, arrays := range chunks {
		c, err := DescribeChunk(arrays)
		if err != nil {
			t.Fatal(err)
		}
		described[seq] = c
	}
	m, err := NewManifest("id", "home", "a name", sampleFields, dicts, described)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func FuzzReadManifest(f *testing.F) {
	for _, m := range []*Manifest{sampleManifest(f), {}} {
		payload, err := column.ReadFrame(m.Encode(), column.KindManifest)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(payload)
		f.Add(payload[:len(payload)-1])
		f.Add(append(payload, 0))
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		m, err := ReadManifest(column.AppendFrame(nil, column.KindManifest, payload))
		onlyOurErrors(t, err)
		if err != nil {
			return
		}
		again, err := ReadManifest(m.Encode())
		must(t, err)
		if !reflect.DeepEqual(withoutNaN(m), withoutNaN(again)) {
			t.Fatalf("%+v became %+v", m, again)
		}
	})
}

// withoutNaN replaces NaN in bounds, so that manifests can be compared. Only damaged manifests
// contain NaN.
func withoutNaN(m *Manifest) *Manifest {
	for _, stats := range m.Stats {
		for i := range stats {
			if math.IsNaN(stats[i].Min.Float) {
				stats[i].Min.Float = 0
			}
			if math.IsNaN(stats[i].Max.Float) {
				stats[i].Max.Float = 0
			}
		}
	}
	return m
}

func FuzzParseNode(f *testing.F) {
	f.Add(string(FormatNode(NodeIdentity{NewID(), ""}, 1)))
	f.Add(string(FormatNode(NodeIdentity{NewID(), "some cluster"}, DirectoryFormat)))
	f.Add(string(nodeInfo{NodeIdentity{NewID(), ""}, TaggedFormat, true}.encode()))
	for _, s := range []string{"", nodeTitle, nodeTitle + "\nformat 1\n", nodeTitle + "\nformat 2\n", nodeTitle + "\nformat -1\nnode \n", "x\n"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		id, err := parseNode(text)
		if err == nil && text != string(id.encode()) {
			t.Fatalf("%q has node %v", text, id)
		}
		if err != nil && !errors.Is(err, ErrForeign) {
			onlyOurErrors(t, err)
		}
	})
}

func FuzzParseEntry(f *testing.F) {
	f.Add([]byte(`{"id":"id","name":"t"}`))
	f.Add([]byte(`{"id":"other","name":"t"}`))
	f.Add([]byte(`{"id":"id","name":""}`))
	f.Add([]byte(`[]`))
	f.Fuzz(func(t *testing.T, payload []byte) {
		e, err := parseEntry(column.AppendFrame(nil, column.KindEntry, payload), "id")
		onlyOurErrors(t, err)
		if err == nil && !e.Dropped && CheckName(e.Name) != nil {
			t.Fatalf("the table has the name %q", e.Name)
		}
	})
}

func FuzzParseValue(f *testing.F) {
	k := Key{"name", "home"}
	f.Add(AppendKey(nil, k))
	f.Add(append(AppendKey(nil, k), "value"...))
	f.Add([]byte("value"))
	f.Fuzz(func(t *testing.T, payload []byte) {
		v, err := parseValue(column.AppendFrame(nil, column.KindValue, payload), k)
		onlyOurErrors(t, err)
		if err == nil && string(append(AppendKey(nil, k), v...)) != string(payload) {
			t.Fatalf("%q has the value %q", payload, v)
		}
		got, keyErr := readValueKey(column.AppendFrame(nil, column.KindValue, payload))
		onlyOurErrors(t, keyErr)
		if err == nil && (keyErr != nil || got != k) {
			t.Fatalf("%q has the key %v, %v", payload, got, keyErr)
		}
	})
}

// FuzzOpenPack reads files with any index, first with a correct checksum and then without.
func FuzzOpenPack(f *testing.F) {
	index := binary.AppendUvarint(append(binary.AppendUvarint(nil, 3), "key"...), 70)
	f.Add(make([]byte, 128), index, uint64(128))
	f.Add(make([]byte, 64), index, uint64(64))
	f.Add([]byte{}, []byte{}, uint64(0))
	f.Add(make([]byte, 64), binary.AppendUvarint([]byte{0}, math.MaxUint64), uint64(64))
	f.Add(make([]byte, 64), binary.AppendUvarint(nil, math.MaxInt64), uint64(64))
	f.Add(make([]byte, 64), binary.AppendUvarint([]byte{0}, math.MaxInt64), uint64(math.MaxUint64-63))
	f.Fuzz(func(t *testing.T, values, payload []byte, off uint64) {
		frame := column.AppendFrame(nil, column.KindIndex, payload)
		file := slices.Concat(Pad(slices.Clone(values)), Pad(frame), trailer(int64(off), int64(len(frame))))
		openAny(t, file)
		openAny(t, slices.Concat(values, payload))
	})
}

func openAny(t *testing.T, content []byte) {
	t.Helper()
	disk := vfstest.NewDisk()
	file, err := disk.Create("/f")
	must(t, err)
	_, err = file.WriteAt(content, 0)
	must(t, err)
	must(t, file.Close())
	var places []Location
	p, err := openPack(disk, "/f", func(_ string, at Location) error {
		places = append(places, at)
		return nil
	})
	onlyOurErrors(t, err)
	if err != nil {
		return
	}
	for _, at := range places {
		onlyOurErrors(t, at.Read(func(b []byte) error {
			if int64(len(b)) != at.size {
				t.Fatalf("%d bytes in place of %d", len(b), at.size)
			}
			return nil
		}))
	}
	must(t, p.close())
}

func FuzzParsePart(f *testing.F) {
	for _, s := range []string{"table/id/0/0", "table/id/dict/7", "table/id/manifest", "table/id/00/0", "", "table//0/0"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, name string) {
		id, p, ok := ParseValueID(name)
		if ok && !strings.Contains(id, "/") && p.Name(id) != name {
			t.Fatalf("%q is %+v of %q, whose name is %q", name, p, id, p.Name(id))
		}
	})
}

func TestKeyParts(t *testing.T) {
	for _, p := range []ValueID{{ManifestValue, 0, 0}, {DictValue, 0, 3}, {ArrayValue, 0, 0}, {ArrayValue, MaxChunks, 17}, {FilterValue, 2, 3}} {
		id, got, ok := ParseValueID(p.Name("id"))
		if id != "id" || got != p || !ok {
			t.Errorf("%+v became %s, %+v, %v", p, id, got, ok)
		}
	}
	for _, name := range []string{"", "table/", "table/x", "table/x/", "table/x/dict", "table/x/-1/0", "table/x/01/0", "table/x/1/1234567890", "tables/x/0/0", "table/x/0/0/0", "table/x/filter/0", "table/x/filter/dict/0"} {
		if _, p, ok := ParseValueID(name); ok {
			t.Errorf("%q is %+v", name, p)
		}
	}
}
