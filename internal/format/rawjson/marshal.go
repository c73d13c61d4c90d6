package rawjson

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"strings"
)

// Verbatim has the options of json.Marshal, but adds no escapes for HTML or JavaScript. So raw values keep their bytes.
var Verbatim = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false))

var marshalOptions = jsonv2.JoinOptions(Verbatim, jsonv2.WithMarshalers(jsonv2.MarshalToFunc(escapeSeparators)))

// escapeSeparators encodes a Go string that has U+2028 or U+2029. Stored hashes and ids were made with both escaped.
// The library does not call it for the key of a map.
func escapeSeparators(e *jsontext.Encoder, s string) error {
	if !hasSeparators(s) {
		return errors.ErrUnsupported // the usual encoding applies
	}
	quoted, err := jsonv2.Marshal(s, Verbatim, jsontext.EscapeForJS(true))
	if err != nil {
		return err
	}
	return e.WriteValue(quoted)
}

func hasSeparators(s string) bool {
	return strings.Contains(s, "\u2028") || strings.Contains(s, "\u2029")
}

// Marshal is json.Marshal without the escapes for HTML. Raw values keep their bytes, so that clients get back what they wrote.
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
	if err := jsonv2.MarshalWrite(out, v, marshalOptions); err != nil {
		return b, fmt.Errorf("encode JSON: %w", err)
	}
	return out.Bytes(), nil
}
