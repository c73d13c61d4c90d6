package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

const (
	fanSubscribers = 5000
	fanSessions    = 500
	fanRate        = 1000 // appends a second
	fanWriters     = 4    // WebSockets that the appends are sent over
	fanSpan        = 10 * time.Second
)

// fanStopped are how many clients that follow everything and do not read are there
// in the second measurement, and in the third.
var fanStopped = [...]int{1, 10}

// audience is a crowd of subscribers of one edge.
type audience struct {
	conns   []*wsraw.Client
	wanted  atomic.Int64 // changes still to come
	done    chan struct{}
	failure atomic.Pointer[error]

	mu   sync.Mutex // guards took
	took []time.Duration
}

// measureSubscribers measures many subscribers of one edge.
func measureSubscribers(ctx context.Context, b *bench) error {
	edge, err := b.edge(ctx, filepath.Join(b.dir, "fanout"), "")
	if err != nil {
		return err
	}
	defer edge.stop()
	if err := open(edge.host(), "f", fanSessions); err != nil {
		return err
	}
	if _, err := fanWrite(edge.url, fanSessions, fanSessions*4); err != nil { // what any node has in memory anyway
		return err
	}
	before, err := edge.anon()
	if err != nil {
		return err
	}
	a := &audience{conns: make([]*wsraw.Client, b.size(fanSubscribers))}
	defer a.close()
	if err := a.gather(edge.url); err != nil {
		return err
	}
	after, err := edge.anon()
	if err != nil {
		return err
	}
	each := float64(after-before) / float64(len(a.conns)) / 1024
	b.add(row{what: fmt.Sprintf("memory for each of %d subscribers", len(a.conns)),
		measured: fmt.Sprintf("%.1f KB", each)})
	if err := a.hear(ctx, b, edge, fmt.Sprintf("%d appends/s over %d sessions to all of them", fanRate, fanSessions)); err != nil {
		return err
	}
	there := 0
	for _, n := range fanStopped {
		for ; there < n; there++ {
			c, err := wsraw.Dial(edge.url, "/v1/stream", wsraw.Options{})
			if err != nil {
				return err
			}
			defer c.Conn.Close()
			if err := c.Send(`{"type":"subscribe","space":"default"}`); err != nil { // all since the beginning: more than buffers hold
				return err
			}
		}
		if err := a.hear(ctx, b, edge, fmt.Sprintf("the same while %d of those who follow everything do not read", n)); err != nil {
			return err
		}
	}
	ended, err := edge.metric("causeway_live_too_slow_total")
	b.add(row{what: "  of them ended as too slow", measured: ended})
	return err
}

// hear measures what is delivered to the subscribers, and what that costs.
func (a *audience) hear(ctx context.Context, b *bench, edge *process, what string) error {
	idle, err := edge.processor()
	if err != nil {
		return err
	}
	all, acked, err := a.listen(ctx, edge.url, b.size(int(fanSpan.Seconds())*fanRate))
	if err != nil {
		return err
	}
	used, err := edge.processor()
	if err != nil {
		return err
	}
	b.add(row{what: what + ", p50", measured: millis(quantile(all, 0.5)),
		reference: "the appends' own answers " + millis(quantile(acked, 0.5))})
	b.add(row{what: "  p99", measured: millis(quantile(all, 0.99)), reference: "the appends' own answers " + millis(quantile(acked, 0.99))})
	b.add(row{what: "  delivered; none lost, none twice", measured: fmt.Sprint(len(all)),
		reference: fmt.Sprintf("%.0f us of the server's processor each, appends included", float64((used-idle).Microseconds())/float64(len(all)))})
	return nil
}

// gather connects the subscribers: each follows one session.
func (a *audience) gather(url string) error {
	const workers = 16
	return inParallel(workers, func(w int) (err error) {
		for i := w; i < len(a.conns) && err == nil; i += workers {
			a.conns[i], err = watchFrom(url, fmt.Sprintf("f%d", i%fanSessions))
		}
		return err
	})
}

// watchFrom follows a session from now on.
func watchFrom(url, id string) (*wsraw.Client, error) {
	c, err := wsraw.Dial(url, "/v1/stream", wsraw.Options{Buffer: 2 << 10})
	if err != nil {
		return nil, err
	}
	if err := c.Send(fmt.Sprintf(`{"type":"subscribe","space":"default","session":%q}`, id)); err != nil {
		return nil, err
	}
	for {
		text, err := c.NextText()
		if err != nil || bytes.HasPrefix(text, []byte(`{"type":"error"`)) {
			return nil, errors.Join(err, fmt.Errorf("subscribe: %s", text))
		}
		if bytes.HasPrefix(text, []byte(`{"type":"caught_up"`)) {
			return c, nil
		}
	}
}

