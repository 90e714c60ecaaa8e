package gossip

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"reflect"
	"strings"
	"testing"

	"github.com/hashicorp/memberlist"
	"github.com/zeebo/xxh3"
	"pgregory.net/rapid"

	"github.com/eau2db/eau2/cluster"
)

// own is the protocol of messages in tests.
var own = cluster.OwnProtocol()

func drawMessage(t *rapid.T) *message {
	m := &message{protocol: own,
		kind:    kind(rapid.IntRange(int(kindAnnounce), int(kindEntries)).Draw(t, "kind")),
		flags:   rapid.Byte().Draw(t, "flags"),
		cluster: rapid.StringN(0, 5, cluster.MaxID).Draw(t, "cluster"),
		from:    rapid.StringN(0, 5, cluster.MaxID).Draw(t, "from"),
		session: rapid.Uint64().Draw(t, "session"),
		seq:     rapid.Uint64().Draw(t, "seq"),
	}
	if m.kind == kindDigest {
		for i := range m.digest {
			m.digest[i] = uint64(i) * rapid.Uint64().Draw(t, "sum")
		}
		return m
	}
	if entries := drawEntries(t, "entries"); len(entries) > 0 {
		m.entries = entries
	}
	return m
}

func TestMessagesComeAsTheyWereSent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := drawMessage(t)
		got, err := decodeMessage(m.encode(), own)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(got, m) {
			t.Fatalf("sent %+v, got %+v", m, got)
		}
	})
}

func TestMessageWithATableThatReplacesAnother(t *testing.T) {
	e := cluster.Entry{ID: "i", Name: "n", Replaces: "j"}
	got, err := decodeMessage((&message{protocol: own, kind: kindAnnounce, entries: []cluster.Entry{e}}).encode(), own)
	if err != nil || got.entries[0] != e {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestGarbledMessagesAreNotTaken(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := drawMessage(t).encode()
		switch rapid.IntRange(0, 2).Draw(t, "how") {
		case 0:
			b = b[:rapid.IntRange(0, len(b)-1).Draw(t, "length")]
		case 1:
			b[rapid.IntRange(0, len(b)-1).Draw(t, "byte")] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		case 2:
			b = append(b, rapid.Byte().Draw(t, "more"))
		}
		if m, err := decodeMessage(b, own); err == nil {
			t.Fatalf("taken for %+v", m)
		}
	})
}

// seal replaces the checksum of a message.
func seal(b []byte) []byte {
	b = b[:len(b)-checksumSize]
	return binary.LittleEndian.AppendUint64(b, xxh3.Hash(b))
}

func TestMessagesThatNobodySendsAreNotTaken(t *testing.T) {
	live := cluster.Entry{ID: "i", Name: "n"}
	with := func(change func(e *cluster.Entry)) *message {
		e := live
		change(&e)
		return &message{protocol: own, kind: kindAnnounce, entries: []cluster.Entry{e}}
	}
	many := (&message{protocol: own, kind: kindAck}).encode()
	many = seal(append(many[:len(many)-checksumSize-1], append(binary.AppendUvarint(nil, 1<<60), make([]byte, checksumSize)...)...))
	newer := (&message{protocol: own, kind: kindAck}).encode()
	newer[1], newer[2] = own.Version+1, own.Version+1
	for _, test := range []struct {
		name    string
		message []byte
		says    string
	}{
		{"nothing", nil, "0 bytes"},
		{"too long", make([]byte, maxMessage+1), "begin"},
		{"a newer version", seal(newer), fmt.Sprintf("this node speaks version %d of the protocol between nodes, and the sender version %d", own.Version, own.Version+1)},
		{"an unknown kind", (&message{protocol: own, kind: 77}).encode(), "unknown kind 77"},
		{"a long cluster id", (&message{protocol: own, kind: kindAck, cluster: strings.Repeat("x", cluster.MaxID+1)}).encode(), "at most 64"},
		{"more entries than bytes", many, "cut off"},
		{"no id", with(func(e *cluster.Entry) { e.ID = "" }).encode(), "an id of 0 bytes"},
		{"no name", with(func(e *cluster.Entry) { e.Name = "" }).encode(), "a name of 0 bytes"},
		{"not UTF-8", with(func(e *cluster.Entry) { e.Name = "\xff" }).encode(), "not UTF-8"},
		{"a counter without successor", with(func(e *cluster.Entry) { e.Made.Count = 1 << 63 }).encode(), "too large"},
		{"too many replicas", with(func(e *cluster.Entry) { e.Replicas = 1 << 40 }).encode(), "replicas"},
		{"a long name", with(func(e *cluster.Entry) { e.Name = strings.Repeat("x", 1<<13) }).encode(), "to 4096"},
	} {
		if _, err := decodeMessage(test.message, own); err == nil || !strings.Contains(err.Error(), test.says) {
			t.Errorf("%s: got %v, want %q", test.name, err, test.says)
		}
	}
}

