package openaiapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/session"
)

// object is a JSON object that is written.
type object = map[string]any

// fields is a JSON object whose values stay as they came.
type fields map[string]json.RawMessage

// fieldsOf splits valid JSON. It has no members if that is no object.
func fieldsOf(raw []byte) fields { return maps.Collect(modelapi.Members(raw)) }

// text returns a member that is a string, or "".
func (f fields) text(name string) string {
	s, _ := rawjson.String(f[name])
	return s
}

// number returns a member that is a whole number, or 0.
func (f fields) number(name string) int {
	n, err := strconv.Atoi(string(f[name]))
	if err != nil {
		return 0
	}
	return n
}

func (f fields) isTrue(name string) bool { return string(f[name]) == "true" }

// withoutNulls removes the members that are null, as libraries write what is absent.
func (f fields) withoutNulls() fields {
	maps.DeleteFunc(f, func(_ string, v json.RawMessage) bool { return string(v) == "null" })
	return f
}

// orElse sets a member that is absent to a JSON text.
func (f fields) orElse(name, value string) {
	if f[name] == nil {
		f[name] = json.RawMessage(value)
	}
}

// The kinds of JSON values, as errors name them.
const (
	aString  = "a string"
	aNumber  = "a number"
	aBoolean = "a boolean"
	anArray  = "an array"
	anObject = "an object"
)

// kindOf returns the kind of a valid JSON value, or "" if it is absent or null.
func kindOf(raw []byte) string {
	if len(raw) == 0 {
		return ""
	}
	switch raw[0] {
	case 'n':
		return ""
	case '"':
		return aString
	case 't', 'f':
		return aBoolean
	case '[':
		return anArray
	case '{':
		return anObject
	}
	return aNumber
}

// encode writes a value whose raw parts are valid JSON, on one line.
func encode(v any) json.RawMessage {
	if f, is := v.(fields); is {
		v = responses.Fields(f)
	}
	return responses.Encode(v)
}

func orNull(s string) any {
	if s == "" {
		return nil
	}
	return s
}

// recordDepth is how much deeper a field lies in a [record] than in its request.
const recordDepth = 2

// readBody reads a request, and ignores all members but the known ones.
func (c *Call) readBody(known ...string) (fields, error) {
	f, err := readBody(c.Body)
	c.keepOnly(f, known...)
	return f, err
}

func (c *Call) keepOnly(f fields, known ...string) {
	for name := range f {
		if !slices.Contains(known, name) {
			c.ignore(name)
			delete(f, name)
		}
	}
}

// readBody reads the members of a request that are not null. The request may be empty.
func readBody(body []byte) (fields, error) {
	if countValues(body) > MaxValues { // each takes much more memory than its text
		return nil, errTooManyValues
	}
	return readObject(body)
}

var errTooManyValues = refuse(http.StatusRequestEntityTooLarge, "too_large", "", "a request may have %d JSON values", MaxValues)

// readObject is [readBody] without a limit on the values inside the members.
func readObject(body []byte) (fields, error) {
	if body = bytes.TrimSpace(body); len(body) == 0 {
		return fields{}, nil
	}
	const deepest = session.MaxJSONDepth - recordDepth
	shape, valid := rawjson.Scan(body, deepest)
	if shape.Depth > deepest {
		return nil, refuse(http.StatusBadRequest, "too_deep", "", "JSON may have %d levels", deepest)
	}
	if !valid || kindOf(body) != anObject || !utf8.Valid(body) || modelapi.Half(body) >= 0 {
		return nil, refuse(http.StatusBadRequest, "malformed_json", "", "the body must be a JSON object in UTF-8")
	}
	f := fields{}
	for name, value := range modelapi.Members(body) {
		if kindOf(value) == "" {
			continue
		}
		if len(f) == MaxValues {
			return nil, errTooManyValues
		}
		f[name] = value
	}
	return f, nil
}

// countValues counts the commas between the values of valid JSON.
func countValues(b []byte) (n int) {
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			i = rawjson.StringEnd(b, i) - 1
		case ',':
			n++
		}
	}
	return n
}

// readLabels reads the member metadata, which may be absent.
func readLabels(raw json.RawMessage) (map[string]string, error) {
	labels := map[string]string{}
	if raw != nil && (len(raw) > session.MaxOpBytes || json.Unmarshal(raw, &labels) != nil) || len(labels) >= session.MaxLabels {
		return nil, invalid("metadata", fmt.Sprintf("an object of fewer than %d strings", session.MaxLabels))
	}
	for name, value := range labels {
		if name == "" || strings.ContainsRune(name, 0) || len(name)+len(value) > session.MaxLabelBytes {
			return nil, invalid("metadata", fmt.Sprintf("named entries of at most %d bytes", session.MaxLabelBytes))
		}
	}
	return labels, nil
}
