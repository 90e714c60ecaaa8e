package web

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/aperturerobotics/go-brotli-decoder"
	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/match"
)

const (
	sniffBytes    = 64 << 10
	mostEncodings = 4
	zstdWindow    = 128 << 20 // the most that the zstd tool takes by default
)

var errPage = permanentError{errors.New("the server sends a web page (HTML) instead of the file: it may want a " +
	"login, or the address is not that of the raw file")}

var (
	pageStart = match.Regexp(`(?is)^\x{feff}?\s*(<\?xml[^>]*>\s*|<!--.*?-->\s*)*` +
		`<(!doctype\s+html|html\s+\w+\s*=|html[^>]*>\s*<(head|body|title|meta|script)\b)`)
	pageTag = match.Regexp(`(?is)^\x{feff}?\s*<.*(</(html|head|body|title|form|script|h1|p|div)>|meta\s+http-equiv)`)
)

// isHTMLPage reports whether a file that begins with start is HTML. The type alone does not tell:
// many scripts send data as text/html, and the rows of SoR look like tags.
func isHTMLPage(h http.Header, start []byte) bool {
	start = start[:min(len(start), sniffBytes)]
	return pageStart().Match(start) || strings.Contains(strings.ToLower(h.Get("Content-Type")), "html") && pageTag().Match(start)
}

// encodings returns the content codings of a response, in the order in which they were applied. It
// leaves out words that name none, such as the "utf-8" of some servers.
func encodings(h http.Header) (all []string) {
	for word := range strings.SplitSeq(strings.ToLower(strings.Join(h.Values("Content-Encoding"), ",")), ",") {
		switch word = strings.TrimPrefix(strings.TrimSpace(word), "x-"); word {
		case "gzip", "zstd", "deflate", "br", "compress", "dcb", "dcz", "aes128gcm":
			all = append(all, word)
		}
	}
	return all
}

// decode returns the content of a response for the file with a name. Call done when it is read.
func decode(name string, h http.Header, body io.Reader) (content io.Reader, done func(), err error) {
	all := encodings(h)
	if len(all) > mostEncodings {
		return nil, nil, permanentError{fmt.Errorf("the server has encoded the file more than %d times", mostEncodings)}
	}
	var decoders []io.Closer
	done = func() {
		for _, d := range decoders {
			_ = d.Close() // Read has returned its errors
		}
	}
	for _, encoding := range slices.Backward(all) {
		b := bufio.NewReaderSize(body, sniffBytes)
		start, err := b.Peek(sniffBytes)
		if err == nil || err == io.EOF {
			body, err = b, nil
			if !isEncoded(name, encoding, start) {
				continue
			}
			var d io.ReadCloser
			if d, err = decoder(encoding, start, b); err == nil {
				body, decoders = d, append(decoders, d)
				continue
			}
		}
		done()
		return nil, nil, err
	}
	return body, done, nil
}

// isEncoded reports whether an encoding must be undone for bytes that begin with start. Servers
// also declare gzip for bytes that are not, and for a file a.csv.gz that they send as it is.
func isEncoded(name, encoding string, start []byte) bool {
	format := fileformat.Named(encoding)
	switch {
	case len(start) == 0 || format != nil && fileformat.OfContent(start) != format:
		return false
	case format == nil || fileformat.OfEnding(name) != format:
		return true
	}
	d, err := decoder(encoding, start, bytes.NewReader(start))
	if err != nil {
		return false
	}
	defer d.Close()
	inner := make([]byte, 4)
	n, _ := io.ReadFull(d, inner)
	return fileformat.OfContent(inner[:n]) == format
}

// decoder undoes an encoding of r, which begins with start.
func decoder(encoding string, start []byte, r io.Reader) (io.ReadCloser, error) {
	switch encoding {
	case "gzip":
		return gzip.NewReader(r)
	case "br":
		return io.NopCloser(brotli.NewReader(r)), nil
	case "deflate": // some servers omit the zlib header (RFC 9110, 8.4.1.2)
		if len(start) > 1 && start[0]&0x0f == 8 && (int(start[0])<<8|int(start[1]))%31 == 0 {
			return zlib.NewReader(r)
		}
		return flate.NewReader(r), nil
	case "zstd":
		d, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(zstdWindow))
		if err != nil {
			return nil, err
		}
		return d.IOReadCloser(), nil
	}
	return nil, permanentError{fmt.Errorf("the server sends the file with Content-Encoding %s, which eau2 cannot decode", encoding)}
}