func (a *audience) close() {
	for _, c := range a.conns {
		if c != nil {
			_ = c.Conn.Close() // the reader ends with it
		}
	}
}

// listen has the appends made, while the subscribers read, and gives what each
// delivery took, and each append until its answer.
func (a *audience) listen(ctx context.Context, url string, writes int) (took, acked []time.Duration, err error) {
	each := writes / fanSessions * len(a.conns) / fanSessions // deliveries of a session's subscribers
	a.done = make(chan struct{})
	a.took = make([]time.Duration, 0, writes*len(a.conns)/fanSessions)
	a.wanted.Store(int64(each * fanSessions))
	var readers sync.WaitGroup
	for _, c := range a.conns {
		readers.Go(func() { a.read(c, writes/fanSessions) })
	}
	if acked, err = fanWrite(url, fanRate, writes); err != nil {
		return nil, nil, err
	}
	select {
	case <-a.done:
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	case <-time.After(30 * time.Second):
		return nil, nil, fmt.Errorf("%d of %d deliveries were lost", a.wanted.Load(), a.wanted.Load()+int64(len(a.took)))
	}
	readers.Wait()
	if err := a.failure.Load(); err != nil {
		return nil, nil, *err
	}
	return a.took, acked, nil
}

var sentMark = []byte(`"content":"at `)

// read takes a subscriber's changes.
func (a *audience) read(c *wsraw.Client, count int) {
	took := make([]time.Duration, 0, count)
	var last []byte
	for len(took) < count {
		text, err := c.NextText()
		if err != nil {
			a.failure.CompareAndSwap(nil, &err)
			return
		}
		_, after, ok := bytes.Cut(text, sentMark)
		if !ok {
			continue
		}
		stamp, _, _ := bytes.Cut(after, []byte(" "))
		nanos, err := strconv.ParseInt(string(stamp), 10, 64)
		if err == nil && string(stamp) <= string(last) {
			err = fmt.Errorf("write of %s came after that of %s", stamp, last)
		}
		if err != nil {
			a.failure.CompareAndSwap(nil, &err)
			return
		}
		last = append(last[:0], stamp...)
		took = append(took, time.Duration(time.Now().UnixNano()-nanos))
	}
	a.mu.Lock()
	a.took = append(a.took, took...)
	a.mu.Unlock()
	if a.wanted.Add(-int64(len(took))) == 0 {
		close(a.done)
	}
}

// fanWrite makes count appends, over the sessions in turns, at a rate a second.
// It gives the times until their answers.
func fanWrite(url string, rate, count int) ([]time.Duration, error) {
	acked, began := make([][]time.Duration, fanWriters), time.Now()
	err := inParallel(fanWriters, func(w int) (err error) {
		acked[w], err = fanWriter(url, w, rate, count, began)
		return err
	})
	return slices.Concat(acked...), err
}

// fanWriter makes every fanWriters-th of the appends, each at its time.
func fanWriter(url string, w, rate, count int, began time.Time) (acked []time.Duration, err error) {
	c, err := wsraw.Dial(url, "/v1/stream", wsraw.Options{})
	if err != nil {
		return nil, err
	}
	defer c.Conn.Close()
	own := (count - w + fanWriters - 1) / fanWriters
	answered, sent := make(chan error, 1), make(chan time.Time, own)
	go func() {
		for range own {
			text, err := c.NextText()
			if err != nil || !bytes.HasPrefix(text, []byte(`{"type":"ack","status":201`)) {
				answered <- errors.Join(err, fmt.Errorf("answer %s", text))
				return
			}
			acked = append(acked, time.Since(<-sent))
		}
		answered <- nil
	}()
	pad := words(payloadBytes - 60)
	for i := w; i < count; i += fanWriters {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(rate))))
		now := time.Now()
		sent <- now
		if err := c.Send(fmt.Sprintf(`{"type":"append","space":"default","session":"f%d","brief":true,"body":{"role":"user","content":"at %d %s"}}`,
			i%fanSessions, now.UnixNano(), pad)); err != nil {
			return nil, err
		}
	}
	err = <-answered
	return acked, err
}
