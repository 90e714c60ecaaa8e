package storage

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/access"
)

var (
	unknownIgnorable = field{1000<<1 | ignorable, []byte("later")}
	unknownRequired  = field{1000<<1 | required, []byte("later")}
)

func taggedManifest() *Manifest {
	m, _ := NewManifest(NewID(), "home", "t", detailedFields, make([]*column.Dict, 3), nil) // they are valid
	m.Declared = detailed
	return m
}

func taggedEdit() Edit {
	e := newTable("t", 1)
	e.New.Schema = &Schema{}
	for col, f := range detailedFields {
		e.New.Schema.Columns = append(e.New.Schema.Columns, Column{ID: col + 1, Field: f, Declared: detailed[col]})
	}
	return e
}

// manifestWith returns the frame of a taggedManifest with other encoded fields.
func manifestWith(fields []byte) []byte {
	m := taggedManifest()
	b := m.Encode()[column.FrameHeader:]
	b = b[:len(b)-len(appendFields(nil, m.taggedFields()))]
	return column.AppendFrame(nil, column.KindManifest, append(b, fields...))
}

// recordWith returns the tagged record of some edits with other encoded fields.
func recordWith(fields []byte, s *State, edits ...Edit) []byte {
	return slices.Concat([]byte{0}, fields, appendRecord(nil, s, edits)[len(appendRecordFields(nil, s, edits)):])
}

func TestFieldsReplaceHiddenDetails(t *testing.T) {
	m, e := taggedManifest(), taggedEdit()
	for _, m.Schema = range []*Schema{nil, {Enforced: true}} {
		got, err := ReadManifest(m.Encode())
		must(t, err)
		if !reflect.DeepEqual(got.Declared, detailed) || !reflect.DeepEqual(got.Schema, m.Schema) {
			t.Errorf("got %+v", got)
		}
	}
	record := EncodeEdits([]Edit{newTable("u", 1), e})
	s, _, err := apply(&State{}, record)
	must(t, err)
	s, _, err = Proposal{Fence: true}.apply(s)
	must(t, err)
	s, err = DecodeState(s.Encode())
	must(t, err)
	if got := s.Tables.Get(e.ID).Schema; !reflect.DeepEqual(got, e.New.Schema) {
		t.Errorf("got %+v", got)
	}
	for _, b := range [][]byte{m.Encode(), record, s.Encode()} {
		if strings.Contains(string(b), detailsMark) {
			t.Errorf("%q hides details", b)
		}
	}
}

func TestTheFieldsOfASchemaAreStored(t *testing.T) {
	m, e := taggedManifest(), taggedEdit()
	m.Schema = &Schema{Strict: true, Materialized: Materialized{Query: "FROM t", Unpopulated: true}}
	m.Schema.Indexes = []Index{{Name: "i", Keys: []string{"a"}}, {Name: "j", Keys: []string{"a"}, Method: "hash"}}
	e.New.Schema = m.Schema
	read, err := ReadManifest(m.Encode())
	must(t, err)
	s, _, err := apply(&State{}, EncodeEdits([]Edit{e}))
	must(t, err)
	s, err = DecodeState(s.Encode())
	must(t, err)
	for _, got := range []*Schema{read.Schema, s.Tables.Get(e.ID).Schema} {
		if !reflect.DeepEqual(got, m.Schema) {
			t.Errorf("got %+v", got)
		}
	}
	if _, err := ReadManifest(manifestWith(appendFields(nil, fieldsOfSchema(m.Schema)))); !errors.Is(err, ErrCorrupt) {
		t.Errorf("fields without their schema: %v", err)
	}
}

func TestUnknownFieldsAreSkippedUnlessRequired(t *testing.T) {
	for want, f := range map[error]field{
		nil: unknownIgnorable, ErrVersion: unknownRequired, ErrCorrupt: {tagTypeNames, []byte{3, 1, 'x'}},
	} {
		fields := appendFields(nil, []field{f, unknownIgnorable})
		_, ofManifest := ReadManifest(manifestWith(fields))
		log := emptyLog()
		for _, err := range []error{ofManifest, log.replay(recordWith(fields, log.state, taggedEdit()), 0)} {
			if !errors.Is(err, want) || errors.Is(err, ErrCorrupt) != (want == ErrCorrupt) {
				t.Errorf("tag %d: got %v, want %v", f.tag, err, want)
			}
		}
	}
}

func TestAReplicaStopsAtAnUnknownRequiredField(t *testing.T) {
	d := replicatedDirectory(t, vfstest.NewDisk())
	p := Proposal{Record: recordWith(appendFields(nil, []field{unknownRequired}), d.State(), taggedEdit())}
	_, err := d.Save(Batch{Term: 1, Commit: 2, Entries: []LogEntry{{Index: 2, Term: 1, Data: p.Encode()}}})
	if !errors.Is(err, ErrVersion) || d.Replica().Applied != 1 {
		t.Errorf("%v, with %d entries applied", err, d.Replica().Applied)
	}
}

