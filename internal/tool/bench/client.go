package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

const (
	clients      = 64
	payloadBytes = 500
)

// writes is what a load came to.
type writes struct {
	rate     float64
	total    int
	p50, p99 time.Duration
}

// series holds the rounds of one measurement.
type series []writes

func (s series) median() writes {
	rates, p50s, p99s := make([]float64, len(s)), make([]time.Duration, len(s)), make([]time.Duration, len(s))
	for i, w := range s {
		rates[i], p50s[i], p99s[i] = w.rate, w.p50, w.p99
	}
	return writes{rate: median(rates), p50: median(p50s), p99: median(p99s)}
}

func (s *series) take(w writes, err error) error {
	*s = append(*s, w)
	return err
}

func (w writes) String() string { return fmt.Sprintf("%s, p99 %s", perSecond(w.rate), millis(w.p99)) }

func single(c *httpraw.Client, i int) []byte {
	return c.Request("POST", fmt.Sprintf("%s/a%d/messages", sessionsPath, i), messageBody(payloadBytes))
}

// load has n clients send one request after the other for a while, after a
// short time that does not count. request gives the bytes that client i sends.
func load(host string, n int, span time.Duration, request func(c *httpraw.Client, i int) []byte) (writes, error) {
	began := time.Now().Add(min(span/4, 300*time.Millisecond))
	took := make([][]time.Duration, n)
	err := inParallel(n, func(i int) (err error) {
		took[i], err = oneClient(host, i, began, span, request)
		return err
	})
	return writesOf(slices.Concat(took...), span), err
}

// writesOf sums up the requests that were answered within span.
func writesOf(took []time.Duration, span time.Duration) writes {
	return writes{float64(len(took)) / span.Seconds(), len(took), quantile(took, 0.5), quantile(took, 0.99)}
}

// oneClient gives the times that its requests took, from began on.
func oneClient(host string, i int, began time.Time, span time.Duration, request func(c *httpraw.Client, i int) []byte) (
	took []time.Duration, err error,
) {
	c, err := httpraw.Dial(host)
	if err != nil {
		return nil, err
	}
	defer c.Conn.Close()
	bytes := request(c, i)
	for {
		at := time.Now()
		if at.Sub(began) >= span {
			return took, nil
		}
		status, err := c.Do(bytes)
		if err != nil {
			return took, err
		}
		if status/100 != 2 {
			return took, fmt.Errorf("status %d: %s", status, c.Body)
		}
		if !at.Before(began) {
			took = append(took, time.Since(at))
		}
	}
}

const sessionsPath = "/v1/spaces/default/sessions"

// open opens sessions named prefix0 to prefix(n-1).
func open(host, prefix string, n int) error {
	return callEach(host, 0, n, func(i int) call { return call{method: "POST", body: fmt.Sprintf(`{"id":"%s%d"}`, prefix, i)} })
}

// call is a request below the path of the sessions.
type call struct{ method, path, body string }

func (c call) do(client *httpraw.Client) error {
	status, err := client.Do(client.Request(c.method, sessionsPath+c.path, []byte(c.body)))
	if err == nil && status/100 != 2 {
		err = fmt.Errorf("%s %s: status %d: %s", c.method, sessionsPath+c.path, status, client.Body)
	}
	return err
}

// callEach makes a call for each number in [from, to), many at a time.
func callEach(host string, from, to int, each func(i int) call) error {
	return callOver(64, host, from, to, each)
}

// callOver is [callEach] over the given number of connections.
func callOver(conns int, host string, from, to int, each func(i int) call) error {
	return inParallel(conns, func(w int) error {
		c, err := httpraw.Dial(host)
		if err != nil {
			return err
		}
		defer c.Conn.Close()
		for i := from + w; i < to && err == nil; i += conns {
			err = each(i).do(c)
		}
		return err
	})
}

// words is a message's content of about n bytes, of words.
func words(n int) string {
	const line = "the link to the data centre is down and the conversation goes on at this edge while "
	return strings.Repeat(line, n/len(line)+1)[:n]
}

// messageBody is a request body of about n bytes for one message.
func messageBody(n int) []byte {
	return fmt.Appendf(nil, `{"role":"user","content":%q}`, words(n-28))
}

// batchBody is a request body for several messages.
func batchBody(messages, n int) []byte {
	one := string(messageBody(n))
	return []byte(`{"messages":[` + strings.Repeat(one+",", messages-1) + one + `]}`)
}

// fetch decodes the answer to a GET.
func fetch(url string, into any) error {
	res, err := http.Get(url)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", url, res.Status)
	}
	return json.NewDecoder(res.Body).Decode(into)
}

// attachFiles makes n sessions, each with a message that names a small file.
func attachFiles(host string, n int) error {
	if err := open(host, "photo", n); err != nil {
		return err
	}
	for i := range n {
		session := fmt.Sprintf("/photo%d", i)
		res, err := http.Post("http://"+host+sessionsPath+session+"/files", "application/octet-stream", strings.NewReader(session+words(300)))
		if err != nil {
			return err
		}
		var file struct {
			ID string `json:"id"`
		}
		if err := errors.Join(json.NewDecoder(res.Body).Decode(&file), res.Body.Close()); err != nil || file.ID == "" {
			return errors.Join(err, fmt.Errorf("upload to %s: %s", session, res.Status))
		}
		body := fmt.Sprintf(`{"role":"user","content":[{"type":"file","file":{"file_id":%q}}]}`, file.ID)
		if err := callOver(1, host, 0, 1, func(int) call { return call{"POST", session + "/messages", body} }); err != nil {
			return err
		}
	}
	return nil
}
