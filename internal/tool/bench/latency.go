package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

const (
	samples   = 150                    // of a latency, in each round
	pauseTime = 30 * time.Millisecond  // between samples, so that the feed is not busy
	parkTime  = 500 * time.Microsecond // for a poll to arrive and wait
)

// path is a conversation between a client at one edge and one at another.
type path struct {
	writer, reader *httpraw.Client
	since          string
}

func newPath(ctx context.Context, from, to *process, id string) (*path, error) {
	p := &path{}
	var err error
	if p.writer, err = httpraw.Dial(from.host()); err != nil {
		return nil, err
	}
	if p.reader, err = httpraw.Dial(to.host()); err != nil {
		return nil, err
	}
	body := []byte(`{"id":"` + id + `"}`)
	status, err := p.writer.Do(p.writer.Request(http.MethodPost, sessionsPath, body))
	if err != nil || status != http.StatusCreated {
		return nil, errors.Join(err, fmt.Errorf("open session: status %d: %s", status, p.writer.Body))
	}
	return p, until(ctx, 30*time.Second, func() (bool, error) {
		if err := p.reader.Send(p.ask(id, "0s")); err != nil {
			return false, err
		}
		return p.answer()
	})
}

type changesPage struct {
	Changes []json.RawMessage `json:"changes"`
	Next    string            `json:"next"`
}

func (p *path) ask(id, wait string) []byte {
	q := url.Values{"since": {p.since}, "wait": {wait}, "limit": {"10"}}
	return p.reader.Request(http.MethodGet, sessionsPath+"/"+id+"/changes?"+q.Encode(), nil)
}

func (p *path) answer() (bool, error) {
	status, err := p.reader.Receive()
	if err != nil || status != http.StatusOK {
		return false, err
	}
	var page changesPage
	if err := json.Unmarshal(p.reader.Body, &page); err != nil {
		return false, err
	}
	p.since = page.Next
	if len(page.Changes) > 1 {
		return false, fmt.Errorf("%d changes at once, want one", len(page.Changes))
	}
	return len(page.Changes) == 1, nil
}

// measure gives the times from a client's write at one edge until the answer
// to a poll that waited at the other.
func (p *path) measure(id string) ([]time.Duration, error) {
	post := p.writer.Request(http.MethodPost, sessionsPath+"/"+id+"/messages", messageBody(payloadBytes))
	var took []time.Duration
	for range samples {
		if err := p.reader.Send(p.ask(id, "10s")); err != nil {
			return nil, err
		}
		time.Sleep(parkTime)
		began := time.Now()
		if status, err := p.writer.Do(post); err != nil || status != http.StatusCreated {
			return nil, errors.Join(err, fmt.Errorf("append: status %d: %s", status, p.writer.Body))
		}
		if ok, err := p.answer(); err != nil || !ok {
			return nil, errors.Join(err, fmt.Errorf("poll was answered with nothing: %s", p.reader.Body))
		}
		took = append(took, time.Since(began))
		time.Sleep(pauseTime)
	}
	return took, nil
}
