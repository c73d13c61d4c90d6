package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/session"
)

// headerLine measures the versions that clients send back in headers, for a session in which many origins have
// written. It fails if one is refused, or if an edge does not resume exactly behind an event id of the core.
// At 10 n the long version is more than all headers together may be.
func headerLine(ctx context.Context, b *bench) error {
	return b.withCores(ctx, filepath.Join(b.dir, "headers"), 1, func(cores []*process) error {
		core := cores[0]
		edge, err := b.edge(ctx, filepath.Join(b.dir, "headers", "edge"), core.nats)
		defer edge.stop()
		if err != nil {
			return err
		}
		news := core.url + sessionsPath + "/news"
		return b.tenfold("writers of a session", 200, func(from, to int) ([]sample, error) {
			if err := writeAs(ctx, core, from, to, writer, answerNews); err != nil {
				return nil, err
			}
			long, err := core.version()
			if err != nil {
				return nil, err
			}
			tag, err := shortTag(ctx, news)
			if err != nil {
				return nil, err
			}
			const hello = `{"role":"user","content":"hello"}`
			if _, err := exchange(ctx, "POST", news+"/messages", hello, "If-Match", tag); err != nil {
				return nil, err
			}
			if err := (site{core: core}).caughtUp(ctx, edge); err != nil {
				return nil, err
			}
			figures := []sample{{"version in full", float64(len(long)), "B"},
				{"ETag, taken as If-Match", float64(len(tag)), "B"}}
			for _, of := range [][2]string{{"session", sessionsPath + "/news"}, {"space", "/v1/spaces/default"}} {
				more, err := eventFigures(ctx, of[0], core.url+of[1]+"/events", edge.url+of[1]+"/events")
				if err != nil {
					return nil, fmt.Errorf("events of the %s: %w", of[0], err)
				}
				figures = append(figures, more...)
			}
			return figures, nil
		})
	})
}

// shortTag gives the ETag of a session, once a checkpoint has left too few origins in it for another one.
func shortTag(ctx context.Context, url string) (tag string, err error) {
	if err := until(ctx, catchUpLimit, func() (bool, error) {
		header, err := exchange(ctx, "GET", url, "")
		if err != nil {
			return false, err
		}
		if tag = header.Get("ETag"); tag == "" { // the version is still too long for a header
			return false, nil
		}
		v, err := session.ParseVersion(strings.Trim(tag, `"`))
		return v.Beyond.Len() < session.WideVersion, err
	}); err != nil {
		return "", fmt.Errorf("a checkpoint shortens the ETag of %d B: %w", len(tag), err)
	}
	return tag, nil
}

// eventFigures follows events from the beginning, and resumes at another node with the last id and with the longest.
func eventFigures(ctx context.Context, of, url, other string) ([]sample, error) {
	all, err := follow(ctx, url, "")
	if err != nil {
		return nil, err
	}
	if all.messages == 0 {
		return nil, errors.New("the replay has no message")
	}
	for _, id := range []string{all.last, all.longest} {
		rest, err := follow(ctx, other, id)
		if err != nil {
			return nil, err
		}
		if want := all.messages - all.before[id]; rest.messages != want {
			return nil, fmt.Errorf("%d messages come after Last-Event-ID, want %d", rest.messages, want)
		}
	}
	return []sample{{"last event id of the " + of + ", taken as Last-Event-ID", float64(len(all.last)), "B"},
		{"its longest, taken too", float64(len(all.longest)), "B"}, {"all its events", kilobytes(all.bytes), "KB"}}, nil
}

// events is what a stream of Server-Sent Events has sent.
type events struct {
	messages      int
	before        map[string]int // by id: the messages up to its event
	bytes         int64
	last, longest string // ids
}

// follow reads events until the node has no more.
func follow(ctx context.Context, url, lastID string) (got events, err error) {
	ctx, end := context.WithTimeout(ctx, catchUpLimit)
	defer end()
	res, err := send(ctx, "GET", url, "", "Last-Event-ID", lastID)
	if err != nil {
		return got, err
	}
	defer res.Body.Close()
	got.before = map[string]int{}
	lines := bufio.NewScanner(res.Body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		if lines.Text() == "event: caught_up" {
			return got, nil
		}
		got.bytes += int64(len(lines.Bytes()) + 1)
		if id, ok := strings.CutPrefix(lines.Text(), "id: "); ok {
			if got.last = id; len(id) > len(got.longest) {
				got.longest = id
			}
		} else if strings.HasPrefix(lines.Text(), `data: {"type":"message"`) {
			got.messages++
		}
		got.before[got.last] = got.messages
	}
	return got, errors.Join(errors.New("the stream has ended before caught_up"), lines.Err())
}

// exchange is send for the headers of the answer.
func exchange(ctx context.Context, method, url, body string, header ...string) (http.Header, error) {
	res, err := send(ctx, method, url, body, header...)
	if err != nil {
		return nil, err
	}
	return res.Header, res.Body.Close()
}

// send makes a request with headers, given as names and values in turns. A status other than 2xx is an error.
func send(ctx context.Context, method, url, body string, header ...string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := http.DefaultClient.Do(req)
	if err == nil && res.StatusCode/100 != 2 {
		return nil, errors.Join(fmt.Errorf("%s %s with %.60q: %s", method, url, header, res.Status), res.Body.Close())
	}
	return res, err
}
