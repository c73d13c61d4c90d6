package exchange

import (
	"bufio"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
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
		if !ok && r.Method != http.MethodGet && r.Method != http.MethodHead {
			// It fails only if the connection is closed or has no deadlines.
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(WriteWait + AnswerTimeout))
		}
		next.ServeHTTP(watched, r)
		if watched.begun() {
			return
		}
		for _, name := range []string{"Content-Encoding", "Location", parse.HeaderVersion, parse.HeaderAfter} { // of the answer that was not given
			w.Header().Del(name)
		}
		err := r.Context().Err()
		if err == nil {
			err = problem.New("internal", "the request ended without an answer")
		}
		Refuse(watched, r, log, err)
	})
}

// answerWatcher is a writer that knows whether the status of the answer is set.
type answerWatcher interface {
	http.ResponseWriter
	begun() bool
}

// watchedWriter is the answerWatcher of a connection.
type watchedWriter struct {
	http.ResponseWriter
	Account
	answered bool
}

func (w *watchedWriter) begun() bool { return w.answered }

// WriteHeader implements [http.ResponseWriter]. An interim status is not an answer.
func (w *watchedWriter) WriteHeader(status int) {
	w.LeavePlace() // a client that reads slowly keeps no write out
	w.answered = w.answered || status >= http.StatusOK || status == http.StatusSwitchingProtocols
	w.ResponseWriter.WriteHeader(status)
}

// Write implements [http.ResponseWriter].
func (w *watchedWriter) Write(b []byte) (int, error) {
	w.LeavePlace()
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

// AbortIfBegun deals with an error that comes after the status was set. A connection is broken
// off, so that a part of an answer does not look like the whole. A recorder is emptied.
func AbortIfBegun(w http.ResponseWriter) {
	switch w := w.(type) {
	case *Recorder:
		w.Status = 0
		w.Body.Reset()
	case *watchedWriter:
		if w.answered {
			panic(http.ErrAbortHandler)
		}
	}
}

// Begun reports whether the status of the answer is set.
func Begun(w http.ResponseWriter) bool {
	watched, ok := w.(answerWatcher)
	return ok && watched.begun()
}

// Direct reports whether w writes to the client's connection, and not to a [Recorder].
func Direct(w http.ResponseWriter) bool {
	_, ok := w.(*watchedWriter)
	return ok
}

// Refuse answers with err.
func Refuse(w http.ResponseWriter, r *http.Request, log *slog.Logger, err error) {
	p := problem.Report(r, log, err)
	AbortIfBegun(w)
	body := append(p.JSON(), '\n')
	p.SetHeaders(w.Header())
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(p.Status)
	if _, err := w.Write(body); err != nil {
		log.LogAttrs(r.Context(), slog.LevelDebug, "answer not written", slog.String("err", err.Error()))
	}
}
