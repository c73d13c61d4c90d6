package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/format/textfile"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/tool/load"
)

const maxLoadClients = 10_000

// runLoad has clients talk to nodes, and tells how long they wait.
func runLoad(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	var cfg load.Config
	fs := newFlags("load")
	node.bindSpace(fs)
	fs.Lookup("node").Usage = "`URL,...` nodes to measure: http:// for the HTTP API, ws:// for WebSockets, redis:// for Redis lists"
	fs.IntVar(&cfg.Clients, "clients", 64, "number of concurrent clients")
	rates := fs.String("rate", "", "`N,...|max` total turns per second to try (default: rising rates, up to the nodes' limit)")
	fs.DurationVar(&cfg.Span, "for", 5*time.Second, "how long to run at each rate")
	fs.BoolVar(&cfg.Appends, "appends", false, "send one message per turn, instead of a question, a tool call and an answer")
	asJSON := fs.Bool("json", false, "print the report as JSON")
	out := fs.String("out", "", "`FILE` also write the report to this HTML file")
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	var err error
	if cfg.Rates, err = loadRates(*rates); err != nil {
		return err
	}
	if cfg.Clients < 1 || cfg.Clients > maxLoadClients {
		return usagef("--clients is %d, want 1 to %d", cfg.Clients, maxLoadClients)
	}
	if cfg.Span < time.Second/10 || cfg.Span > time.Hour {
		return usagef("--for is %v, want 100ms to 1h", cfg.Span)
	}
	if cfg.Nodes, err = node.loadNodes(ctx); err != nil {
		return err
	}
	cfg.Space = node.space
	progress, stop := liveLine(std.err)
	cfg.Progress = progress
	report, err := load.Run(ctx, cfg)
	stop()
	if err != nil {
		return err
	}
	if *out != "" {
		if err := disk.WriteOutput(*out, 0o644, report.Page); err != nil {
			return err
		}
	}
	if *asJSON {
		err = printJSON(std.out, report)
	} else {
		err = report.Print(std.out)
	}
	if err == nil && report.Lost+report.Twice > 0 {
		return errors.New("not every message is there once")
	}
	return err
}

func loadRates(text string) (rates []float64, err error) {
	if text == "" {
		return nil, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		rate := 0.0
		if part != "max" {
			if rate, err = strconv.ParseFloat(part, 64); err != nil || !(rate >= 0.1 && rate <= 1e7) {
				return nil, usagef("--rate is %q, want numbers from 0.1 to 10000000 with commas, or max", text)
			}
		}
		rates = append(rates, rate)
	}
	return rates, nil
}

// loadNodes reads the addresses and credentials of the nodes.
func (n *nodeFlags) loadNodes(ctx context.Context) (nodes []load.Node, err error) {
	addresses := n.node
	if n.node == n.usual && n.data != "" {
		if addresses, err = credentials.Address(n.data); err != nil {
			return nil, usagef("--data %s: %w", n.data, err)
		}
	}
	for address := range strings.SplitSeq(addresses, ",") {
		u, err := url.Parse(strings.TrimSpace(address))
		if err != nil || u.Port() == "" || u.Hostname() == "" {
			return nil, usagef("--node has %q, want http://HOST:PORT, ws://… or redis://…", address)
		}
		node := load.Node{Over: load.Protocol(u.Scheme), Host: u.Host}
		secure := slices.Contains([]string{"https", "wss", "rediss"}, u.Scheme)
		if secure {
			node.Over = load.Protocol(strings.TrimSuffix(u.Scheme, "s"))
		}
		if node.Over != load.HTTP && node.Over != load.WebSocket && node.Over != load.Redis {
			return nil, usagef("--node has %q, want http://HOST:PORT, ws://… or redis://…", address)
		}
		asks := "http://" + u.Host
		if secure {
			if node.TLS, err = n.trusted(); err != nil {
				return nil, err
			}
			asks = "https://" + u.Host
		}
		if n.token != "" || n.data != "" {
			c, err := n.credentialFlags.client(asks)
			if err != nil {
				return nil, err
			}
			content, err := c.Token(ctx) // that of a token file, as it was saved
			if err != nil {
				return nil, fmt.Errorf("token: %w", err)
			}
			text, err := textfile.Decode([]byte(content))
			if err != nil {
				return nil, fmt.Errorf("token: %w", err)
			}
			node.Token = strings.TrimSpace(string(text))
		}
		nodes = append(nodes, node)
	}
	return nodes, nil
}

// trusted gives the authorities that the flags name, beside those that the machine knows.
func (c *credentialFlags) trusted() (*tls.Config, error) {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if c.data != "" {
		own, err := credentials.Load(c.data)
		if err != nil {
			return nil, usagef("--data %s: %w", c.data, err)
		}
		roots.AddCert(own.Root)
	} else if c.root != "" {
		text, err := os.ReadFile(c.root)
		if err == nil {
			text, err = textfile.Decode(text)
		}
		if err != nil {
			return nil, usagef("--root %s: %w", c.root, err)
		}
		if !roots.AppendCertsFromPEM(text) {
			return nil, usagef("--root %s: no certificate in PEM", c.root)
		}
	}
	return &tls.Config{RootCAs: roots}, nil
}

// liveLine shows one line after the other in the same place of a terminal, until stop is called.
func liveLine(w io.Writer) (show func(line string), stop func()) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return func(string) {}, func() {}
	}
	return func(line string) { fmt.Fprintf(f, "\r\x1b[K%s", line) }, func() { fmt.Fprint(f, "\r\x1b[K") }
}
