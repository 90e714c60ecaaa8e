package nodeflags

import (
	"errors"
	"net"
	"strings"
)

// SecurityAdvice is for the error of a node that strangers could reach.
const SecurityAdvice = "the flags are --tls-cert, --tls-key and --tls-ca, --token-file, and --gossip-key-file; " +
	"--insecure does without"

// Flags holds the values of the flags.
type Flags struct {
	Advertise                 string
	GossipKeyFile, TokenFile  string
	CertFile, KeyFile, CAFile string
	Insecure                  bool
}

// Set is a FlagSet of package flag or pflag.
type Set interface {
	StringVar(to *string, name, value, usage string)
	BoolVar(to *bool, name string, value bool, usage string)
}

// Define adds the flags to s.
func (f *Flags) Define(s Set) {
	s.StringVar(&f.Advertise, "advertise", "",
		"`HOST`, a name or IP address, where other nodes reach this one (default that of --listen and --bind)")
	s.StringVar(&f.GossipKeyFile, "gossip-key-file", "",
		"`FILE` with the secret that all nodes share; eau2sh keygen makes one")
	s.StringVar(&f.CertFile, "tls-cert", "", "`FILE` with this node's certificate; clients must use TLS")
	s.StringVar(&f.KeyFile, "tls-key", "", "`FILE` with the key of the certificate")
	s.StringVar(&f.CAFile, "tls-ca", "", "`FILE` with the authority for the certificates of all nodes")
	s.StringVar(&f.TokenFile, "token-file", "", "`FILE` with the tokens for clients; each line is TOKEN or read TOKEN")
	s.BoolVar(&f.Insecure, "insecure", false, "accept anybody who can reach the addresses")
}

// Check returns an error for values that make no sense. It reads no file.
func (f *Flags) Check() error {
	switch {
	case net.ParseIP(f.Advertise) == nil && strings.ContainsAny(f.Advertise, ":/[], "):
		return errors.New("--advertise takes a host name or an IP address, without a port")
	case (f.CertFile == "") != (f.KeyFile == ""):
		return errors.New("--tls-cert and --tls-key go together")
	case f.CAFile != "" && f.CertFile == "":
		return errors.New("--tls-ca goes with --tls-cert and --tls-key")
	}
	return nil
}

// Advertised returns where other nodes reach a HOST:PORT of this one, or "" without Advertise.
func (f *Flags) Advertised(addr string) string {
	if f.Advertise == "" {
		return ""
	}
	_, port, _ := net.SplitHostPort(addr)
	return net.JoinHostPort(f.Advertise, port)
}
