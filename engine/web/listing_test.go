package web_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// servePage answers a request for a page of the listing of some empty files.
func servePage(w io.Writer, r *http.Request, files, perPage int) {
	from, _ := strconv.Atoi(r.FormValue("continuation-token"))
	to := min(from+perPage, files)
	fmt.Fprintf(w, "<ListBucketResult><IsTruncated>%t</IsTruncated>", to < files)
	for i := from; i < to; i++ {
		fmt.Fprintf(w, "<Contents><Key>%d.csv</Key></Contents>", i)
	}
	fmt.Fprintf(w, "<NextContinuationToken>%d</NextContinuationToken></ListBucketResult>", to)
}

func listBucket(ctx context.Context) (int, error) {
	objects, err := objstore.Stores["s3"].List(ctx, objstore.Parse("s3://data/*.csv"), false)
	return len(objects), err
}

func TestOnlyTheFailedPageOfAListingIsRetried(t *testing.T) {
	s := serveBucket(t, "", nil)
	var tokens []string
	s.handler = func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		tokens = append(tokens, r.FormValue("continuation-token"))
		switch len(tokens) {
		case 2:
			w.WriteHeader(http.StatusServiceUnavailable)
		case 4:
			io.WriteString(w, "<ListBucketResult><Contents><Key>lost.csv</Key></Contents>")
		default:
			servePage(w, r, 5, 2)
		}
	}
	n, err := listBucket(t.Context())
	if n != 5 || err != nil || !slices.Equal(tokens, []string{"", "2", "2", "4", "4"}) {
		t.Errorf("%d files from the pages %q: %v", n, tokens, err)
	}
}

func TestAListingEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	serveBucket(t, "", nil).handler = func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		select {
		case <-r.Context().Done():
		case <-time.After(20 * time.Second):
			t.Error("the request goes on")
		}
	}
	if _, err := listBucket(ctx); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestAListingHasAsManyFilesAsATableRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes seconds")
	}
	serveBucket(t, "", nil).handler = func(w http.ResponseWriter, r *http.Request) {
		servePage(w, r, loaded.MaxFiles, 1000)
	}
	if n, err := listBucket(t.Context()); n != loaded.MaxFiles {
		t.Errorf("%d files: %v", n, err)
	}
}

// eachWayToLoad runs a test with a table t, and a LOAD into it in which @ is the source.
func eachWayToLoad(t *testing.T, folders []string, test func(t *testing.T, q engine.Querier, load string)) {
	for way, option := range map[string]string{"embedded": "", "client": "", "node": ", from_node = true"} {
		t.Run(way, func(t *testing.T) {
			e := OpenEngine(t, engine.Options{})
			RunAll(t, e, "CREATE TABLE t (k INT)")
			q := engine.Querier(e)
			if way != "embedded" {
				q = ServeTo(t, e, remote.ServeOptions{Files: folders})
			}
			test(t, q, "LOAD '@' INTO t WITH (append, once"+option+")")
		})
	}
}

func TestLoadOnceFetchesNewFilesInParallel(t *testing.T) {
	eachWayToLoad(t, []string{"s3://data"}, func(t *testing.T, q engine.Querier, load string) {
		const files, parallel = objstore.WindowFiles + 60, 16
		s := serveBucket(t, "", map[string]string{})
		for i := range files {
			s.files[fmt.Sprintf("in/%03d.csv", i)] = "k\n2\n"
		}
		Expect(t, q, strings.Replace(load, "@", "s3://data/in/0?5.csv", 1))
		var requests atomic.Int64
		together := make(chan struct{})
		release := sync.OnceFunc(func() { close(together) })
		s.before = func() { // the last requests are answered only together
			if left := files - 10 - requests.Add(1); left >= parallel {
				return
			} else if left == 0 {
				release()
			}
			select {
			case <-together:
			case <-time.After(20 * time.Second):
				t.Error("too few requests at a time")
				release()
			}
		}
		Expect(t, q, strings.Replace(load, "@", "s3://data/in/", 1)+fmt.Sprint("\nSELECT SUM(k) FROM t => ", 2*files))
		for key, n := range s.gets {
			if n != 1 {
				t.Errorf("%d requests for %s", n, key)
			}
		}
	})
}
