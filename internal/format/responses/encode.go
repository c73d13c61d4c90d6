package responses

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Encode returns the same as [rawjson.MustMarshal], but is quicker for maps and lists of raw values, such as a long history.
func Encode[T any](v T) json.RawMessage {
	b, err := appendValue(nil, v)
	if err != nil {
		panic("responses: " + err.Error())
	}
	return b
}

func appendValue[T any](b []byte, v T) ([]byte, error) {
	// encoding/json takes several times as long to check raw values, so their usual containers are written here.
	switch v := any(v).(type) {
	case string:
		return rawjson.AppendString(b, v), nil
	case json.RawMessage:
		if v != nil {
			return rawjson.AppendCompact(b, v)
		}
	case map[string]json.RawMessage:
		return appendObject(b, v)
	case map[string]any:
		return appendObject(b, v)
	case []json.RawMessage:
		return appendArray(b, v)
	case []map[string]json.RawMessage:
		return appendArray(b, v)
	case []map[string]any:
		return appendArray(b, v)
	case []any:
		return appendArray(b, v)
	}
	return rawjson.AppendValue(b, v)
}

func appendObject[T any](b []byte, object map[string]T) (_ []byte, err error) {
	if object == nil {
		return append(b, "null"...), nil
	}
	names, size := make([]string, 0, 8), len("{}")
	for name, value := range object {
		raw, _ := any(value).(json.RawMessage)
		names, size = append(names, name), size+len(name)+len(raw)+len(`"":,`)
	}
	slices.Sort(names)
	b = append(slices.Grow(b, size), '{')
	for i, name := range names {
		if i > 0 {
			b = append(b, ',')
		}
		if b, err = appendValue(append(rawjson.AppendString(b, name), ':'), object[name]); err != nil {
			return b, err
		}
	}
	return append(b, '}'), nil
}

func appendArray[T any](b []byte, list []T) (_ []byte, err error) {
	if list == nil {
		return append(b, "null"...), nil
	}
	b = append(b, '[')
	for i := range list {
		if i > 0 {
			b = append(b, ',')
		}
		if b, err = appendValue(b, list[i]); err != nil {
			return b, err
		}
	}
	return append(b, ']'), nil
}