// An older release would take fields for damage, so it must refuse the directory.
func TestTheFormatIsDurableBeforeAnyField(t *testing.T) {
	for name, write := range map[string]func(*Directory) error{
		"manifest": func(d *Directory) error {
			m := taggedManifest()
			_, err := d.NewTable(m.ID, false).Commit(m, make([]*column.Dict, 3))
			return err
		},
		"commit": func(d *Directory) error {
			_, err := d.Commit([]Edit{taggedEdit()})
			return err
		},
		"entry": func(d *Directory) error {
			err := d.Restore(Replica{ID: 1}, &State{})
			if err == nil {
				_, err = d.Save(Batch{Term: 1, Entries: proposing(1, 1, taggedEdit())})
			}
			return err
		},
		"snapshot": func(d *Directory) error {
			s, _ := d.State().with([]Edit{taggedEdit()}) // nothing can conflict
			return d.Restore(Replica{ID: 1}, s)
		},
	} {
		for step, done := 0, false; !done; step++ {
			disk := vfstest.NewDisk()
			d, left := openDirectory(t, disk), step
			disk.Fail(func(op vfstest.Op) error {
				if op.Changes() {
					left--
				}
				if left < 0 {
					return syscall.EIO
				}
				return nil
			})
			done = write(d) == nil
			hasFields := false
			for _, b := range disk.Files("/d") {
				hasFields = hasFields || strings.Contains(string(b), "smallint")
			}
			if done && !hasFields {
				t.Fatalf("%s: nothing was written", name)
			}
			for _, loss := range []vfstest.Loss{vfstest.Forget, vfstest.Some} {
				after := openDirectory(t, disk.Clone().Crash(loss, rand.New(rand.NewPCG(1, uint64(step)))))
				if hasFields && !after.Tagged() {
					t.Fatalf("%s, step %d: the directory has an earlier format", name, step)
				}
			}
		}
	}
}

func TestATaggedDirectoryKnowsWhetherItHasALog(t *testing.T) {
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	table := commit(t, d, taggedEdit())
	damaged := disk.Clone().Crash(vfstest.Keep, nil)
	must(t, damaged.Remove(logPath))
	if _, err := OpenDirectory(damaged, "/d", nil); !errors.Is(err, ErrCorrupt) {
		t.Errorf("without its log: %v", err)
	}
	commit(t, d, Edit{ID: table.ID, Old: table, Release: true})
	must(t, d.Close())
	openDirectory(t, disk)
	wantFormat(t, disk, TaggedFormat)
}

func FuzzFields(f *testing.F) {
	old := newTable("old", 1).New
	s, edits := StateOf(old), []Edit{taggedEdit(), deleteRow(old, 0, 1), {ID: "dropped"}}
	before := s.Encode()
	f.Add(appendFields(nil, append(typeFields(detailed), unknownIgnorable)))
	f.Add(appendFields(nil, []field{unknownRequired}))
	f.Add(appendFields(nil, []field{{tagRuns, []byte{0}}}))
	versions := field{tagVersions, append([]byte{1}, encodeVersions(&noHistory, &noHistory)...)}
	f.Add(appendFields(nil, []field{versions, {tagUsers, []byte{1, 0, 1, 'a', 7, 1, 'b'}}}))
	f.Add(appendFields(nil, []field{{tagSortedBy, []byte{1, 0}}}))
	f.Add(appendFields(nil, []field{{tagSortKey, []byte{0, 1, 1, 'x'}}}))
	f.Add(appendFields(nil, []field{{tagTypeNames, []byte{1, 0, 1, 'x'}}}))
	f.Add(appendFields(nil, []field{{tag: tagBinary}}))
	f.Add(appendFields(nil, []field{{tagObjects, []byte{0, 1, 0}}}))
	f.Add(appendFields(nil, []field{{tagFirstIDs, []byte{0, 1}}}))
	f.Add(appendFields(nil, []field{{tagLoaded, []byte{1, 1, 'a', 1, 9, 2, 0, 3, 4, 5, 1, 'b', 0}}}))
	f.Add(appendFields(nil, []field{{tagBases, Bases{{0, NewID(), 3}, {2, NewID(), 0}}.encode()}}))
	effect := Effect{[]string{"t"}, true, []AppendedRows{{RowRange{7, 0, 3}, 1}}, 2, RowRanges{{0, 1, 4}}}
	f.Add(appendFields(nil, []field{{tagEffect, append([]byte{1}, effect.fields()[0].value...)}}))
	f.Add(appendRecordFields(nil, s, edits)[1:])
	f.Fuzz(func(t *testing.T, fields []byte) {
		m, err := ReadManifest(manifestWith(fields))
		onlyOurErrors(t, err)
		if err == nil {
			if again, err := ReadManifest(m.Encode()); !reflect.DeepEqual(m, again) {
				t.Fatalf("%+v became %+v, %v", m, again, err)
			}
		}
		next, _, err := apply(s, recordWith(fields, s, edits...))
		if !errors.Is(err, ErrConflict) {
			onlyOurErrors(t, err)
		}
		if !slices.Equal(s.Encode(), before) {
			t.Fatal("the record has changed the state before it")
		}
		if err == nil {
			if again, err := DecodeState(next.Encode()); err != nil || !slices.Equal(again.Encode(), next.Encode()) {
				t.Fatalf("%s does not survive a snapshot: %v", describe(next), err)
			}
		}
	})
}

func TestRightsAreStoredAndChecked(t *testing.T) {
	m, grants := taggedManifest(), access.Grants{{Privileges: access.Connect}, {To: 1 << 30, Privileges: access.Insert}}
	defaults := []access.Default{{Creator: 7, Class: access.Table, Grants: grants}, {Creator: 8, Class: access.Schema}}
	m.Schema = &Schema{Rights: access.Rights{Owner: 7, Grants: grants, Defaults: defaults}}
	if read, err := ReadManifest(m.Encode()); err != nil || !reflect.DeepEqual(read.Schema, m.Schema) {
		t.Errorf("got %+v, %v", read, err)
	}
	defaults[0].Class = '?'
	if _, err := ReadManifest(m.Encode()); !errors.Is(err, ErrCorrupt) {
		t.Errorf("an unknown class: %v", err)
	}
}
