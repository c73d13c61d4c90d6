package rawjson

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// Marshal is json.Marshal without the escapes for HTML, so that clients get back the bytes that they wrote.
func Marshal[T any](v T) ([]byte, error) { return AppendValue(nil, v) }

// MustMarshal is [Marshal] for a value that can always be encoded. It panics for any other value.
func MustMarshal[T any](v T) json.RawMessage {
	b, err := Marshal(v)
	if err != nil {
		panic("rawjson: " + err.Error())
	}
	return b
}

// AppendValue appends what [Marshal] returns.
func AppendValue[T any](b []byte, v T) ([]byte, error) {
	out := bytes.NewBuffer(b)
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return b, fmt.Errorf("encode JSON: %w", err)
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}
