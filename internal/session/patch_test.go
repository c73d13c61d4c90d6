package session_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func FuzzDecodeChecked(f *testing.F) {
	for _, s := range []string{`7`, `null `, `"\ud83d\/\"ä"`, `[[],{},-0.50e+3]`,
		` { "b" : [ 1.50 , true,false , null, [ ], { } ] , "\u0061" : {"<":"x","":null}, "b\n":1e999, "c":1,"c":"2" } `} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, isJSON := rawjson.Scan(b, session.MaxJSONDepth); !isJSON || !utf8.Valid(b) {
			return
		}
		var want any
		d := json.NewDecoder(bytes.NewReader(b))
		d.UseNumber()
		if err := d.Decode(&want); err != nil {
			t.Fatal(err)
		}
		if got := session.DecodeChecked(b); !reflect.DeepEqual(got, want) {
			t.Errorf("DecodeChecked(%q) = %#v, want %#v", b, got, want)
		}
	})
}

// A node may rewrite a patch after it was parsed, to put large values into files.
func TestParsedPatchServesOnlyItsOwnText(t *testing.T) {
	t.Parallel()
	parsed, err := session.ParsePatch([]byte(`{"a":1}`))
	if err != nil {
		t.Fatal(err)
	}
	for value, reused := range map[string]bool{"1": true, "2": false} {
		cmd := session.Command{Space: enginetest.Space, Session: "s", Do: session.PatchContext{Patch: []byte(`{"a":` + value + `}`)}, Parsed: parsed}
		got, err := session.CheckCommand(&cmd)
		if err != nil {
			t.Fatal(err)
		}
		_, leaves := session.PatchParts(got)
		if (got == parsed) != reused || !reflect.DeepEqual(leaves, []session.Leaf{{Path: "/a", Value: []byte(value)}}) {
			t.Errorf("the patch to %s gives %+v", value, got)
		}
	}
}
