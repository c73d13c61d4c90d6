package client

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

const (
	unwatched     = 365 * 24 * time.Hour // the patience of an attempt that only its context ends
	progressBytes = 1 << 10              // of an answer that count as progress
	// Buffers on the way hide the progress of an upload, so it gets the time in which a slow link empties them.
	bufferedBytes = 4 << 20
	timePerByte   = time.Second / (32 << 10)
)

// errSilent is the cause when an attempt makes no progress.
var errSilent = errors.New("no progress in time")

// watchdog ends the context of an attempt that makes no progress.
type watchdog struct {
	patience time.Duration
	timer    *time.Timer
	cancel   context.CancelCauseFunc
}

func newWatchdog(ctx context.Context, patience time.Duration) (context.Context, *watchdog) {
	ctx, cancel := context.WithCancelCause(ctx)
	return ctx, &watchdog{patience, time.AfterFunc(patience, func() { cancel(errSilent) }), cancel}
}

func (w *watchdog) stop() {
	w.timer.Stop()
	w.cancel(nil)
}

// watchRequest gives r its body.
func (w *watchdog) watchRequest(r *http.Request, body []byte) {
	if len(body) == 0 {
		return
	}
	open := func() io.ReadCloser {
		if len(body) <= progressBytes { // net/http sends a plain reader in one packet with the headers
			return io.NopCloser(bytes.NewReader(body))
		}
		return io.NopCloser(io.TeeReader(bytes.NewReader(body), &sentBytes{dog: w}))
	}
	r.Body, r.ContentLength = open(), int64(len(body))
	r.GetBody = func() (io.ReadCloser, error) { return open(), nil }
}

// sentBytes extends an attempt while its request is being sent.
type sentBytes struct {
	dog   *watchdog
	count int
}

func (s *sentBytes) Write(p []byte) (int, error) {
	s.count = min(s.count+len(p), bufferedBytes)
	s.dog.timer.Reset(s.dog.patience + time.Duration(s.count)*timePerByte)
	return len(p), nil
}

// watchAnswer hands the watchdog over to the body of resp. Closing the body stops the watchdog.
func (w *watchdog) watchAnswer(resp *http.Response) {
	w.timer.Stop()
	resp.Body = &watchedBody{body: resp.Body, dog: w}
}

// watchedBody counts only the time within Read, so a program may read as slowly as it likes.
type watchedBody struct {
	body   io.ReadCloser
	dog    *watchdog
	count  int           // bytes since the last progress
	waited time.Duration // since the last progress
}

func (b *watchedBody) Read(p []byte) (int, error) {
	begun := time.Now()
	b.dog.timer.Reset(b.dog.patience - b.waited)
	n, err := b.body.Read(p)
	b.dog.timer.Stop()
	b.waited += time.Since(begun)
	b.count += n
	if b.count >= progressBytes {
		b.count, b.waited = 0, 0
	}
	return n, err
}

func (b *watchedBody) Close() error {
	defer b.dog.stop()
	return b.body.Close()
}
