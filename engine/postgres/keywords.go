package postgres

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// keywords are the parameters that pgconn does not know. It sends them to the server, which refuses
// those that are meant for libpq.
type keywords map[string]string

// take removes a keyword, and returns its value or "".
func (k keywords) take(name string) string {
	value := k[name]
	delete(k, name)
	return value
}

// ignoredKeywords change neither an answer nor whom a connection trusts.
var ignoredKeywords = []string{
	"gssdelegation", "gsslib", "load_balance_hosts", "sslcompression", "sslkeylogfile", "tcp_user_timeout",
}

// applyKeywords moves the keywords of libpq from the RuntimeParams of c to its other fields.
func applyKeywords(c *pgconn.Config) error {
	k := keywords(c.RuntimeParams)
	k["application_name"] = cmp.Or(k["application_name"], k.take("fallback_application_name"), "eau2")
	for _, name := range ignoredKeywords {
		delete(k, name)
	}
	for _, name := range []string{"requirepeer", "sslcrl", "sslcrldir"} {
		if k.take(name) != "" {
			return fmt.Errorf("the check that %s asks for is not supported", name)
		}
	}
	if !slices.Contains([]string{"", "disable", "prefer"}, k.take("gssencmode")) {
		return errors.New("gssencmode can only be disable or prefer: sslmode=require encrypts a connection")
	}
	if !slices.Contains([]string{"", "0"}, k.take("requiressl")) {
		return errors.New("requiressl is not supported: write sslmode=require")
	}
	return cmp.Or(k.setKeepAlive(c), k.setTLSVersions(c), k.setAddresses(c))
}

func (k keywords) setKeepAlive(c *pgconn.Config) (err error) {
	number := func(name, usual string) int {
		n, failed := strconv.ParseInt(cmp.Or(k.take(name), usual), 10, 32)
		if failed != nil {
			err = fmt.Errorf("%s must be a whole number", name)
		}
		return int(n)
	}
	dialer := net.Dialer{Timeout: c.ConnectTimeout, KeepAlive: -1, KeepAliveConfig: net.KeepAliveConfig{
		Enable:   number("keepalives", "1") != 0,
		Idle:     time.Duration(number("keepalives_idle", "0")) * time.Second,
		Interval: time.Duration(number("keepalives_interval", "0")) * time.Second,
		Count:    number("keepalives_count", "0"),
	}}
	c.DialFunc = dialer.DialContext
	return err
}

func (k keywords) setTLSVersions(c *pgconn.Config) error {
	versions := map[string]uint16{
		"": 0, "tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11,
		"tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13,
	}
	oldest, knowsOldest := versions[strings.ToLower(k.take("ssl_min_protocol_version"))]
	newest, knowsNewest := versions[strings.ToLower(k.take("ssl_max_protocol_version"))]
	if !knowsOldest || !knowsNewest {
		return errors.New("ssl_min_protocol_version and ssl_max_protocol_version are TLSv1 to TLSv1.3")
	}
	for _, t := range targets(c) {
		if t.TLSConfig != nil {
			t.TLSConfig.MinVersion, t.TLSConfig.MaxVersion = oldest, newest
		}
	}
	return nil
}

// setAddresses makes hostaddr replace the lookup of hosts. Certificates still need their names.
func (k keywords) setAddresses(c *pgconn.Config) error {
	list := k.take("hostaddr")
	if list == "" {
		return nil
	}
	// pgconn may list each host twice, with and without TLS.
	hosts := slices.CompactFunc(targets(c), func(a, b *pgconn.FallbackConfig) bool {
		return a.Host == b.Host && a.Port == b.Port
	})
	addresses, byHost := strings.Split(list, ","), map[string][]string{}
	for i, address := range addresses {
		if len(addresses) != len(hosts) || net.ParseIP(address) == nil {
			return errors.New("hostaddr needs one numeric address for each host")
		}
		port := strconv.Itoa(int(hosts[i].Port))
		byHost[hosts[i].Host] = append(byHost[hosts[i].Host], net.JoinHostPort(address, port))
	}
	c.LookupFunc = func(_ context.Context, host string) ([]string, error) { return byHost[host], nil }
	return nil
}

// targets returns all ways in which c tries to connect.
func targets(c *pgconn.Config) []*pgconn.FallbackConfig {
	return append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...)
}

// parseWithHost is pgconn.ParseConfig, but takes hostaddr for the host if that would be a socket.
func parseWithHost(location string) (*pgconn.Config, error) {
	c, err := pgconn.ParseConfig(location)
	if err != nil {
		return nil, err
	}
	address := c.RuntimeParams["hostaddr"]
	if network, _ := pgconn.NetworkAddress(c.Host, c.Port); address == "" || network != "unix" {
		return c, nil
	}
	separator := " "
	if strings.HasPrefix(location, "postgres://") || strings.HasPrefix(location, "postgresql://") {
		separator = "&"
	}
	return pgconn.ParseConfig(location + separator + "host=" + address)
}
