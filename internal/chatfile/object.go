package chatfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// object is a decoded JSON object of an export. Exports change without notice, so its methods
// return the zero value for a member that is missing or has another type. [holdsWords] finds the
// messages of which nothing could be read for that reason.
type object map[string]any

// decode decodes JSON and keeps numbers as they were written.
func decode(b []byte) (v any, err error) {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.UseNumber()
	err = dec.Decode(&v)
	return v, err
}

func asObject(v any) object {
	o, _ := v.(map[string]any)
	return o
}

func (o object) object(name string) object { return asObject(o[name]) }

func (o object) list(name string) []any {
	list, _ := o[name].([]any)
	return list
}

// text returns the first of the named members that is a number, or a string that is not empty.
func (o object) text(names ...string) string {
	for _, name := range names {
		if n, ok := o[name].(json.Number); ok {
			return n.String()
		}
		if s, _ := o[name].(string); s != "" {
			return s
		}
	}
	return ""
}

// jsonText returns a string as it is, and any other decoded value as JSON.
func jsonText(v any) string {
	if s, ok := v.(string); ok || v == nil {
		return s
	}
	return string(rawjson.MustMarshal(v))
}

// dateOf reads a date in RFC 3339, or in seconds, milliseconds, microseconds or nanoseconds
// since 1970. It returns the zero time for null.
func dateOf(v any) (time.Time, error) {
	if v == nil || v == "" {
		return time.Time{}, nil
	}
	if n, err := json.Number(jsonText(v)).Float64(); err == nil && !math.IsInf(n, 0) {
		const latest = 1e10 // seconds; the year 2286
		for n >= latest {
			n /= 1000
		}
		if n > 0 {
			return time.UnixMilli(int64(math.Round(n * 1000))).UTC(), nil
		}
		return time.Time{}, nil
	}
	at, err := time.Parse(time.RFC3339, text(dated(rawjson.MustMarshal(v))))
	if err != nil {
		return time.Time{}, fmt.Errorf("%.40q is not a date with a time zone", jsonText(v))
	}
	return at.UTC().Truncate(time.Millisecond), nil
}

var (
	// wordMembers are the names under which programs keep what a message says.
	wordMembers = []string{"text", "content", "contents", "parts", "value", "message", "msg", "body", "utterance", "prompt", "response"}
	// sideMembers hold settings, notes and other messages.
	sideMembers = []string{"metadata", "meta", "options", "params", "tools", "children", "response_metadata", "statusHistory"}
)

// holdsWords reports whether a value of any format has text where a message would have it.
func holdsWords(v any) bool { return wordsIn(v, false) }

func wordsIn(v any, said bool) bool {
	switch v := v.(type) {
	case string:
		return said && strings.TrimSpace(v) != ""
	case []any:
		return slices.ContainsFunc(v, func(one any) bool { return wordsIn(one, said) })
	case map[string]any:
		for name, one := range v {
			if !slices.Contains(sideMembers, name) && wordsIn(one, slices.Contains(wordMembers, name)) {
				return true
			}
		}
	}
	return false
}

// cut shortens a text to at most so many bytes, between characters.
func cut(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "")
}
