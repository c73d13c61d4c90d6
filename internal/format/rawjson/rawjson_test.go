package rawjson_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// seed adds values, and strings with a special character at each place of a machine word.
func seed(f *testing.F) {
	for _, s := range []string{``, `"`, `"\`, `""`, `"" `, `"a"b`, `null`, `-0.5e+3`, `01`, `[1,]`, `{"a":[{}, "]"]}`, `{"a"}`,
		strings.Repeat("[", 200) + strings.Repeat("]", 200)} {
		f.Add([]byte(s))
	}
	for _, c := range []string{`"`, `\`, `\"`, `\\`, `\n`, `\/`, `\u00e4`, `\ud83d`, `\x`, "\n", "\x00", "\x1f", " ", "\x7f", "\xa2", "\xdc",
		"ä", "\u2028", "\u2029", "\ufffd", "<"} {
		for at := range 18 {
			f.Add([]byte(`"` + strings.Repeat("#", at) + c + strings.Repeat("]", 17-at) + `"`))
		}
	}
}

func FuzzValue(f *testing.F) {
	seed(f)
	f.Fuzz(func(t *testing.T, b []byte) {
		shape, ok := rawjson.Scan(b, 8)
		if want := json.Valid(b) && rawjson.Depth(b) <= 8; ok != want || ok && shape.Depth != rawjson.Depth(b) {
			t.Errorf("Scan(%q) = %+v, %v; want %v", b, shape, ok, want)
		}
		want := bytes.NewBufferString("x")
		wantErr := json.Compact(want, b)
		if got, err := rawjson.AppendCompact([]byte("x"), b); (err == nil) != (wantErr == nil) || string(got) != want.String() {
			t.Errorf("AppendCompact(%q) = %q, %v; want %q, %v", b, got, err, want, wantErr)
		}
	})
}

func FuzzString(f *testing.F) {
	seed(f)
	f.Fuzz(func(t *testing.T, b []byte) {
		var text string
		isText := bytes.HasPrefix(b, []byte(`"`)) && json.Unmarshal(b, &text) == nil
		if got, ok := rawjson.String(b); ok != isText || got != text {
			t.Errorf("String(%q) = %q, %v; want %q, %v", b, got, ok, text, isText)
		}
		if got, ok := rawjson.StringLen(b); ok != isText || got != len(text) {
			t.Errorf("StringLen(%q) = %d, %v; want %d, %v", b, got, ok, len(text), isText)
		}
		want := bytes.NewBufferString("x")
		e := json.NewEncoder(want)
		e.SetEscapeHTML(false)
		if err := e.Encode(string(b)); err != nil {
			t.Fatal(err)
		}
		got := rawjson.AppendString([]byte("x"), string(b))
		if string(got)+"\n" != want.String() {
			t.Errorf("AppendString(%q) = %s, want %s", b, got, want)
		}
		if end := rawjson.StringEnd(append(got, `,"next"`...), 1); end != len(got) {
			t.Errorf("StringEnd(%s) = %d, want %d", got, end, len(got))
		}
	})
}

// Redis elements are put together from their stored parts, and ids are hashes of encoded messages. So these bytes are stored data.
func TestMarshalKeepsItsBytes(t *testing.T) {
	t.Parallel()
	got, err := rawjson.Marshal(map[string]any{
		"raw":   json.RawMessage("\"<\u2028\\u2029\\u00e4\""),
		"text":  "<\u2028\u2029ä",
		"words": []string{"\u2029", "&"},
	})
	const want = "{\"raw\":\"<\u2028\\u2029\\u00e4\"," + `"text":"<\u2028\u2029ä","words":["\u2029","&"]}`
	if err != nil || string(got) != want {
		t.Errorf("got %+q, %v; want %+q", got, err, want)
	}
}
