package modelapi

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

const (
	maxQuoting = 4   // levels of JSON within strings of JSON that are decoded
	minBase64  = 256 // a shorter string may be an id that somebody looks for
)

// legible returns a text without base64. If the text is JSON, its strings are decoded, so many levels deep.
func legible(text string, levels int) string {
	start := strings.TrimLeft(text, " \t\r\n")
	if levels == 0 || start == "" || strings.IndexByte(`{["`, start[0]) < 0 {
		return withoutBase64(text)
	}
	rest := []byte(text)
	if !json.Valid(rest) {
		return withoutBase64(text)
	}
	out := make([]byte, 0, len(rest))
	for at := bytes.IndexByte(rest, '"'); at >= 0; at = bytes.IndexByte(rest, '"') {
		end := rawjson.StringEnd(rest, at)
		out = append(append(out, rest[:at+1]...), legible(str(rest[at:end]), levels-1)...)
		out, rest = append(out, '"'), rest[end:]
	}
	return string(append(out, rest...))
}

// withoutBase64 removes the data URLs from a text. It returns "" if the whole text is base64.
func withoutBase64(text string) string {
	const mark, capitals = ";base64,", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	const small = "abcdefghijklmnopqrstuvwxyz"
	const alphabet = capitals + small + "0123456789+/-_="
	if len(text) >= minBase64 && strings.TrimLeft(text, alphabet) == "" && strings.ContainsAny(text, capitals) && strings.ContainsAny(text, small) {
		return ""
	}
	var out []byte
	for {
		before, after, found := strings.Cut(text, mark)
		if !found {
			return string(out) + text
		}
		if at := strings.LastIndex(before, "data:"); at >= 0 && !strings.ContainsAny(before[at:], " \n") {
			out, text = append(out, before[:at]...), strings.TrimLeft(after, alphabet)
		} else {
			out, text = append(append(out, before...), mark...), after
		}
	}
}
