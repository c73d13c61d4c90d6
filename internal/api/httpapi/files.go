package httpapi

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
)

type filesAnswer struct {
	Files []service.File `json:"files"`
}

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

// patient reads a body for as long as it comes fast enough.
type patient struct {
	io.Reader
	pace
}

func (p *patient) Read(b []byte) (int, error) {
	if err := p.keep(); err != nil {
		return 0, err
	}
	n, err := p.Reader.Read(b)
	p.moved += n
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = problem("upload_broken", "fewer than %d bytes came in %v", SlowestBytes, Patience)
	} else if err != nil && !errors.Is(err, io.EOF) {
		err = problem("upload_broken", "%v", err)
	}
	return n, err
}

func body(w http.ResponseWriter, r *http.Request) io.Reader {
	return &patient{Reader: r.Body, pace: pace{control: http.NewResponseController(w)}}
}

// enterFiles admits a file within the quotas. While the file comes, it takes no place from other writes.
func (a *api) enterFiles(w http.ResponseWriter, r *http.Request) (space, id string, err error) {
	if space, id, err = target(r); err != nil {
		return "", "", err
	}
	if err := keepTransfer(w); err != nil {
		return "", "", err
	}
	_, leave, err := a.admitted(w, r)
	leave()
	return space, id, err
}

func (a *api) putFile(w http.ResponseWriter, r *http.Request) error {
	space, id, err := a.enterFiles(w, r)
	if err != nil {
		return err
	}
	if r.Header.Get(headerTus) != "" {
		return a.beginUpload(w, r, space, id)
	}
	if r.ContentLength > a.files.Largest() {
		w.Header().Set("Connection", "close") // rather than read what nobody wants
		return a.tooLarge()
	}
	want, err := digest(r.Header)
	if err != nil {
		return err
	}
	f, err := a.files.PutFile(r.Context(), space, id, body(w, r), want)
	if err != nil {
		w.Header().Set("Connection", "close")
		return err
	}
	w.Header().Set("Location", r.URL.Path+"/"+f.ID)
	w.Header().Set(headerFile, f.ID)
	return reply(w, http.StatusCreated, &f)
}

func (a *api) tooLarge() error {
	return problem("file_too_large", "a file may be %d bytes", a.files.Largest()).limit(int(a.files.Largest()))
}

// digest gives the id of which the client says that it is the content's (RFC 9530).
func digest(h http.Header) (id string, err error) {
	for _, name := range []string{"Repr-Digest", "Content-Digest"} {
		for part := range strings.SplitSeq(h.Get(name), ",") {
			value, ok := strings.CutPrefix(strings.TrimSpace(part), "sha-256=:")
			if !ok {
				continue
			}
			sum, err := base64.StdEncoding.DecodeString(strings.TrimSuffix(value, ":"))
			if err != nil || len(sum) != 32 {
				return "", problem("bad_header", "%s is %.80q, want sha-256=:BASE64:", name, h.Get(name)).at(name)
			}
			return "sha256-" + hex.EncodeToString(sum), nil
		}
	}
	return "", nil
}

func (a *api) listFiles(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	files, err := a.files.Files(r.Context(), space, id)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &filesAnswer{list(files)})
}

func (a *api) getFile(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	if err := keepTransfer(w); err != nil {
		return err
	}
	name := r.PathValue("file")
	c, err := a.files.OpenFile(r.Context(), space, id, name)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	media, err := service.MediaType(c)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", media)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox") // it is not ours
	h.Set("Cache-Control", "private, no-cache")                     // it may have been erased
	h.Set("Etag", `"`+name+`"`)
	out := &served{ResponseWriter: w, control: http.NewResponseController(w)}
	from := &checked{FileContent: c}
	http.ServeContent(out, r, "", time.Time{}, from)
	if from.err != nil { // the answer has begun: its end must not look like one
		panic(http.ErrAbortHandler)
	}
	return nil
}

// checked remembers that a file was damaged.
type checked struct {
	service.FileContent
	err error
}

func (c *checked) Read(b []byte) (int, error) {
	n, err := c.FileContent.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		c.err = err
	}
	return n, err
}

// served writes an answer for as long as somebody takes it.
type served struct {
	http.ResponseWriter
	control *http.ResponseController
	next    time.Time
}

func (s *served) Write(b []byte) (int, error) {
	if now := time.Now(); now.After(s.next) {
		s.next = now.Add(Patience / 10)
		if err := s.control.SetWriteDeadline(now.Add(Patience)); err != nil && !errors.Is(err, http.ErrNotSupported) {
			return 0, err
		}
	}
	return s.ResponseWriter.Write(b)
}

// noFiles stands for a node that keeps none.
type noFiles struct{ service.FileStore }

func (noFiles) Largest() int64 { return 0 }

func (noFiles) Files(context.Context, string, string) ([]service.File, error) { return nil, nil }

func (noFiles) OpenFile(context.Context, string, string, string) (service.FileContent, error) {
	return nil, refusal.ErrNoFile
}
