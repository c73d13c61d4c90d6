package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/wsraw"
	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

// watcher is a client at one edge that is pushed to, while another writes at
// the other edge.
type watcher struct {
	*wsraw.Client
}

// watch follows a session to its end.
func watch(url, id string) (*watcher, error) {
	c, err := wsraw.Dial(url, "/v1/stream", wsraw.Options{})
	if err != nil {
		return nil, err
	}
	w := &watcher{Client: c}
	if err := c.Send(fmt.Sprintf(`{"type":"subscribe","space":"default","session":%q,"wait":"30s"}`, id)); err != nil {
		return nil, err
	}
	for {
		kind, err := w.next()
		if err != nil || kind == "caught_up" {
			return w, err
		}
	}
}

func (w *watcher) next() (kind string, err error) {
	text, err := w.NextText()
	if err != nil {
		return "", err
	}
	var m struct {
		Type string `json:"type"`
	}
	if err := json.Unmarshal(text, &m); err != nil || m.Type == "error" {
		return "", errors.Join(err, fmt.Errorf("got %s", text))
	}
	return m.Type, nil
}

// measure gives the times from a client's write at one edge until the change
// is at the one that is pushed to.
func (w *watcher) measure(writer *httpraw.Client, id string) ([]time.Duration, error) {
	post := writer.Request(http.MethodPost, sessionsPath+"/"+id+"/messages", messageBody(payloadBytes))
	var took []time.Duration
	for range samples {
		began := time.Now()
		if status, err := writer.Do(post); err != nil || status != http.StatusCreated {
			return nil, errors.Join(err, fmt.Errorf("append: status %d: %s", status, writer.Body))
		}
		if kind, err := w.next(); err != nil || kind != "change" {
			return nil, errors.Join(err, fmt.Errorf("got %s, want a change", kind))
		}
		took = append(took, time.Since(began))
		time.Sleep(pauseTime)
	}
	return took, nil
}

// pushed is what a change takes from edge to edge by WebSocket and by long poll.
type pushed struct{ socket, long []time.Duration }

func (b *bench) measurePush(ctx context.Context, cores []*process, dir string) (pushed, error) {
	var m pushed
	var edges []*process
	defer func() { stopAll(edges) }()
	for i := range 2 {
		e, err := b.edge(ctx, filepath.Join(dir, fmt.Sprintf("edge-%d", i+1)), cores[i%len(cores)].nats)
		if err != nil {
			return m, err
		}
		edges = append(edges, e)
	}
	long, err := newPath(ctx, edges[0], edges[1], "long")
	if err != nil {
		return m, err
	}
	if _, err := newPath(ctx, edges[0], edges[1], "push"); err != nil {
		return m, err
	}
	w, err := watch(edges[1].url, "push")
	if err != nil {
		return m, err
	}
	defer w.Conn.Close()
	for range b.rounds {
		took, err := w.measure(long.writer, "push")
		if err != nil {
			return m, err
		}
		m.socket = append(m.socket, took...)
		if took, err = long.measure("long"); err != nil {
			return m, err
		}
		m.long = append(m.long, took...)
	}
	return m, nil
}

// measureLatency measures the time from a write at one edge to a reader at another, with one core node and with three.
func measureLatency(ctx context.Context, b *bench) error {
	figures := func(took []time.Duration) []sample {
		return []sample{duration("p50", quantile(took, 0.5)), duration("p99", quantile(took, 0.99))}
	}
	for _, n := range []int{1, 3} {
		dir := filepath.Join(b.dir, fmt.Sprint("push-", n))
		if err := b.withCores(ctx, dir, n, func(cores []*process) error {
			m, err := b.measurePush(ctx, cores, dir)
			if err == nil {
				b.compare(fmt.Sprintf("edge to WebSocket at another edge, %d core", n), figures(m.socket), "long poll", figures(m.long))
			}
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}
