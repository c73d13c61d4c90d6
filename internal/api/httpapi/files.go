package httpapi

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
)

type filesAnswer struct {
	Files []service.File `json:"files"`
}

// enterFiles admits a file within the quotas. While the file comes, it takes no place from other writes.
func (a *api) enterFiles(w http.ResponseWriter, r *http.Request) (space, id string, err error) {
	if space, id, err = parse.Target(r); err != nil {
		return "", "", err
	}
	if err := parse.CheckBareFile(r); err != nil {
		return "", "", err
	}
	if err := exchange.CountTransfer(w); err != nil {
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
	f, err := a.files.PutFile(r.Context(), space, id, exchange.Upload(w, r), want)
	if err != nil {
		w.Header().Set("Connection", "close")
		return err
	}
	w.Header().Set("Location", r.URL.Path+"/"+f.ID)
	w.Header().Set(headerFile, f.ID)
	return exchange.Reply(w, http.StatusCreated, &f)
}

func (a *api) tooLarge() error {
	return problem.New("file_too_large", "a file may be %d bytes", a.files.Largest()).WithLimit(int(a.files.Largest()))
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
				return "", problem.New("bad_header", "%s is %.80q, want sha-256=:BASE64:", name, h.Get(name)).At(name)
			}
			return "sha256-" + hex.EncodeToString(sum), nil
		}
	}
	return "", nil
}

func (a *api) listFiles(w http.ResponseWriter, r *http.Request, space, id string) error {
	files, err := a.files.Files(r.Context(), space, id)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &filesAnswer{exchange.List(files)})
}

func (a *api) getFile(w http.ResponseWriter, r *http.Request, space, id string) error {
	if err := exchange.CountTransfer(w); err != nil {
		return err
	}
	q := parse.NewQuery(r)
	api, filename := q.OneOf("for", "", string(modelapi.OpenAI), string(modelapi.Responses)), q.String("filename")
	if q.Err != nil {
		return q.Err
	}
	if api != "" {
		return a.getFilePart(w, r, space, id, modelapi.API(api), filename)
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
	h.Set("Cache-Control", "no-store")                              // no erasure reaches the cache of a browser
	h.Set("Etag", `"`+name+`"`)
	out := exchange.Download(w)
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

// noFiles stands for a node that keeps none.
type noFiles struct{ service.FileStore }

func (noFiles) Largest() int64 { return 0 }

func (noFiles) Files(context.Context, string, string) ([]service.File, error) { return nil, nil }

func (noFiles) OpenFile(context.Context, string, string, string) (service.FileContent, error) {
	return nil, refusal.ErrNoFile
}
