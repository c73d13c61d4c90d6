package httpapi

import (
	"bufio"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/tokenwatch"
	"github.com/causeway-sync/causeway/internal/service/refusal"
)

// Answering makes sure that each request gets an answer that next has chosen, or an error.
// Without it net/http sends 200 for a handler that returns without an answer. A nil log discards.
func Answering(log *slog.Logger, next http.Handler) http.Handler {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		watched, ok := w.(answerWatcher)
		if !ok {
			watched = &watchedWriter{ResponseWriter: w}
		}
		next.ServeHTTP(watched, r)
		if watched.begun() {
			return
		}
		for _, name := range []string{"Content-Encoding", "Location", headerVersion} { // of the answer that was not given
			w.Header().Del(name)
		}
		err := r.Context().Err()
		if err == nil {
			err = problem("internal", "the request ended without an answer")
		}
		writeProblem(watched, r, log, err)
	})
}

// stopping reports whether the node has ended the context of a request, as opposed to the client.
func stopping(ctx context.Context) bool { return errors.Is(context.Cause(ctx), refusal.ErrStopping) }

// cutShort returns the error to answer with, given the context of the request. A stop ends all
// waiting early, so a refusal such as "no such session" is not reliable then and becomes 503.
// Missing rights and faults of the node do not depend on waiting, and stay as they are. A request whose
// token has ended is refused for that reason.
func cutShort(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	if why := tokenwatch.Ended(ctx); why != nil {
		return why
	}
	cancelled := errors.Is(err, context.Canceled)
	switch p := asProblem(err); {
	case !cancelled && (audit.LacksRight(p.Code) || p.Code == refusal.Internal):
		return err
	case stopping(ctx):
		return refusal.ErrStopping
	case cancelled: // the client may have closed only its sending side, and still read
		return problem("unavailable", "the client has closed the connection")
	}
	return err
}

// answerWatcher is a writer that knows whether the status of the answer is set.
type answerWatcher interface {
	http.ResponseWriter
	begun() bool
}

// watchedWriter is the answerWatcher of a connection.
type watchedWriter struct {
	http.ResponseWriter
	account
	answered bool
}

func (w *watchedWriter) begun() bool { return w.answered }

// WriteHeader implements [http.ResponseWriter]. An interim status is not an answer.
func (w *watchedWriter) WriteHeader(status int) {
	w.leavePlace() // a client that reads slowly keeps no write out
	w.answered = w.answered || status >= http.StatusOK || status == http.StatusSwitchingProtocols
	w.ResponseWriter.WriteHeader(status)
}

// Write implements [http.ResponseWriter].
func (w *watchedWriter) Write(b []byte) (int, error) {
	w.leavePlace()
	w.answered = true
	return w.ResponseWriter.Write(b)
}

// FlushError is called by [http.ResponseController.Flush], which sends the status.
func (w *watchedWriter) FlushError() error {
	err := http.NewResponseController(w.ResponseWriter).Flush()
	w.answered = w.answered || !errors.Is(err, http.ErrNotSupported)
	return err
}

// Hijack implements [http.Hijacker]. The caller answers on the connection.
func (w *watchedWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	nc, rest, err := http.NewResponseController(w.ResponseWriter).Hijack()
	w.answered = w.answered || err == nil
	return nc, rest, err
}

// Unwrap lets [http.ResponseController] set deadlines.
func (w *watchedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// abortIfBegun deals with an error that comes after the status was set. A connection is broken
// off, so that a part of an answer does not look like the whole. A recorder is emptied.
func abortIfBegun(w http.ResponseWriter) {
	switch w := w.(type) {
	case *recorder:
		w.status = 0
		w.body.Reset()
	case *watchedWriter:
		if w.answered {
			panic(http.ErrAbortHandler)
		}
	}
}
