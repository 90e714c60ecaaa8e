package wire

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
)

// ServerTLS reads the certificate and the key of a node, and the authority that signs the
// certificates of all nodes (ClientCAs). Callers need no certificate. New connections use the files
// as they are then.
func ServerTLS(certFile, keyFile, caFile string) (*tls.Config, error) {
	files := []string{certFile, keyFile}
	if caFile != "" {
		files = append(files, caFile)
	}
	return fromFiles(files, func(texts [][]byte) (*tls.Config, error) {
		cert, err := tls.X509KeyPair(texts[0], texts[1])
		if err != nil {
			return nil, fmt.Errorf("read the TLS certificate %s and key %s: %w", certFile, keyFile, err)
		}
		c := &tls.Config{Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS13}
		if caFile != "" {
			c.ClientCAs, err = readAuthority(caFile, texts[2])
		}
		return c, err
	})
}

// ClientTLS reads the authority that signs the certificates of nodes. Without caFile it uses those
// of the system. New connections of a Conn use the file as it is then.
func ClientTLS(caFile string) (*tls.Config, error) {
	if caFile == "" {
		return &tls.Config{MinVersion: tls.VersionTLS13}, nil
	}
	return fromFiles([]string{caFile}, func(texts [][]byte) (*tls.Config, error) {
		pool, err := readAuthority(caFile, texts[0])
		return &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS13}, err
	})
}

// NodeTLS returns the configuration for calls to other nodes, with the certificate and authority of
// a configuration for serving.
func NodeTLS(server *tls.Config) *tls.Config {
	client := func(c *tls.Config) *tls.Config {
		return &tls.Config{Certificates: c.Certificates, RootCAs: c.ClientCAs, MinVersion: tls.VersionTLS13}
	}
	c := client(server)
	renewals.Store(c, func() *tls.Config { return client(renewed(server)) })
	return c
}

func readAuthority(path string, text []byte) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("read the TLS authority %s: it holds no certificate in PEM", path)
	}
	return pool, nil
}

// renewals has a func() *tls.Config for each configuration that was read from files. It returns the
// configuration as the files are now.
var renewals sync.Map

func renewed(c *tls.Config) *tls.Config {
	if f, ok := renewals.Load(c); ok {
		return f.(func() *tls.Config)()
	}
	return c
}

// certificates is a configuration that was read from files. They are small, and their sizes and
// times would not show every change.
type certificates struct {
	paths []string
	parse func(texts [][]byte) (*tls.Config, error)

	mu     sync.Mutex
	texts  [][]byte    // the contents of the files, when they were last read
	latest *tls.Config // made from the last contents that could be used
}

// fromFiles returns the configuration that parse makes of files.
func fromFiles(paths []string, parse func([][]byte) (*tls.Config, error)) (*tls.Config, error) {
	f := &certificates{paths: paths, parse: parse}
	var err error
	if f.texts, err = f.read(); err != nil {
		return nil, err
	}
	if f.latest, err = parse(f.texts); err != nil {
		return nil, err
	}
	for _, path := range paths {
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
			return f.latest, nil // a pipe can be read only once
		}
	}
	c := f.latest.Clone()
	c.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) { return f.current(), nil }
	renewals.Store(c, f.current)
	return c, nil
}

func (f *certificates) read() (texts [][]byte, err error) {
	for _, path := range f.paths {
		b, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read the files for TLS: %w", err)
		}
		texts = append(texts, b)
	}
	return texts, nil
}

// current returns the configuration as the files are now. If they cannot be used, the last one
// stays valid: a certificate and its key are not replaced at the same moment.
func (f *certificates) current() *tls.Config {
	texts, err := f.read()
	f.mu.Lock()
	same := slices.EqualFunc(texts, f.texts, bytes.Equal)
	if !same {
		f.texts = texts
		var c *tls.Config
		if err == nil {
			c, err = f.parse(texts)
		}
		if err == nil {
			f.latest = c
		}
	}
	latest := f.latest
	f.mu.Unlock()
	switch {
	case same:
	case err != nil:
		slog.Warn("the certificates stay as they were", "error", err)
	default:
		slog.Info("certificates read again", "files", f.paths)
	}
	return latest
}
