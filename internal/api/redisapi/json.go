package redisapi

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// appendJSON appends v as encoding/json does without escapes for HTML. It writes the usual parts of a patch itself.
func appendJSON(b []byte, v any) ([]byte, error) {
	switch v := v.(type) {
	case string:
		return rawjson.AppendString(b, v), nil
	case json.RawMessage:
		if v != nil {
			return rawjson.AppendCompact(b, v)
		}
	case map[string]any:
		if v != nil {
			return appendObject(b, v)
		}
	}
	return rawjson.AppendValue(b, v)
}

func appendObject(b []byte, object map[string]any) (_ []byte, err error) {
	names := slices.AppendSeq(make([]string, 0, 8), maps.Keys(object))
	slices.Sort(names)
	b = append(slices.Grow(b, 64), '{')
	for i, name := range names {
		if i > 0 {
			b = append(b, ',')
		}
		if b, err = appendJSON(append(rawjson.AppendString(b, name), ':'), object[name]); err != nil {
			return b, err
		}
	}
	return append(b, '}'), nil
}
