package rawjson

import (
	"bytes"
	"fmt"
)

// MarshalLine is [Marshal] for a line that a terminal may show. The line has no raw control characters, and ends in a newline.
func MarshalLine[T any](v T) ([]byte, error) {
	b, err := Marshal(v)
	if err != nil {
		return nil, err
	}
	return append(escapeControls(b), '\n'), nil
}

// escapeControls writes the control characters that JSON allows in strings as escapes.
func escapeControls(json []byte) []byte {
	control := func(r rune) bool { return 0x7f <= r && r < 0xa0 }
	if !bytes.ContainsFunc(json, control) {
		return json
	}
	var b bytes.Buffer
	for _, r := range string(json) {
		if control(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.Bytes()
}
