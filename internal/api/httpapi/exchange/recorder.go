package exchange

import (
	"bytes"
	"cmp"
	"net/http"
)

// Recorder takes an answer that goes into a message.
type Recorder struct {
	Account
	header http.Header
	Status int
	Body   bytes.Buffer
	Brief  bool // the body of a good answer is not wanted

	Admitted bool // the call has its place among the writes
}

// NewRecorder returns an empty recorder.
func NewRecorder() *Recorder { return &Recorder{header: http.Header{}} }

func (w *Recorder) begun() bool { return w.Status != 0 }

// Header implements [http.ResponseWriter].
func (w *Recorder) Header() http.Header { return w.header }

// WriteHeader implements [http.ResponseWriter].
func (w *Recorder) WriteHeader(status int) { w.Status = cmp.Or(w.Status, status) }

// Write implements [http.ResponseWriter].
func (w *Recorder) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return w.Body.Write(b)
}
