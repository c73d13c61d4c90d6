package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// exchange makes one request, and reads the whole answer. patience is as for [Client.send].
func (c *Client) exchange(ctx context.Context, node string, call *Call, patience time.Duration) (*reply, error) {
	before, sighted := call.seen.latest(), call.sightings().all()
	resp, err := c.send(ctx, node, call, patience)
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }() // everything wanted is read by then
	if resp.StatusCode >= 400 {
		return nil, call.problem(node, resp)
	}
	acknowledged := call.brief && resp.StatusCode < 300 && resp.Header.Get(headerVersion) != ""
	if !acknowledged && !strings.HasPrefix(resp.Header.Get("Content-Type"), "application/json") {
		// The login page of a guest network must not pass for a node that took a write.
		return nil, noAnswer(resp)
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if !acknowledged && call.Method != http.MethodHead && !json.Valid(b) {
		return nil, noAnswer(resp)
	}
	// A read does not show that the node has what another goroutine wrote meanwhile.
	if resp.Header.Get(headerVersion) != "" || call.seen.latest() == before {
		call.seen.note(node, resp.Header)
	}
	call.sightings().noteAnswer(node, resp.Header.Get(headerAfter), sighted)
	if call.known != nil {
		call.known.Store(true)
	}
	return &reply{call, node, resp.Header.Get("Causeway-Replayed") == "true", isDegraded(resp), b}, nil
}

// noAnswer is the error for a success that lacks what a node answers. It may come from a guest network.
func noAnswer(resp *http.Response) error {
	return fmt.Errorf("%w: %s with %q, which is none of causeway's", ErrUnreachable, resp.Status,
		resp.Header.Get("Content-Type"))
}

// retryAfter gives how long a node, or a proxy, asks to wait: it says seconds or a date.
func retryAfter(h http.Header, now time.Time) time.Duration {
	said := h.Get("Retry-After")
	seconds, err := strconv.Atoi(said)
	wait := time.Duration(min(seconds, 1e6)) * time.Second
	if err != nil {
		at, err := http.ParseTime(said)
		if err != nil {
			return 0
		}
		wait = at.Sub(now)
	}
	return min(max(wait, 0), longestAsked)
}

// send makes the request; the answer has begun when it returns. The attempt fails if it makes no progress for the
// time of patience, anywhere from asking for the token to the last byte of the answer.
func (c *Client) send(ctx context.Context, node string, call *Call, patience time.Duration) (*http.Response, error) {
	ctx, dog := newWatchdog(ctx, patience)
	r, err := call.request(ctx, node)
	if err == nil {
		err = c.authorize(ctx, r)
	}
	if err != nil {
		dog.stop()
		return nil, err
	}
	dog.watchRequest(r, call.Body)
	if call.streamed != nil {
		r.Body, r.ContentLength = io.NopCloser(call.streamed), -1
	}
	resp, err := c.request(r)
	if err != nil {
		dog.stop()
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	dog.watchAnswer(resp)
	return resp, nil
}

// request returns the call's HTTP request, still without token and body.
func (c *Call) request(ctx context.Context, node string) (*http.Request, error) {
	if err := checkPath(c.Path); err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, c.Method, node+c.Path, nil)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", c.Method, c.Path, err)
	}
	headers := map[string]string{
		"Idempotency-Key": c.Key, "Causeway-Actor": c.Actor, "Causeway-Durability": c.Durability,
		"If-Match": c.IfMatch, "Causeway-Priority": c.Priority, headerVersion: c.version(node),
	}
	if c.Method != http.MethodGet {
		headers[headerAfter] = c.sightings().header(node)
	}
	if space, ok := ctx.Value(passivePath{}).(string); ok && strings.HasPrefix(c.Path, space+"/") {
		headers["Causeway-Visit"] = "none"
	}
	if c.Body != nil {
		headers["Content-Type"] = "application/json"
	}
	maps.Copy(headers, c.ageHeaders)
	maps.Copy(headers, c.headers)
	for name, v := range headers {
		if v != "" {
			r.Header.Set(name, v)
		}
	}
	return r, nil
}
