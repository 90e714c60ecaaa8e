package storage

import (
	"bytes"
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
//	xxh3 0123456789abcdef
//
// The checksum covers the lines before it. Other versions keep the first two lines as they are
// here. If the node file is damaged its copy is used, because no other file says which node the
// directory belongs to.
//
// Raise DirectoryFormat when the last release would misread or lose something in a directory of
// this one. It then refuses the directory with ErrVersion. This release must read all formats
// before.
const (
	nodeCopy  = nodeFile + ".copy"
	nodeTitle = "eau2 store"
	// 1 had no appended rows and no times as numbers, 2 no tombstoneFile, 3 no kinds, 4 nothing
	// packed, 5 no pages, 6 no decimals, intervals and shapes, 7 and 8 no nested arrays, 10 no
	// replicated log.
	DirectoryFormat = 9
	LogFormat       = 11 // DirectoryFormat with a logFile
)

// logFormats are all formats with a logFile.
var logFormats = []int{8, 10, LogFormat}

// writeNode writes the node file and its copy, unless they are up to date. The log must be locked.
func (d *Directory) writeNode() error {
	text := FormatNode(d.NodeIdentity, DirectoryFormat)
	if d.log.half > 0 {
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

// needsLog reports whether the node file or its copy has a format with a log.
func (d *Directory) needsLog() (bool, error) {
	b, err := d.fs.ReadFile(d.file(nodeFile))
	copied, copyErr := d.fs.ReadFile(d.file(nodeCopy))
	if err != nil && copyErr != nil && d.NodeID != "" {
		return false, InFile(d.file(nodeFile), err)
	}
	says := func(b []byte) bool {
		i, err := parseNode(string(b))
		return err == nil && slices.ContainsFunc(logFormats, func(format int) bool { return bytes.Equal(b, FormatNode(i, format)) })
	}
	return says(b) || says(copied), nil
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

func FormatNode(i NodeIdentity, format int) []byte {
	text := fmt.Sprintf("%s\nformat %d\nnode %s\n", nodeTitle, format, i.NodeID)
	if i.Cluster != "" {
		text += "cluster " + i.Cluster + "\n"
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

func (d *Directory) readNodeFile(name string) (i NodeIdentity, err error) {
	file := d.file(name)
	b, err := d.fs.ReadFile(file)
	if err != nil {
		return i, InFile(file, err)
	}
	i, err = parseNode(string(b))
	return i, InFile(file, err)
}

func parseNode(text string) (i NodeIdentity, err error) {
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
	if format > LogFormat {
		return i, fmt.Errorf("%w: the directory has format %d, this program knows up to %d", ErrVersion, format, LogFormat)
	}
	line, rest, _ = strings.Cut(rest, "\n")
	i.NodeID, ok = strings.CutPrefix(line, "node ")
	line, _, _ = strings.Cut(rest, "\n")
	i.Cluster, _ = strings.CutPrefix(line, "cluster ")
	if strings.HasPrefix(line, "xxh3 ") {
		i.Cluster = ""
	}
	if !ok || !IsID(i.NodeID) || text != string(FormatNode(i, format)) {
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
