package storage

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
)

// The node file marks the directory as one of eau2. It is text:
//
//	eau2 store
//	format 6
//	node vhkq3bd6nfx2jza5yrt4cwmeso
//	cluster 3wz5r6mbqk…                 once it is one of several
//	log                                 from format 12 on, while there is a logFile
//	xxh3 0123456789abcdef
//
// The checksum covers the lines before it. Other versions keep the first two lines as they are
// here. If the node file is damaged its copy is used, because no other file says which node the
// directory belongs to.
//
// Add a format when the last release would misread or lose something in a directory of this one,
// and a field (see fields.go) will not do. That release then refuses the directory with ErrVersion.
// This one must read all formats before.
const (
	nodeCopy  = nodeFile + ".copy"
	nodeTitle = "eau2 store"

	// DirectoryFormat is written while there is neither a logFile nor a tagged field. The package
	// comment lists what each format added.
	DirectoryFormat = 9
	LogFormat       = 11 // DirectoryFormat with a logFile
	// TaggedFormat replaces both for good, before the first tagged field is stored.
	TaggedFormat = 12
	// FilterFormat replaces all of them for good, before the first Bloom filter is stored.
	FilterFormat = 13
)

// logFormats are the formats before TaggedFormat that have a logFile.
var logFormats = []int{8, 10, LogFormat}

// writeNode writes the node file and its copy, unless they are up to date. The log must be locked.
func (d *Directory) writeNode() error {
	text := FormatNode(d.NodeIdentity, DirectoryFormat)
	if d.Tagged() {
		text = nodeInfo{d.NodeIdentity, int(d.format.Load()), d.log.half > 0}.encode()
	} else if d.log.half > 0 {
		text = FormatNode(d.NodeIdentity, LogFormat)
	}
	for _, name := range []string{nodeFile, nodeCopy} {
		if b, err := d.fs.ReadFile(d.file(name)); err == nil && bytes.Equal(b, text) {
			continue
		}
		if _, err := d.writeAtomically(name, text); err != nil {
			return err
		}
	}
	return nil
}

func (d *Directory) Tagged() bool { return d.format.Load() >= TaggedFormat }

// raiseFormat gives the directory at least TaggedFormat, durably. The log must be locked.
func (d *Directory) raiseFormat() error { return d.raiseFormatTo(TaggedFormat) }

func (d *Directory) raiseFormatTo(format int64) error {
	if d.durableFormat.Load() >= format {
		return nil
	}
	if err := d.writable(); err != nil {
		return err
	}
	d.format.Store(max(d.format.Load(), format))
	// An earlier attempt may have left the right text, but not durably.
	err := cmp.Or(d.withReserve(d.writeNode), InFile(d.path, d.fs.SyncDir(d.path)))
	if err == nil {
		d.durableFormat.Store(d.format.Load())
	}
	return err
}

// raiseFormatFor raises the format if a manifest needs that.
func (d *Directory) raiseFormatFor(m *Manifest) error {
	if len(m.taggedFields()) == 0 {
		return nil
	}
	return d.needFormat(TaggedFormat)
}

// needFormat is raiseFormatTo for a caller that has not locked the log.
func (d *Directory) needFormat(format int64) error {
	if d.durableFormat.Load() >= format {
		return nil
	}
	d.log.mu.Lock()
	defer d.log.mu.Unlock()
	return d.raiseFormatTo(format)
}

// needsLog reports whether the node file or its copy says that there is a log.
func (d *Directory) needsLog() (bool, error) {
	b, err := d.fs.ReadFile(d.file(nodeFile))
	copied, copyErr := d.fs.ReadFile(d.file(nodeCopy))
	if err != nil && copyErr != nil && d.NodeID != "" {
		return false, InFile(d.file(nodeFile), err)
	}
	i, err := parseNode(string(b))
	if errors.Is(err, ErrVersion) { // a later release has opened the directory beside this reader
		return false, InFile(d.file(nodeFile), err)
	}
	same, copyErr := parseNode(string(copied))
	return err == nil && i.hasLog || copyErr == nil && same.hasLog, nil
}

