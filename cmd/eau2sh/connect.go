package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/sqltext"
)

// node is the node given with --connect, and the files needed to connect to it.
type node struct {
	addr      string
	caFile    string
	tokenFile string

	user, passwordFile string
	password           string // see readPassword
}

func (n *node) flags(f *pflag.FlagSet) {
	f.StringVar(&n.addr, "connect", "",
		"be a client of a node that runs 'eau2sh serve' at `HOST:PORT`,…: of the first that answers")
	f.StringVar(&n.caFile, "tls-ca", "", "with --connect: use TLS; `FILE` holds the authority for the nodes' certificates")
	f.StringVar(&n.tokenFile, "token-file", "", "with --connect: `FILE` holds the token for the node")
	f.StringVar(&n.user, "user", "",
		"with --connect: log in as `NAME`, with the password of $EAU2_PASSWORD or the prompt")
	f.StringVar(&n.passwordFile, "password-file", "", "with --user: `FILE` holds the password")
}

// check returns an error if flags conflict.
func (n *node) check(o engine.Options) error {
	switch {
	case n.addr == "" && n.caFile != "":
		return errors.New("--tls-ca is for --connect")
	case n.addr == "" && n.tokenFile != "":
		return errors.New("--token-file is for --connect")
	case n.addr == "" && n.user != "":
		return errors.New("--user is for --connect")
	case n.user == "" && n.passwordFile != "":
		return errors.New("--password-file is for --user")
	case n.user != "" && n.tokenFile != "":
		return errors.New("--user does not go with --token-file")
	case n.addr == "":
		return nil
	case o.Dir != "":
		return errors.New("--dir does not go with --connect: the node keeps the tables")
	case o.Memory != 0 || o.Threads != 0:
		return errors.New("--memory and --threads do not go with --connect: they are the node's")
	}
	for addr := range strings.SplitSeq(n.addr, ",") {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			return fmt.Errorf("--connect takes HOST:PORT, or several separated by commas, not %q", n.addr)
		}
	}
	return nil
}

// connectTime is how long connecting may take.
const connectTime = 10 * time.Second

// connect returns a client of the node.
func (n *node) connect(ctx context.Context) (*remote.Client, error) {
	o := remote.ConnectOptions{TokenFile: n.tokenFile, User: n.user, Password: n.password}
	if n.caFile != "" {
		var err error
		if o.TLS, err = remote.ClientTLS(n.caFile); err != nil {
			return nil, err
		}
	}
	limited, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	client, err := remote.Connect(limited, n.addr, o)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return nil, fmt.Errorf("node %s does not answer within %v", n.addr, connectTime)
	}
	if err != nil {
		return nil, causeOf(ctx, err)
	}
	return client, nil
}

// open connects to the node. It is an opener.
func (n *node) open(ctx context.Context, o engine.Options) (session, error) {
	client, err := n.connect(ctx)
	if err != nil {
		return nil, err
	}
	var settings []string
	if o.Dialect != "" {
		settings = append(settings, "dialect = "+o.Dialect)
	}
	if o.Strict {
		settings = append(settings, "strict = true")
	}
	if o.History != "" {
		settings = append(settings, "history = "+sqltext.DoubleQuote(o.History))
	}
	for _, setting := range settings {
		if _, err := client.Exec(ctx, "SET "+setting); err != nil {
			client.Close()
			return nil, err
		}
	}
	return newSession(client), nil
}
