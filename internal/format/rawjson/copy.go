package rawjson

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"
)

// The characters with a short escape, and the letters that stand for them.
const (
	shortRaw     = "\"\\\b\f\n\r\t"
	shortEscaped = `"\bfnrt`
)

// StringLen returns the length of what [String] returns. It decodes the string only if that has unusual escapes.
func StringLen(raw []byte) (n int, ok bool) {
	if len(raw) == 0 || raw[0] != '"' {
		return 0, false
	}
	for rest := raw[1:]; ; n, rest = n+1, rest[2:] {
		plain := skipPlain(rest, 0)
		if n, rest = n+plain, rest[plain:]; string(rest) == `"` && utf8.Valid(raw) {
			return n, true
		}
		if len(rest) < 2 || rest[0] != '\\' || strings.IndexByte(shortEscaped, rest[1]) < 0 {
			s, ok := decoded(raw)
			return len(s), ok
		}
	}
}

// AppendString appends s as a JSON string.
func AppendString(b []byte, s string) []byte {
	if isPlainName(s) {
		return append(append(append(b, '"'), s...), '"')
	}
	if !utf8.ValidString(s) || hasSeparators(s) {
		return appendEncoded(b, s)
	}
	out := append(slices.Grow(b, len(s)+min(len(s)/8, 256)+2), '"') // with room for some escapes
	for rest := []byte(s); ; {
		n := skipPlain(rest, 0)
		if out = append(out, rest[:n]...); n == len(rest) {
			return append(out, '"')
		}
		short := strings.IndexByte(shortRaw, rest[n])
		if short < 0 {
			return appendEncoded(b, s)
		}
		out, rest = append(out, '\\', shortEscaped[short]), rest[n+1:]
	}
}

// appendEncoded leaves the rare strings to encoding/json.
func appendEncoded(b []byte, s string) []byte {
	b, _ = AppendValue(b, s) // a string always encodes
	return b
}

// String decodes a JSON string; ok is false for anything else.
func String(raw []byte) (s string, ok bool) {
	if len(raw) == 0 || raw[0] != '"' {
		return "", false
	}
	var out strings.Builder
	out.Grow(len(raw))
	for rest := raw[1:]; ; {
		n := skipPlain(rest, 0)
		out.Write(rest[:n])
		if rest = rest[n:]; string(rest) == `"` && utf8.Valid(raw) {
			return out.String(), true
		}
		if len(rest) < 2 || rest[0] != '\\' {
			return decoded(raw)
		}
		short := strings.IndexByte(shortEscaped, rest[1])
		if short < 0 {
			return decoded(raw)
		}
		out.WriteByte(shortRaw[short])
		rest = rest[2:]
	}
}

// decoded leaves the rare strings to encoding/json.
func decoded(raw []byte) (s string, ok bool) {
	err := json.Unmarshal(raw, &s)
	return s, err == nil
}

// isPlainName reports whether s is short ASCII that needs no escape, as ids and roles are.
func isPlainName(s string) bool {
	if len(s) > 64 {
		return false
	}
	for _, c := range []byte(s) {
		if c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' {
			return false
		}
	}
	return true
}

// AppendCompact appends a JSON value without its whitespace. It returns an error if value is not JSON.
func AppendCompact(b, value []byte) ([]byte, error) {
	if shape, ok := Scan(value, DepthLimit); ok && !shape.Padded {
		return append(b, value...), nil
	}
	out := bytes.NewBuffer(b)
	err := json.Compact(out, value)
	return out.Bytes(), err
}
