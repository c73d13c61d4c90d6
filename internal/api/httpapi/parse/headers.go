package parse

import (
	"crypto/sha256"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Headers of the contract, in canonical form.
const (
	HeaderKey        = "Idempotency-Key"
	HeaderDurability = "Causeway-Durability"
	HeaderActor      = "Causeway-Actor"
	HeaderVersion    = "Causeway-Version"
	HeaderAfter      = "Causeway-After"
	HeaderReplayed   = "Causeway-Replayed"
	HeaderAge        = "Causeway-Age"
	HeaderIfMatch    = "If-Match"
)

func checkUncompressed(r *http.Request) error {
	for _, e := range r.Header.Values("Content-Encoding") {
		if e != "" && !strings.EqualFold(e, "identity") {
			return problem.New("unsupported_media_type", "Content-Encoding is %.40q, want none", e).At("Content-Encoding")
		}
	}
	return nil
}

// CheckBareFile refuses an upload that is compressed or is a multipart form, because its body is not the file itself.
func CheckBareFile(r *http.Request) error {
	media, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	if strings.EqualFold(strings.TrimSpace(media), "multipart/form-data") {
		return problem.New("unsupported_media_type",
			"the body is a form, want the bytes of the file (curl --data-binary @FILE sends them)").At("Content-Type")
	}
	return checkUncompressed(r)
}

// CheckMediaType refuses a body that is compressed or is not JSON in UTF-8.
func CheckMediaType(r *http.Request) error {
	if err := checkUncompressed(r); err != nil {
		return err
	}
	t := r.Header.Get("Content-Type")
	if t == "" || t == "application/json" {
		return nil
	}
	media, params, _ := strings.Cut(t, ";")
	media = strings.ToLower(strings.TrimSpace(media))
	switch media {
	case "application/json", "application/merge-patch+json":
	case "application/x-www-form-urlencoded": // what curl -d says when it is not told; the body is read as JSON all the same
		return nil
	default:
		return problem.New("unsupported_media_type",
			"Content-Type is %.60q, want application/json (curl --json sends it)", t).At("Content-Type")
	}
	first, _, _ := strings.Cut(strings.ToLower(params), ";")
	if name, v, _ := strings.Cut(first, "="); strings.TrimSpace(name) == "charset" && strings.Trim(v, `" `) != "utf-8" {
		return problem.New("unsupported_media_type", "charset is %.40q, want utf-8", v).At("Content-Type")
	}
	return nil
}

// waitedBits bounds the milliseconds of [Waited], so that they fit a [time.Duration].
const waitedBits = 43

// Waited reads how long a write has waited: "Causeway-Age: 5000; tried=200; version=V". Without that header it reads
// "Content-Type: application/json; age=5000; tried=200", to which clients of 0.7.0 fall back.
func Waited(r *http.Request) (session.Waited, error) {
	header, params := "Content-Type", r.Header.Get("Content-Type")
	if values := r.Header[HeaderAge]; len(values) > 0 {
		header, params = HeaderAge, "age="+strings.Join(values, ",")
	}
	waited := session.Waited{Tried: math.MaxInt64}
	for param := range strings.SplitSeq(params, ";") {
		name, value, _ := strings.Cut(strings.TrimSpace(param), "=")
		name = strings.ToLower(name)
		if name == "version" && header == HeaderAge {
			if _, err := Version(value, header); err != nil {
				return session.Waited{}, err
			}
			waited.Version = value
		}
		if name != "age" && name != "tried" {
			continue
		}
		millis, err := strconv.ParseUint(strings.Trim(value, `"`), 10, waitedBits)
		if err != nil {
			return session.Waited{}, problem.New("bad_header", "%s is %.40q, want a number of milliseconds", name, value).At(header)
		}
		if name == "age" {
			waited.Age = time.Duration(millis) * time.Millisecond
		} else {
			waited.Tried = time.Duration(millis) * time.Millisecond
		}
	}
	waited.Tried = min(waited.Tried, waited.Age)
	return waited, nil
}

// RequestDigest is the first half of SHA-256 over method, decoded path and
// body, so that the same request has the same digest at every node.
func RequestDigest(r *http.Request, body []byte) session.Digest {
	h := sha256.New()
	for _, s := range []string{r.Method, "\x00", r.URL.Path, "\x00"} {
		io.WriteString(h, s) // a hash never fails
	}
	h.Write(body)
	var sum [sha256.Size]byte
	return session.Digest(h.Sum(sum[:0])[:len(session.Digest{})])
}

// IdempotencyKey returns the key as it was sent, and its other spelling. RFC 9651 puts quotes around the key, and
// most clients do not. Stored keys may have either form.
func IdempotencyKey(r *http.Request) (key, other string, err error) {
	values := r.Header[HeaderKey]
	if len(values) == 0 {
		return "", "", nil
	}
	k := values[0]
	bare, quoted := Unquoted(k)
	if quoted && len(k) > session.MaxKeyBytes {
		k = bare // with the quotes no version has stored it
	}
	if len(values) > 1 || k == "" || len(k) > session.MaxKeyBytes {
		return "", "", problem.New("bad_header", "%s must be one value of 1 to %d bytes", HeaderKey, session.MaxKeyBytes).
			At(HeaderKey).WithLimit(session.MaxKeyBytes)
	}
	for i := range len(k) {
		if k[i] < ' ' || k[i] > '~' {
			return "", "", problem.New("bad_header", "%s must be printable ASCII", HeaderKey).At(HeaderKey)
		}
	}
	other = bare
	if !quoted {
		other = `"` + strings.ReplaceAll(strings.ReplaceAll(k, `\`, `\\`), `"`, `\"`) + `"`
	}
	if other == k || len(other) > session.MaxKeyBytes {
		other = ""
	}
	return k, other, nil
}

// Unquoted returns the content of a string of a structured field; ok is false if s is none.
func Unquoted(s string) (inner string, ok bool) {
	if len(s) < 3 || s[0] != '"' || s[len(s)-1] != '"' {
		return "", false
	}
	var b strings.Builder
	for rest := s[1 : len(s)-1]; rest != ""; rest = rest[1:] {
		if rest[0] == '\\' && len(rest) > 1 && (rest[1] == '\\' || rest[1] == '"') {
			rest = rest[1:]
		} else if rest[0] == '\\' || rest[0] == '"' {
			return "", false
		}
		b.WriteByte(rest[0])
	}
	return b.String(), true
}

// Actor returns the name in the header Causeway-Actor, or "".
func Actor(r *http.Request) (string, error) {
	a := r.Header.Get(HeaderActor)
	if len(a) > session.MaxActorBytes {
		return "", problem.New("bad_header", "%s is %d bytes", HeaderActor, len(a)).
			At(HeaderActor).WithLimit(session.MaxActorBytes)
	}
	if !utf8.ValidString(a) || strings.ContainsFunc(a, func(c rune) bool { return c < ' ' || c == 0x7f }) {
		return "", problem.New("bad_header", "%s must be UTF-8 without control characters", HeaderActor).At(HeaderActor)
	}
	return a, nil
}

// Durability returns the level that a write asks for, or "" for the node's policy.
func Durability(r *http.Request) (service.Durability, error) {
	switch v := service.Durability(r.Header.Get(HeaderDurability)); v {
	case "", service.Local, service.Core, service.Remote:
		return v, nil
	default:
		return "", problem.New("bad_header", "%s is %.40q, want local, core or remote", HeaderDurability, v).At(HeaderDurability)
	}
}

// HeaderSeen tells that the core is away, and when the copy here was current last.
const HeaderSeen = "Causeway-Seen"
