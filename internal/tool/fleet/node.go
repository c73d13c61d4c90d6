package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

const (
	callLimit = time.Minute     // for one call of an API
	stopLimit = 2 * time.Minute // from SIGTERM to the end of a process
)

// node is a process of the binary under test, which keeps its directory and its ports when it is started again.
type node struct {
	launch.Node
	space   string // of a shop; empty: the node has all spaces
	api     *client.Client
	process atomic.Pointer[launch.Process] // of the last start; nil before the first
	meter   processMeter
}

func newNode(cfg launch.Node) (*node, error) {
	api, err := client.New(cfg.URL())
	if err != nil {
		return nil, err
	}
	api.Tries, api.HistoryBytes = 1, 0
	return &node{Node: cfg, api: api}, nil
}

// start starts a node and waits until its ports are open. If it ends unasked, so does the stage.
func (s *stage) start(ctx context.Context, n *node) error {
	log := n.Data + ".log"
	p, err := launch.Start(exec.Command(n.Binary, n.Args()...), log)
	if err != nil {
		return err
	}
	n.process.Store(p)
	s.background(func(context.Context) error {
		if p.Crashed() {
			return fmt.Errorf("%s has ended by itself (%v); see %s:\n%s", n.name(), p.Wait(), log, launch.LastLines(p.Output(), 2000))
		}
		return nil
	})
	return s.await(ctx, n.name()+" answers", func(ctx context.Context) error {
		_, err := n.get(ctx, "/healthz")
		return err
	})
}

// stop ends the node as an operator does.
func (n *node) stop() error {
	p := n.process.Load()
	if err := p.Stop(stopLimit); err != nil {
		return fmt.Errorf("stop %s: %w", n.name(), err)
	}
	return nil
}

// kill ends the node with SIGKILL, if it runs.
func (n *node) kill() error {
	p := n.process.Load()
	if p == nil {
		return nil
	}
	return p.Kill()
}

// command runs the binary, and returns what it has printed, also after an error.
func (s *stage) command(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, s.patience)
	defer cancel()
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, s.binary, args...)
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("causeway %s %s: %w: %s", args[0], args[1], err, launch.LastLines(complaint.String(), 2000))
	}
	return strings.TrimSpace(string(out)), err
}

// administer runs a command as the administrator of a node.
func (s *stage) administer(ctx context.Context, n *node, args ...string) error {
	_, err := s.command(ctx, append(args, "--data", n.Data)...)
	return err
}

// get returns the body at a path. Any other status than 200 is an error.
func (n *node) get(ctx context.Context, path string) (string, error) {
	return n.getAs(ctx, path, "", http.StatusOK)
}

// answers returns an error unless a path has a status for the holder of a token, which may be empty.
func (n *node) answers(ctx context.Context, path, token string, status int) error {
	_, err := n.getAs(ctx, path, token, status)
	return err
}

func (n *node) getAs(ctx context.Context, path, token string, status int) (string, error) {
	return n.call(ctx, http.MethodGet, path, token, nil, status)
}

// call sends a request, with JSON if content is not nil, and returns the body of the answer.
func (n *node) call(ctx context.Context, method, path, token string, content io.Reader, status int) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, n.URL()+path, content)
	if err != nil {
		return "", err
	}
	if content != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		return "", fmt.Errorf("%s of %s: %w", path, n.name(), err)
	}
	if res.StatusCode != status {
		return "", fmt.Errorf("%s of %s: %s, want %d: %.300s", path, n.name(), res.Status, status, bytes.TrimSpace(body))
	}
	return string(body), nil
}

func (n *node) ready(ctx context.Context) error {
	_, err := n.get(ctx, "/readyz")
	return err
}

func (n *node) status(ctx context.Context) (status service.Status, err error) {
	body, err := n.get(ctx, "/v1/status")
	if err != nil {
		return status, err
	}
	if err := json.Unmarshal([]byte(body), &status); err != nil {
		return status, fmt.Errorf("status of %s: %w", n.name(), err)
	}
	return status, nil
}

// delivered returns how many ops core nodes have delivered to the node since its start.
func (n *node) delivered(ctx context.Context) (int64, error) {
	return n.metric(ctx, "causeway_delivered_ops_total")
}

// writes returns how many writes the node has answered since its start, and how many of them within a second.
func (n *node) writes(ctx context.Context) (all, quick int64, err error) {
	all, err = n.metric(ctx, "causeway_http_request_seconds_count", `method="POST"`)
	if err != nil {
		return 0, 0, err
	}
	quick, err = n.metric(ctx, "causeway_http_request_seconds_bucket", `method="POST"`, `le="1"`)
	return all, quick, err
}

// metric adds up the series of a name that have all the given labels. It is an error if there is none.
func (n *node) metric(ctx context.Context, name string, labels ...string) (sum int64, err error) {
	body, err := n.get(ctx, "/metrics")
	if err != nil {
		return 0, err
	}
	found := false
	for line := range strings.Lines(body) {
		lacks := func(label string) bool { return !strings.Contains(line, label) }
		if !strings.HasPrefix(line, name+" ") && !strings.HasPrefix(line, name+"{") || slices.ContainsFunc(labels, lacks) {
			continue
		}
		value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
		if err != nil {
			return 0, fmt.Errorf("metric %s of %s: %w", name, n.name(), err)
		}
		sum += int64(value)
		found = true
	}
	if !found {
		return 0, fmt.Errorf("%s has no metric %s", n.name(), name)
	}
	return sum, nil
}

func (n *node) name() string { return n.Node.Node }
