package modelapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

func FuzzMembersAsEncodingJSON(f *testing.F) {
	for _, text := range []string{`{}`, `[ ]`, `{"":null,"a":1,"a" : [2,{"b":"},:\""}] } `, `[null,"]\\",[[]],1e999]`, `{"\u00e9\ud800":0}`,
		"{\"\xff\":0}", `{"a"}`, `[1,]`, `[1]x`, ` []`, strings.Repeat("[", 200) + strings.Repeat("]", 200)} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var members map[string]json.RawMessage
		var elements []json.RawMessage
		if !bytes.HasPrefix(raw, []byte("{")) || json.Unmarshal(raw, &members) != nil {
			members = nil
		}
		if !bytes.HasPrefix(raw, []byte("[")) || json.Unmarshal(raw, &elements) != nil {
			elements = nil
		}
		if got, _ := Elements(raw); !reflect.DeepEqual(got, elements) || !reflect.DeepEqual(object(raw), members) {
			t.Errorf("%q: got %q and %q, want %q and %q", raw, got, object(raw), elements, members)
		}
	})
}