// NodeIdentity is the node and the cluster that the directory belongs to.
type NodeIdentity struct{ NodeID, Cluster string }

func (d *Directory) ClusterID() string { return d.Cluster }

func (d *Directory) SetClusterID(id string) error {
	d.log.mu.Lock()
	defer d.log.mu.Unlock()
	d.Cluster = id
	return d.writeNode()
}

// nodeInfo is what a node file says.
type nodeInfo struct {
	NodeIdentity
	format int
	hasLog bool
}

// FormatNode returns a node file of a format.
func FormatNode(i NodeIdentity, format int) []byte {
	return nodeInfo{NodeIdentity: i, format: format}.encode()
}

func (i nodeInfo) encode() []byte {
	text := fmt.Sprintf("%s\nformat %d\nnode %s\n", nodeTitle, i.format, i.NodeID)
	if i.Cluster != "" {
		text += "cluster " + i.Cluster + "\n"
	}
	if i.hasLog && i.format >= TaggedFormat {
		text += "log\n"
	}
	return fmt.Appendf(nil, "%sxxh3 %016x\n", text, xxh3.HashString(text))
}

// readNode reads the node file, or its copy if the file is damaged or missing.
func (d *Directory) readNode() (NodeIdentity, error) {
	i, err := d.readNodeFile(nodeFile)
	if err == nil || errors.Is(err, ErrVersion) {
		return i, err
	}
	if same, copyErr := d.readNodeFile(nodeCopy); copyErr == nil {
		return same, nil
	}
	return i, err
}

// readNodeFile also notes the format, from TaggedFormat on.
func (d *Directory) readNodeFile(name string) (i NodeIdentity, err error) {
	file := d.file(name)
	b, err := d.fs.ReadFile(file)
	if err != nil {
		return i, InFile(file, err)
	}
	info, err := parseNode(string(b))
	if err == nil && info.format >= TaggedFormat {
		d.format.Store(max(d.format.Load(), int64(info.format)))
	}
	return info.NodeIdentity, InFile(file, err)
}

func parseNode(text string) (i nodeInfo, err error) {
	title, rest, _ := strings.Cut(text, "\n")
	if title != nodeTitle {
		return i, fmt.Errorf("%w: the file does not begin with %q", ErrForeign, nodeTitle)
	}
	line, rest, _ := strings.Cut(rest, "\n")
	number, ok := strings.CutPrefix(line, "format ")
	format, err := strconv.Atoi(number)
	if !ok || err != nil {
		return i, fmt.Errorf("%w: %q in place of a format", ErrCorrupt, line)
	}
	if format > FilterFormat {
		return i, fmt.Errorf("%w: the directory has format %d, this program knows up to %d",
			ErrVersion, format, FilterFormat)
	}
	line, rest, _ = strings.Cut(rest, "\n")
	i.NodeID, ok = strings.CutPrefix(line, "node ")
	line, _, _ = strings.Cut(rest, "\n")
	if cluster, found := strings.CutPrefix(line, "cluster "); found {
		i.Cluster = cluster
	}
	i.format, i.hasLog = format, slices.Contains(logFormats, format) || strings.Contains(text, "\nlog\n")
	if !ok || !IsID(i.NodeID) || text != string(i.encode()) {
		return i, fmt.Errorf("%w: the file is not as it was written", ErrCorrupt)
	}
	return i, nil
}

// membersFile lists the members that the node has seen, so that it finds them when it starts again.
// It is a frame with the bytes that the Network passed to SetKnown. Without the file, or if it is
// damaged, the node asks only its seeds.
const membersFile = "eau2.members"

func (d *Directory) Peers() []byte {
	frame, err := d.fs.ReadFile(d.file(membersFile))
	if err != nil {
		return nil
	}
	b, err := column.ReadFrame(frame, column.KindValue)
	if err != nil {
		return nil
	}
	return b
}

func (d *Directory) SetPeers(b []byte) error {
	if err := d.writable(); err != nil {
		return err
	}
	// After an error the old file or the new one will do.
	_, err := d.writeAtomically(membersFile, column.AppendFrame(nil, column.KindValue, b))
	return err
}
