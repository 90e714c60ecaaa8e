package gossip

import (
	"encoding/binary"
	"fmt"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/codec"
)

// A message between nodes consists of:
//
//	magic, Protocol              a byte, and two, which later versions must keep
//	kind, flags                  a byte each
//	cluster, from, session       string, string, uvarint
//	seq                          uvarint
//	body                         kindDigest: buckets, 8 bytes each; others: uvarint n, n entries
//	xxh3                         8 bytes: of all before
//
// A string is its length, a uvarint, and the bytes. An entry is its id and a flag byte. Unless it
// is dropped, there follow Name, Named and Made (each a uvarint and a string), Home, Maker, and
// Replicas (a uvarint). With flagMore there follow Of, From (a uvarint), Replaces and View.
const (
	messageMagic  = 0xE2
	messageHeader = 5
	checksumSize  = 8

	maxMessage   = 4 << 20   // longer messages are dropped
	chunkEntries = 256 << 10 // approximate size of the entries in a message
)

// kind is the purpose of a message.
type kind byte

const (
	kindAnnounce kind = iota + 1 // entries to merge, store and acknowledge
	kindLeave                    // the sender leaves; acknowledge it
	kindAck                      // acknowledges the message with this seq
	kindDigest                   // the digest of the sender; send it the entries that differ
	kindEntries                  // entries to merge; seq is that of the digest that asked, or 0
	kindStall                    // the disk of the sender hangs, until it sends a digest with flagAsked
)

// Flags of messages and entries.
const (
	flagAsked   = 1 // kindDigest: the sender waits for kindEntries with the same seq
	flagBack    = 2 // kindDigest: it answers another digest
	flagLast    = 1 // kindEntries: the last message with this seq
	flagDropped = 1 // the entry is a tombstone
	flagMore    = 2 // one of the entry's last fields is not empty
)

type message struct {
	protocol cluster.Protocol // the sender's protocol

	kind    kind
	flags   byte
	cluster string
	from    string // id of the sender
	session uint64 // the sender's session
	seq     uint64
	digest  digest
	entries []cluster.Entry
}

func (m *message) encode() []byte {
	b := []byte{messageMagic, m.protocol.Version, m.protocol.Oldest, byte(m.kind), m.flags}
	b = codec.AppendText(b, m.cluster)
	b = codec.AppendText(b, m.from)
	b = binary.AppendUvarint(b, m.session)
	b = binary.AppendUvarint(b, m.seq)
	if m.kind == kindDigest {
		for _, sum := range m.digest {
			b = binary.LittleEndian.AppendUint64(b, sum)
		}
	} else {
		b = binary.AppendUvarint(b, uint64(len(m.entries)))
		for _, e := range m.entries {
			b = appendEntry(b, e)
		}
	}
	return binary.LittleEndian.AppendUint64(b, xxh3.Hash(b))
}

// decodeMessage reads a message. The error is ErrProtocol if a node with the protocol own cannot
// work with its sender.
func decodeMessage(b []byte, own cluster.Protocol) (*message, error) {
	if len(b) < messageHeader+checksumSize || len(b) > maxMessage || b[0] != messageMagic {
		return nil, fmt.Errorf("%w: %d bytes that do not begin like a message", cluster.ErrGarbled, len(b))
	}
	sender := cluster.Protocol{Version: b[1], Oldest: b[2]}
	if err := cluster.CheckProtocols("this node", own, "the sender", sender); err != nil {
		return nil, err
	}
	body := b[:len(b)-checksumSize]
	if xxh3.Hash(body) != binary.LittleEndian.Uint64(b[len(body):]) {
		return nil, fmt.Errorf("%w: wrong checksum", cluster.ErrGarbled)
	}
	m := &message{protocol: sender, kind: kind(b[3]), flags: b[4]}
	r := codec.Reader{B: body[messageHeader:]}
	m.cluster, m.from, m.session, m.seq = r.Text(), r.Text(), r.Uvarint(), r.Uvarint()
	if len(m.cluster) > cluster.MaxID || len(m.from) > cluster.MaxID {
		r.Failf("ids of %d and %d bytes, where at most %d are possible", len(m.cluster), len(m.from), cluster.MaxID)
	}
	switch m.kind {
	case kindDigest:
		for i := range m.digest {
			m.digest[i] = r.Uint64()
		}
	case kindAnnounce, kindLeave, kindAck, kindEntries, kindStall:
		for n := r.Uvarint(); n > 0 && r.Err == nil; n-- {
			m.entries = append(m.entries, readEntry(&r))
		}
	default:
		return nil, fmt.Errorf("%w: of unknown kind %d", cluster.ErrGarbled, m.kind)
	}
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	return m, nil
}

func appendEntry(b []byte, e cluster.Entry) []byte {
	b = codec.AppendText(b, e.ID)
	if e.Dropped {
		return append(b, flagDropped)
	}
	flags := byte(0)
	if e.Of != "" || e.Replaces != "" || e.View != "" {
		flags = flagMore
	}
	b = codec.AppendText(append(b, flags), e.Name)
	for _, s := range []cluster.Stamp{e.Named, e.Made} {
		b = codec.AppendText(binary.AppendUvarint(b, s.Count), s.Node)
	}
	b = codec.AppendText(codec.AppendText(b, e.Home), e.Maker)
	b = binary.AppendUvarint(b, uint64(e.Replicas))
	if flags == flagMore {
		b = binary.AppendUvarint(codec.AppendText(b, e.Of), e.From)
		b = codec.AppendText(codec.AppendText(b, e.Replaces), e.View)
	}
	return b
}

func readEntry(r *codec.Reader) cluster.Entry {
	e := cluster.Entry{ID: r.Text()}
	switch flags := r.Byte(); flags {
	case flagDropped:
		e.Dropped = true
	case 0, flagMore:
		e.Name = r.Text()
		for _, s := range []*cluster.Stamp{&e.Named, &e.Made} {
			s.Count = r.Uvarint()
			s.Node = r.Text()
		}
		e.Home, e.Maker = r.Text(), r.Text()
		e.Replicas = int(r.Uvarint())
		if flags == flagMore {
			e.Of, e.From, e.Replaces, e.View = r.Text(), r.Uvarint(), r.Text(), r.Text()
			if e.Of == "" && (e.From > 0 || e.Replaces == "" && e.View == "") {
				r.Failf("an entry with more fields, which are empty")
			}
		}
	default:
		r.Failf("an entry with flags %#x", flags)
	}
	if r.Err == nil {
		if err := e.Check(); err != nil {
			r.Failf("an entry with %w", err)
		}
	}
	return e
}

// chunks splits entries into parts that fit into a message. There is at least one part.
func chunks(entries []cluster.Entry) [][]cluster.Entry {
	var parts [][]cluster.Entry
	from, size := 0, 0
	var frame []byte
	for i, e := range entries {
		frame = appendEntry(frame[:0], e)
		if size += len(frame); size > chunkEntries && i > from {
			parts = append(parts, entries[from:i])
			from, size = i, len(frame)
		}
	}
	return append(parts, entries[from:])
}
