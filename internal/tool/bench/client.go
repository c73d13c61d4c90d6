package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

const (
	clients      = 64
	payloadBytes = 500
)

// writes is what a load came to.
type writes struct {
	rate     float64
	total    int // with those before the measurement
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
	return measured(n, span, func(i int, began time.Time) ([]time.Duration, int, error) {
		return oneClient(host, i, began, span, request)
	})
}

// measured runs n clients side by side. Each gives the times that its requests took, and
// how many it made before began.
func measured(n int, span time.Duration, one func(i int, began time.Time) (took []time.Duration, before int, err error)) (
	writes, error,
) {
	warm := min(span/4, 300*time.Millisecond)
	var (
		all       sync.WaitGroup
		mu        sync.Mutex // guards what follows
		latencies []time.Duration
		total     int
		failures  []error
	)
	began := time.Now().Add(warm)
	for i := range n {
		all.Go(func() {
			took, before, err := one(i, began)
			mu.Lock()
			defer mu.Unlock()
			total += before + len(took)
			latencies = append(latencies, took...)
			if err != nil {
				failures = append(failures, err)
			}
		})
	}
	all.Wait()
	w := writes{rate: float64(len(latencies)) / span.Seconds(), total: total}
	w.p50, w.p99 = quantile(latencies, 0.5), quantile(latencies, 0.99)
	return w, errors.Join(failures...)
}

// oneClient gives the times that its requests took, and how many it made
// before began.
func oneClient(host string, i int, began time.Time, span time.Duration, request func(c *httpraw.Client, i int) []byte) (
	took []time.Duration, before int, err error,
) {
	c, err := httpraw.Dial(host)
	if err != nil {
		return nil, 0, err
	}
	defer c.Conn.Close()
	bytes := request(c, i)
	for {
		at := time.Now()
		if at.Sub(began) >= span {
			return took, before, nil
		}
		status, err := c.Do(bytes)
		if err != nil {
			return took, before, err
		}
		if status/100 != 2 {
			return took, before, fmt.Errorf("status %d: %s", status, c.Body)
		}
		if at.Before(began) {
			before++
		} else {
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
	var all sync.WaitGroup
	errs := make([]error, 64)
	for w := range errs {
		all.Go(func() {
			c, err := httpraw.Dial(host)
			if err != nil {
				errs[w] = err
				return
			}
			defer c.Conn.Close()
			for i := from + w; i < to && errs[w] == nil; i += len(errs) {
				errs[w] = each(i).do(c)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// text is a message's content of about n bytes, of words.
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
