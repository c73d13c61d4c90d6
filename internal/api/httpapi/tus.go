package httpapi

import (
	"bytes"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"hash"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

// Headers of tus 1.0.0, https://tus.io/protocols/resumable-upload.
const (
	tusVersion     = "1.0.0"
	tusExtensions  = "creation,creation-with-upload,creation-defer-length,checksum,termination"
	tusContentType = "application/offset+octet-stream"

	headerTus         = "Tus-Resumable"
	headerLength      = "Upload-Length"
	headerDeferLength = "Upload-Defer-Length"
	headerOffset      = "Upload-Offset"
	headerMetadata    = "Upload-Metadata"
	headerChecksum    = "Upload-Checksum"
	headerOverride    = "X-HTTP-Method-Override"
	headerFile        = "Causeway-File" // the id that an upload got

	// What pages of other origins may send and read.
	tusBothWays     = headerTus + ", " + headerLength + ", " + headerDeferLength + ", " + headerOffset + ", " + headerMetadata
	tusTakenHeaders = tusBothWays + ", " + headerChecksum + ", " + headerOverride + ", X-Request-ID, X-Requested-With"
	tusShownHeaders = tusBothWays + ", Tus-Version, Tus-Extension, Tus-Max-Size, Tus-Checksum-Algorithm, " + headerFile
)

// maxUploadMetadata bounds the header Upload-Metadata, which is stored with the upload.
const maxUploadMetadata = 4 << 10

// checksums are the algorithms of Upload-Checksum. They find damage on the way, and protect no secret.
var checksums = map[string]func() hash.Hash{"sha1": sha1.New, "sha256": sha256.New, "sha512": sha512.New, "md5": md5.New}

const checksumNames = "sha1,sha256,sha512,md5"

var tusPath = regexp.MustCompile(`^/v1/spaces/[^/]+/sessions/[^/]+/(files|uploads/[^/]+)$`)

// tus does what the protocol asks of all its requests, before they are routed. A POST with
// X-HTTP-Method-Override becomes a request of the named method, and so needs the permission for that method.
func (a *api) tus(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := r.URL.Path
		if !strings.HasSuffix(path, "/files") && !strings.Contains(path, "/uploads/") || !tusPath.MatchString(r.URL.EscapedPath()) {
			next.ServeHTTP(w, r)
			return
		}
		if method := r.Header.Get(headerOverride); method != "" && r.Method == http.MethodPost {
			r = r.WithContext(r.Context())
			r.Method = strings.ToUpper(method)
		}
		h, version := w.Header(), r.Header.Get(headerTus)
		if version != "" || r.Method == http.MethodOptions || !strings.HasSuffix(path, "/files") {
			h.Set(headerTus, tusVersion)
		}
		switch {
		case r.Method == http.MethodOptions: // the same for all sessions and clients
			h.Set("Tus-Version", tusVersion)
			h.Set("Tus-Extension", tusExtensions)
			h.Set("Tus-Checksum-Algorithm", checksumNames)
			h.Set("Tus-Max-Size", strconv.FormatInt(a.files.Largest(), 10))
			w.WriteHeader(http.StatusNoContent)
		case version != "" && version != tusVersion:
			h.Set("Tus-Version", tusVersion)
			exchange.Refuse(w, r, a.log, problem.New("tus_version", "%s is %.40q, want %s", headerTus, version, tusVersion).At(headerTus))
		default:
			next.ServeHTTP(w, r)
		}
	})
}

func badHeader(r *http.Request, name, want string) error {
	return problem.New("bad_header", "%s is %.60q, want %s", name, r.Header.Get(name), want).At(name)
}

// uploadLength reads Upload-Length. It returns -1 if there is none.
func (a *api) uploadLength(r *http.Request) (int64, error) {
	if r.Header.Get(headerLength) == "" {
		return -1, nil
	}
	size, err := strconv.ParseInt(r.Header.Get(headerLength), 10, 64)
	if err != nil || size < 0 {
		return 0, badHeader(r, headerLength, "how many bytes will come")
	}
	if size > a.files.Largest() {
		return 0, a.tooLarge()
	}
	return size, nil
}

// checkMetadata checks the form of Upload-Metadata: pairs of a key and a value in base64.
func checkMetadata(r *http.Request) error {
	metadata := r.Header.Get(headerMetadata)
	if len(metadata) > maxUploadMetadata {
		return badHeader(r, headerMetadata, "at most "+strconv.Itoa(maxUploadMetadata)+" bytes")
	}
	if metadata == "" {
		return nil
	}
	var keys []string
	for pair := range strings.SplitSeq(metadata, ",") {
		key, value, _ := strings.Cut(strings.TrimSpace(pair), " ")
		if _, err := base64.StdEncoding.DecodeString(value); err != nil || key == "" || slices.Contains(keys, key) {
			return badHeader(r, headerMetadata, "KEY BASE64 pairs with commas between them, each key once")
		}
		keys = append(keys, key)
	}
	return nil
}

