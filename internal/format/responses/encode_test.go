package responses

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

func TestEncodeEqualsMarshal(t *testing.T) {
	t.Parallel()
	raw := json.RawMessage("{ \"b\": [1,\n\"<é>\"] }")
	for _, v := range []any{nil, "\x01<\u2028\xff", raw, Fields(nil), []any(nil), []Fields{{"z": raw, "a\"": nil}, {}},
		[]object{{"n": 1.5, "list": []any{true, []json.RawMessage{raw, nil}}, "none": []object{}}}} {
		if got, want := Encode(v), rawjson.MustMarshal(v); !bytes.Equal(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