func TestManyEntriesGoInSeveralMessages(t *testing.T) {
	if got := chunks(nil); len(got) != 1 || len(got[0]) != 0 {
		t.Error("no entries are cut into", got)
	}
	var entries []cluster.Entry
	for i := range 1000 {
		entries = append(entries, cluster.Entry{ID: string(rune('a' + i)), Name: strings.Repeat("x", 1<<12)})
	}
	var again []cluster.Entry
	for _, part := range chunks(entries) {
		if n := len((&message{protocol: own, kind: kindAnnounce, entries: part}).encode()); n > maxMessage || len(part) == 0 {
			t.Errorf("a part of %d entries has %d bytes", len(part), n)
		}
		again = append(again, part...)
	}
	if !reflect.DeepEqual(again, entries) {
		t.Error("parts are not the whole")
	}
}

func FuzzMessage(f *testing.F) {
	f.Add((&message{protocol: own, kind: kindAnnounce, cluster: "c", from: "a", entries: []cluster.Entry{{ID: "i", Name: "n"}, {ID: "j", Dropped: true}}}).encode())
	f.Add((&message{protocol: own, kind: kindDigest, flags: flagAsked}).encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if len(b) >= checksumSize {
			b = seal(bytes.Clone(b))
		}
		m, err := decodeMessage(b, own)
		if err != nil {
			return
		}
		again, err := decodeMessage(m.encode(), own)
		if err != nil || !reflect.DeepEqual(again, m) {
			t.Errorf("%+v comes back as %+v, %v", m, again, err)
		}
	})
}

func FuzzMeta(f *testing.F) {
	f.Add("a.1", encodeMeta("c", Member{Name: "n", Data: "d", Protocol: own}))
	f.Add("a.1", encodeMeta("c", Member{Protocol: own, standalone: true}))
	f.Add("a.1", append(encodeMeta("c", Member{Protocol: own}), 1)) // standalone, but open to older nodes
	f.Fuzz(func(t *testing.T, name string, meta []byte) {
		m, cluster, err := parseNode(&memberlist.Node{Name: name, Meta: meta, Addr: net.IPv4(10, 0, 0, 1), Port: 1}, own)
		if err != nil {
			return
		}
		if sessionName(m.ID, m.Session) != name {
			t.Errorf("%q is taken for session %d of %q", name, m.Session, m.ID)
		}
		again, c, err := parseNode(&memberlist.Node{Name: name, Meta: encodeMeta(cluster, m), Addr: net.IPv4(10, 0, 0, 1), Port: 1}, own)
		if err != nil || again != m || c != cluster {
			t.Errorf("%+v comes back as %+v, %v", m, again, err)
		}
	})
}

// Such a member would keep all others from joining, since none has the version that it asks for.
func TestAProtocolThatExcludesItselfIsGarbled(t *testing.T) {
	for _, version := range []byte{own.Oldest, own.Version} {
		impossible := cluster.Protocol{Version: version, Oldest: 238}
		node := &memberlist.Node{Name: "a.1", Meta: encodeMeta("c", Member{Protocol: impossible})}
		if _, _, err := parseNode(node, own); !errors.Is(err, cluster.ErrGarbled) {
			t.Errorf("the metadata with %+v: %v", impossible, err)
		}
		m := &message{protocol: impossible, kind: kindDigest}
		if _, err := decodeMessage(m.encode(), own); !errors.Is(err, cluster.ErrGarbled) {
			t.Errorf("a message with %+v: %v", impossible, err)
		}
	}
}

func TestMetadataOfANewerVersionIsNotTaken(t *testing.T) {
	later := cluster.Protocol{Version: own.Version + 2, Oldest: own.Version + 1}
	meta := append(encodeMeta("c", Member{Protocol: later}), "what later versions add"...)
	m, id, err := parseNode(&memberlist.Node{Name: "a.1", Meta: meta}, own)
	if !errors.Is(err, cluster.ErrProtocol) || id != "c" || m.ID != "a" {
		t.Error(m, id, err)
	}
}
