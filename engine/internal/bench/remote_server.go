package main

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

const (
	storeLatency = 30 * time.Millisecond
	storeRate    = 80e6      // bytes a second, on each connection
	storePiece   = 256 << 10 // bytes that are sent at once
	storePage    = 1000      // entries in a page of a listing
)

// slowStore serves a folder as every bucket of S3, with the latency and the bandwidth of S3. It
// only reads, and checks no signature.
type slowStore struct {
	files           fs.FS
	requests, bytes atomic.Int64 // bytes are those of files
}

func (s *slowStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	due := time.Now().Add(storeLatency)
	_, key, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	if key == "" {
		page, err := s.list(r.URL.Query())
		time.Sleep(time.Until(due))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_ = xml.NewEncoder(w).Encode(page) // fails only if the client has gone
		return
	}
	time.Sleep(time.Until(due))
	info, err := fs.Stat(s.files, key)
	if err != nil || info.IsDir() {
		http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		return
	}
	w.Header().Set("ETag", etagOf(info))
	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeFileFS(pacedWriter{w, &s.bytes}, r, s.files, key)
}

func etagOf(info fs.FileInfo) string {
	return fmt.Sprintf(`"%016x%016x"`, info.ModTime().UnixNano(), info.Size())
}

// pacedWriter sends a body at storeRate, and counts its bytes.
type pacedWriter struct {
	http.ResponseWriter
	sent *atomic.Int64
}

// ReadFrom passes the file itself on, so that the kernel sends it without a copy.
func (w pacedWriter) ReadFrom(r io.Reader) (total int64, err error) {
	body, ok := r.(*io.LimitedReader)
	if !ok {
		return 0, errors.New("the body has no length")
	}
	for due := time.Now(); total < body.N && err == nil; {
		n := min(body.N-total, storePiece)
		// A late timer is made up for, but not the time in which a client did not read.
		if earliest := time.Now().Add(-10 * time.Millisecond); due.Before(earliest) {
			due = earliest
		}
		due = due.Add(time.Duration(float64(n) / storeRate * float64(time.Second)))
		time.Sleep(time.Until(due))
		n, err = io.CopyN(w.ResponseWriter, body.R, n)
		total += n
		w.sent.Add(n)
	}
	return total, err
}

// listing is a page of ListObjectsV2.
type listing struct {
	XMLName               xml.Name `xml:"ListBucketResult"`
	IsTruncated           bool
	NextContinuationToken string `xml:",omitempty"`
	Contents              []listedFile
	CommonPrefixes        []struct{ Prefix string }
}

type listedFile struct {
	Key, ETag    string
	Size         int64
	LastModified time.Time
}

func (s *slowStore) list(q url.Values) (page listing, err error) {
	prefix, delimited := q.Get("prefix"), q.Get("delimiter") == "/"
	after := max(q.Get("continuation-token"), q.Get("start-after"))
	var found []listedFile
	top := path.Dir(prefix)
	err = fs.WalkDir(s.files, top, func(key string, d fs.DirEntry, err error) error {
		if err != nil || key == top {
			return err
		}
		if d.IsDir() {
			key += "/"
		}
		info, err := d.Info()
		matches := err == nil && strings.HasPrefix(key, prefix)
		if matches && d.IsDir() && !delimited {
			return nil
		}
		if matches && key > after {
			found = append(found, listedFile{key, etagOf(info), info.Size(), info.ModTime().UTC().Truncate(time.Second)})
		}
		if d.IsDir() {
			return fs.SkipDir
		}
		return err
	})
	slices.SortFunc(found, func(a, b listedFile) int { return strings.Compare(a.Key, b.Key) })
	if len(found) > storePage {
		found, page.IsTruncated, page.NextContinuationToken = found[:storePage], true, found[storePage-1].Key
	}
	for _, f := range found {
		if strings.HasSuffix(f.Key, "/") {
			page.CommonPrefixes = append(page.CommonPrefixes, struct{ Prefix string }{f.Key})
		} else {
			page.Contents = append(page.Contents, f)
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return page, err
}