func (a *api) beginUpload(w http.ResponseWriter, r *http.Request, space, id string) error {
	size, err := a.uploadLength(r)
	switch deferred := r.Header.Get(headerDeferLength); {
	case err != nil:
		return err
	case r.Header.Get("Upload-Concat") != "":
		return badHeader(r, "Upload-Concat", "none: uploads cannot be concatenated")
	case deferred != "" && (deferred != "1" || size >= 0):
		return badHeader(r, headerDeferLength, "1, and no "+headerLength)
	case deferred == "" && size < 0:
		return badHeader(r, headerLength, "how many bytes will come")
	}
	if err := checkMetadata(r); err != nil {
		return err
	}
	part, err := a.partOf(w, r, 0)
	if err != nil {
		return err
	}
	upload, err := a.files.BeginUpload(r.Context(), space, id, size)
	if metadata := r.Header.Get(headerMetadata); err == nil && metadata != "" {
		err = a.files.DescribeUpload(r.Context(), space, id, upload, -1, metadata)
	}
	if err != nil {
		return err
	}
	w.Header().Set("Location", strings.TrimSuffix(r.URL.EscapedPath(), "/files")+"/uploads/"+upload)
	if r.Header.Get("Content-Type") == tusContentType || size == 0 {
		if err := a.goOn(w, r, space, id, upload, 0, part); err != nil {
			return err
		}
	}
	w.WriteHeader(http.StatusCreated)
	return nil
}

// partOf returns the body of a request as the part of an upload that begins at an offset.
func (a *api) partOf(w http.ResponseWriter, r *http.Request, at int64) (io.Reader, error) {
	part := &boundedPart{Reader: exchange.Upload(w, r), left: max(a.files.Largest()-at, 0), tooLarge: a.tooLarge}
	if r.Header.Get(headerChecksum) == "" {
		return part, nil
	}
	name, value, _ := strings.Cut(r.Header.Get(headerChecksum), " ")
	want, err := base64.StdEncoding.DecodeString(value)
	if checksums[name] == nil || err != nil || len(want) == 0 {
		return nil, badHeader(r, headerChecksum, "one of "+checksumNames+", a space, and the checksum in base64")
	}
	sum := checksums[name]()
	return &checkedPart{Reader: io.TeeReader(part, sum), sum: sum, want: want}, nil
}

// boundedPart holds an upload whose size is not known yet to the largest size of a file.
type boundedPart struct {
	io.Reader
	left     int64
	tooLarge func() error
}

func (p *boundedPart) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	if int64(n) > p.left {
		n, err = int(p.left), p.tooLarge()
	}
	p.left -= int64(n)
	return n, err
}

// checkedPart is a part with Upload-Checksum. The store keeps it only if Verify returns nil.
type checkedPart struct {
	io.Reader
	sum  hash.Hash
	want []byte
}

func (p *checkedPart) Verify() error {
	if !bytes.Equal(p.sum.Sum(nil), p.want) {
		return problem.New("checksum_mismatch", "the part was dropped: send it again").At(headerChecksum)
	}
	return nil
}

// goOn stores a part of an upload.
func (a *api) goOn(w http.ResponseWriter, r *http.Request, space, id, upload string, at int64, part io.Reader) error {
	held, file, err := a.files.Upload(r.Context(), space, id, upload, at, part)
	if err != nil {
		w.Header().Set("Connection", "close")
		return err
	}
	w.Header().Set(headerOffset, strconv.FormatInt(held, 10))
	if file != "" {
		w.Header().Set(headerFile, file)
	}
	return nil
}

func (a *api) goOnUpload(w http.ResponseWriter, r *http.Request) error {
	space, id, err := a.enterFiles(w, r)
	if err != nil {
		return err
	}
	if t := r.Header.Get("Content-Type"); t != tusContentType {
		return problem.New("unsupported_media_type", "Content-Type is %.60q, want %s", t, tusContentType).At("Content-Type")
	}
	at, err := strconv.ParseInt(r.Header.Get(headerOffset), 10, 64)
	if err != nil || at < 0 {
		return badHeader(r, headerOffset, "where this part begins")
	}
	part, err := a.partOf(w, r, at)
	if err != nil {
		return err
	}
	upload := r.PathValue("upload")
	size, err := a.uploadLength(r)
	if err == nil && size >= 0 {
		err = a.files.DescribeUpload(r.Context(), space, id, upload, size, "")
	}
	if err == nil {
		err = a.goOn(w, r, space, id, upload, at, part)
	}
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
}

func (a *api) showUpload(w http.ResponseWriter, r *http.Request) error {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	space, id, err := parse.Target(r)
	if err != nil {
		return err
	}
	held, size, file, err := a.files.Uploaded(r.Context(), space, id, r.PathValue("upload"))
	if err != nil {
		return err
	}
	metadata, err := a.files.UploadMetadata(r.Context(), space, id, r.PathValue("upload"))
	if err != nil {
		return err
	}
	h.Set(headerOffset, strconv.FormatInt(held, 10))
	if size < 0 {
		h.Set(headerDeferLength, "1")
	} else {
		h.Set(headerLength, strconv.FormatInt(size, 10))
	}
	if metadata != "" {
		h.Set(headerMetadata, metadata)
	}
	if file != "" {
		h.Set(headerFile, file)
	}
	w.WriteHeader(http.StatusOK)
	return nil
}

func (a *api) cancelUpload(w http.ResponseWriter, r *http.Request, space, id string) error {
	if err := a.files.CancelUpload(r.Context(), space, id, r.PathValue("upload")); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
