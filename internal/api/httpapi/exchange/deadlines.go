package exchange

import (
	"errors"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

// How long the parts of an exchange may take.
const (
	HeaderTimeout = 5 * time.Second  // a client that sends its headers too slowly is disconnected
	BodyTimeout   = 30 * time.Second // whole request
	AnswerTimeout = 60 * time.Second // from the end of the headers to the end of the answer
	WriteWait     = time.Minute      // that a write gets in addition: the longest core_timeout
)

// A file comes with at least SlowestBytes in each Patience. One that goes may stall for as long.
const (
	Patience     = 30 * time.Second
	SlowestBytes = 8 << 10
)

// pace puts the deadlines of a connection off for as long as a file moves fast enough.
type pace struct {
	control *http.ResponseController
	moved   int       // bytes since the deadlines were put off
	next    time.Time // before which they are not put off again; zero before the first time
}

// keep is called before more bytes move.
func (p *pace) keep() error {
	now := time.Now()
	if !p.next.IsZero() && (p.moved < SlowestBytes || now.Before(p.next)) {
		return nil
	}
	p.moved, p.next = 0, now.Add(Patience/10)
	err := errors.Join(p.control.SetReadDeadline(now.Add(Patience)), p.control.SetWriteDeadline(now.Add(AnswerTimeout)))
	if errors.Is(err, http.ErrNotSupported) {
		return nil
	}
	return err
}

// uploadReader reads a body for as long as it comes fast enough.
type uploadReader struct {
	io.Reader
	pace
}

func (p *uploadReader) Read(b []byte) (int, error) {
	if err := p.keep(); err != nil {
		return 0, err
	}
	n, err := p.Reader.Read(b)
	p.moved += n
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = problem.New("upload_broken", "fewer than %d bytes came in %v", SlowestBytes, Patience)
	} else if err != nil && !errors.Is(err, io.EOF) {
		err = problem.New("upload_broken", "%v", err)
	}
	return n, err
}

// Upload returns a reader for a long body. It extends the deadlines for as long as the bytes come fast enough.
func Upload(w http.ResponseWriter, r *http.Request) io.Reader {
	return &uploadReader{Reader: r.Body, control: http.NewResponseController(w)}
}

// downloadWriter writes an answer for as long as somebody takes it.
type downloadWriter struct {
	http.ResponseWriter
	control *http.ResponseController
	next    time.Time
}

// Download returns a writer for a long answer. It extends the deadline for as long as the client keeps reading.
func Download(w http.ResponseWriter) http.ResponseWriter {
	return &downloadWriter{ResponseWriter: w, control: http.NewResponseController(w)}
}

func (s *downloadWriter) Write(b []byte) (int, error) {
	if now := time.Now(); now.After(s.next) {
		s.next = now.Add(Patience / 10)
		if err := s.control.SetWriteDeadline(now.Add(Patience)); err != nil && !errors.Is(err, http.ErrNotSupported) {
			return 0, err
		}
	}
	return s.ResponseWriter.Write(b)
}

// ExtendDeadlines lets a long poll outlive the server's timeouts. A test
// recorder has no deadlines to extend.
func ExtendDeadlines(w http.ResponseWriter, wait time.Duration) error {
	rc := http.NewResponseController(w)
	until := time.Now().Add(wait + AnswerTimeout)
	for _, set := range []func(time.Time) error{rc.SetReadDeadline, rc.SetWriteDeadline} {
		if err := set(until); err != nil && !errors.Is(err, http.ErrNotSupported) {
			return err
		}
	}
	return nil
}
