package large

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

const (
	escape = `\u0010`
	prefix = escape + "causeway:" // of a reference, as it stands in JSON
)

// ErrMismatch says that a file does not hold the value that a reference describes.
var ErrMismatch = errors.New("large: the file does not hold the value")

// ErrFetchFirst says that an [Expander] lacks a file. Its caller ends the transaction with that error; the node then
// fetches the file and runs the transaction again.
var ErrFetchFirst = errors.New("large: the file has to be fetched first")

// Ref says where a value lies.
type Ref struct {
	File     string
	At, Size int
	sum      string
	tail     string // of the reference, after the sum
}

// Mentions returns the ids of the other files that the value mentions.
func (r Ref) Mentions() []string { return fileIDs.FindAllString(r.tail, -1) }

var refPattern = regexp.MustCompile(`^"\\u0010causeway:(sha256-[0-9a-f]{64}):([0-9]{1,10}):([0-9]{1,10}):([0-9a-f]{32})[:"]`)

// parse reads a JSON string as a reference.
func parse(token []byte) (ref Ref, ok bool) {
	m := refPattern.FindSubmatch(token)
	if m == nil {
		return ref, false
	}
	at, errAt := strconv.ParseInt(string(m[2]), 10, 32)
	size, errSize := strconv.ParseInt(string(m[3]), 10, 32)
	return Ref{File: string(m[1]), At: int(at), Size: int(size), sum: string(m[4]), tail: string(token[len(m[0]):])}, errAt == nil && errSize == nil
}

// token writes a reference as a JSON string; named are the files that its value mentions.
func (r Ref) token(named []string) string {
	fields := append([]string{r.File, strconv.Itoa(r.At), strconv.Itoa(r.Size), r.sum}, named...)
	return `"` + prefix + strings.Join(fields, ":") + `"`
}

func sumOf(value []byte) string {
	sum := sha256.Sum256(value)
	return hex.EncodeToString(sum[:16])
}

// Marked reports whether [Expand] may change the JSON. It is false for nearly all JSON, and costs one search.
func Marked(json []byte) bool { return bytes.Contains(json, []byte(escape)) }

// candidates yields the start and the end of each string that begins with U+0010. Names of members are left out.
func candidates(json []byte) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for from := 0; ; {
			found := bytes.Index(json[from:], []byte(escape))
			if found < 0 {
				return
			}
			start := from + found - 1
			from += found + len(escape)
			// A quote before a backslash either opens a string, or is escaped itself.
			if start < 0 || json[start] != '"' || start > 0 && json[start-1] == '\\' {
				continue
			}
			from = rawjson.StringEnd(json, start)
			if next := rawjson.SkipSpace(json, from); next < len(json) && json[next] == ':' {
				continue
			}
			if !yield(start, from) {
				return
			}
		}
	}
}

// rewrite replaces each candidate by what change gives for it; nil leaves it as it is. It does not change json, and
// returns it if nothing is replaced.
func rewrite(json []byte, change func(token []byte) []byte) []byte {
	var parts [][]byte
	done := 0
	for start, end := range candidates(json) {
		if other := change(json[start:end]); other != nil {
			parts, done = append(parts, json[done:start], other), end
		}
	}
	switch {
	case parts == nil:
		return json
	case len(parts) == 2 && len(parts[0]) == 0 && done == len(json): // spares a copy of a large value
		return parts[1]
	}
	return slices.Concat(append(parts, json[done:])...)
}

// Quote prepares JSON for an op: it doubles the beginning of each string that begins like a reference.
func Quote(json []byte) []byte {
	return rewrite(json, func(token []byte) []byte {
		if text, _ := rawjson.String(token); !strings.HasPrefix(text, "\x10causeway:") {
			return nil
		}
		return slices.Concat([]byte(`"`+prefix), token[1:])
	})
}

// unquoted returns the string that [Quote] has made token from, or nil if it has not made it.
func unquoted(token []byte) []byte {
	if !bytes.HasPrefix(token, []byte(`"`+prefix+escape)) {
		return nil
	}
	return slices.Concat([]byte(`"`), token[1+len(prefix):])
}

// Refs yields the references in JSON.
func Refs(json []byte) iter.Seq[Ref] {
	return func(yield func(Ref) bool) {
		for start, end := range candidates(json) {
			if ref, ok := parse(json[start:end]); ok && !yield(ref) {
				return
			}
		}
	}
}

// Size returns the bytes of all values that the JSON texts refer to.
func Size(texts ...[]byte) (size int) {
	for _, json := range texts {
		if !Marked(json) {
			continue
		}
		for ref := range Refs(json) {
			size += ref.Size
		}
	}
	return size
}

// Expand returns JSON as its client wrote it. read gives the bytes of a reference. If it gives nil and no error, null
// stands for the value. If it gives [ErrMissing], [Placeholder] does.
func Expand(json []byte, read func(Ref) ([]byte, error)) ([]byte, error) {
	var failed error
	whole := rewrite(json, func(token []byte) []byte {
		if data := unquoted(token); data != nil {
			return data
		}
		ref, ok := parse(token)
		if !ok || failed != nil {
			return nil
		}
		value, err := read(ref)
		switch {
		case errors.Is(err, ErrMissing):
			return []byte(placeholderJSON)
		case err != nil:
			failed = err
		case value == nil:
			return []byte("null")
		case sumOf(value) != ref.sum:
			failed = fmt.Errorf("%s at %d: %w", ref.File, ref.At, ErrMismatch)
		}
		return value
	})
	if failed != nil {
		return nil, failed
	}
	return whole, nil
}

// Blank is [Expand] with an empty string for each value that lies in a file.
func Blank(json []byte) []byte {
	return rewrite(json, func(token []byte) []byte {
		if _, ok := parse(token); ok {
			return []byte(`""`)
		}
		return unquoted(token)
	})
}

// Unplaced removes from the references in JSON where their values lie. Two writes of the same JSON have different
// files, and are equal in this form.
func Unplaced(json []byte) []byte {
	return rewrite(json, func(token []byte) []byte {
		if ref, ok := parse(token); ok {
			return []byte(`"` + prefix + ref.sum + `"`)
		}
		return nil
	})
}

// Fingerprint returns a URL that stands for a JSON value, and is equal only for equal values.
func Fingerprint(value []byte) string { return fingerprintScheme + sumOf(value) }

const fingerprintScheme = "causeway://"

// Fingerprinted returns JSON with the [Fingerprint] of each large value in place of its reference. It needs no file.
func Fingerprinted(json []byte) []byte {
	return rewrite(json, func(token []byte) []byte {
		if ref, ok := parse(token); ok {
			return []byte(`"` + fingerprintScheme + ref.sum + `"`)
		}
		return nil
	})
}

// Expander is a reader of the store that can also read the files of sessions.
type Expander interface {
	// Expand is [Expand] for JSON that is stored in a session.
	Expand(session string, json []byte) ([]byte, error)
}
