package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

// speakers write to a space side by side, each to its own session.
const speakers = 32

// speaker appends to one session, at one level of durability.
type speaker struct {
	*httpraw.Client
	path string
}

// withSpeaker opens a new session, and runs do.
func withSpeaker(p *process, space, level string, do func(speaker) error) error {
	conn, err := net.Dial("tcp", p.host())
	if err != nil {
		return err
	}
	defer conn.Close()
	s := speaker{httpraw.New(conn, p.host(), "Causeway-Durability: "+level+"\r\n"), "/v1/spaces/" + space + "/sessions"}
	if err := s.say(nil); err != nil {
		return err
	}
	var opened struct{ ID string }
	if err := json.Unmarshal(s.Body, &opened); err != nil {
		return err
	}
	s.path += "/" + opened.ID + "/messages"
	return do(s)
}

var errLevelMissed = errors.New("a write has not reached its level")

// say fails unless the write is taken and reaches its level.
func (s speaker) say(body []byte) error {
	status, err := s.Do(s.Request(http.MethodPost, s.path, body))
	switch {
	case err != nil || status == http.StatusCreated:
		return err
	case status == http.StatusAccepted:
		return fmt.Errorf("%w: %s", errLevelMissed, s.Body)
	}
	return fmt.Errorf("POST %s: status %d: %s", s.path, status, s.Body)
}

// speak appends messages to a space, one op each, up to the given number. With a pause it keeps to that schedule
// however long the answers take, and each message says when it was due.
func speak(p *process, space string, pause time.Duration, messages int) error {
	var next atomic.Int64
	began, text := time.Now(), words(payloadBytes-52)
	return inParallel(speakers, func(int) error {
		return withSpeaker(p, space, "local", func(s speaker) error {
			for n := next.Add(1); n <= int64(messages); n = next.Add(1) {
				due := began.Add(time.Duration(n) * pause)
				time.Sleep(time.Until(due))
				if err := s.say(fmt.Appendf(nil, `{"role":"user","content":"due %d %s"}`, due.UnixNano(), text)); err != nil {
					return err
				}
			}
			return nil
		})
	})
}

var dueAt = regexp.MustCompile(`"due (\d+) `)

// arrivals follows a space until it has shown so many messages of speak. It gives the age of each on its arrival.
func arrivals(p *process, space string, messages int) (ages []time.Duration, _ error) {
	for since := ""; len(ages) < messages; {
		var page changesPage
		q := url.Values{"since": {since}, "wait": {"30s"}, "limit": {"1000"}}
		if err := fetch(p.url+"/v1/spaces/"+space+"/changes?"+q.Encode(), &page); err != nil {
			return nil, err
		}
		since = page.Next
		if len(page.Changes) == 0 {
			return nil, fmt.Errorf("only %d of %d messages of %s have arrived", len(ages), messages, space)
		}
		for _, change := range page.Changes {
			if found := dueAt.FindSubmatch(change); found != nil {
				due, err := strconv.ParseInt(string(found[1]), 10, 64)
				if err != nil {
					return nil, err
				}
				ages = append(ages, time.Since(time.Unix(0, due)))
			}
		}
	}
	return ages, nil
}

// awaitOps waits until a node stores at least so many ops.
func awaitOps(ctx context.Context, p *process, ops int) error {
	var has uint64
	if err := until(ctx, regionLimit, func() (bool, error) {
		st, err := p.status()
		has = st.ops()
		return has >= uint64(ops), err
	}); err != nil {
		return fmt.Errorf("a node with %d ops gets to %d: %w", has, ops, err)
	}
	return nil
}

// sameDigest fails unless two nodes come to have the same content in a space.
func sameDigest(ctx context.Context, space string, a, b *process) error {
	var ours, theirs struct{ Digest string }
	path := "/v1/spaces/" + space + "/digest"
	if err := until(ctx, catchUpLimit, func() (bool, error) {
		err := errors.Join(fetch(a.url+path, &ours), fetch(b.url+path, &theirs))
		return ours.Digest != "" && ours == theirs, err
	}); err != nil {
		return fmt.Errorf("digests %q and %q of %s become equal: %w", ours.Digest, theirs.Digest, space, err)
	}
	return nil
}

func openSpaces(host string, from, to int) error {
	c, err := httpraw.Dial(host)
	if err != nil {
		return err
	}
	defer c.Conn.Close()
	for i := from; i < to; i++ {
		status, err := c.Do(c.Request("POST", fmt.Sprintf("/v1/spaces/shop-%d/sessions", i), nil))
		if err != nil || status != http.StatusCreated {
			return errors.Join(err, fmt.Errorf("open a session in space %d: status %d: %s", i, status, c.Body))
		}
	}
	return nil
}
