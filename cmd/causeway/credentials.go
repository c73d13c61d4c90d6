package main

import (
	"cmp"
	"context"
	"encoding/pem"
	"flag"
	"fmt"
	"os"
	"os/user"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// Environment variables with defaults of flags.
const (
	envToken = "CAUSEWAY_TOKEN_FILE"
	envRoot  = "CAUSEWAY_ROOT"
)

// credentialFlags say how a command shows the node who asks.
type credentialFlags struct{ data, token, root string }

func (c *credentialFlags) bind(fs *flag.FlagSet) {
	fs.StringVar(&c.data, "data", "", "`DIR` data directory of a node on this machine; connect to that node as its administrator")
	fs.StringVar(&c.token, "token-file", os.Getenv(envToken), "`FILE` file with the access token; also read from $"+envToken)
	fs.StringVar(&c.root, "root", os.Getenv(envRoot), "`FILE` root certificate of the cluster; also read from $"+envRoot)
}

// client makes one for the node; empty is that of the data directory.
func (c *credentialFlags) client(node string) (*client.Client, error) {
	if c.data != "" {
		return c.administrator(node)
	}
	made, err := client.New(strings.Split(node, ",")...)
	if err != nil {
		return nil, usageError{err}
	}
	if c.root != "" {
		text, err := os.ReadFile(c.root)
		if err == nil {
			err = made.Trust(text)
		}
		if err != nil {
			return nil, usagef("--root %s: %w", c.root, err)
		}
	}
	if c.token != "" {
		made.Token = client.TokenFile(c.token)
	}
	return made, nil
}

// administrator uses the keys of the node in the data directory.
func (c *credentialFlags) administrator(node string) (*client.Client, error) {
	own, err := credentials.Load(c.data)
	if err != nil {
		return nil, usagef("--data %s: %w", c.data, err)
	}
	if node == "" {
		if node, err = credentials.Address(c.data); err != nil {
			return nil, usagef("--data %s: the node was never started; --node says where it is: %w", c.data, err)
		}
	}
	root := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: own.Root.Raw})
	dial := func() (*client.Client, error) {
		made, err := client.New(node)
		if err != nil {
			return nil, usageError{err}
		}
		return made, made.Trust(root)
	}
	made, err := dial()
	if err != nil {
		return nil, err
	}
	stranger, err := dial() // asks who the node is before it is shown anything
	if err != nil {
		return nil, err
	}
	stranger.Tries = tries
	var mu sync.Mutex // guards the token
	var token string
	made.Token = func(ctx context.Context) (string, error) {
		mu.Lock()
		defer mu.Unlock()
		if token != "" {
			return token, nil
		}
		token, err = adminToken(ctx, stranger, own)
		return token, err
	}
	return made, nil
}

// adminToken makes a token for the node of own, once that has said that it is the one.
func adminToken(ctx context.Context, node *client.Client, own *credentials.Set) (string, error) {
	var who struct {
		Root, Node string
		Time       time.Time
	}
	if err := apiGet(ctx, node, "/v1/identity", &who); err != nil {
		return "", err
	}
	if who.Root != trust.RootID(own.Root) || who.Node != own.Who.Name {
		return "", fmt.Errorf("the node that answers is %s of the cluster with root %s, not %s of %s",
			who.Node, cmp.Or(who.Root, "(none)"), own.Who.Name, trust.RootID(own.Root))
	}
	return own.Administer(accountName(), who.Time)
}

// accountName returns the name under which the audit log shows a command that uses a data directory.
func accountName() string {
	if me, err := user.Current(); err == nil && me.Username != "" {
		return me.Username
	}
	return "administrator"
}
