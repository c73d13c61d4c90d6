package session_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// A message encodes as its struct tags say: with each field alone, and with all fields up to it.
// A new field fails here until MarshalJSON writes it.
func TestMessageEncodesAsItsTagsSay(t *testing.T) {
	t.Parallel()
	samples := map[reflect.Type]any{}
	at := time.UnixMilli(1_800_000_000_120).UTC()
	for _, v := range []any{"a \"<é>\n", json.RawMessage(`{"a": ["<", 1.0]}`), at, &at, true, 2, []string{"x"}, &session.Placing{}} {
		samples[reflect.TypeOf(v)] = v
	}
	var all session.Message
	for field := range reflect.TypeFor[session.Message]().Fields() {
		if field.Tag.Get("json") == "-" {
			continue
		}
		for _, m := range []*session.Message{{}, &all} {
			reflect.ValueOf(m).Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(samples[field.Type]))
			type plain session.Message
			var want bytes.Buffer
			e := json.NewEncoder(&want)
			e.SetEscapeHTML(false)
			if err := e.Encode(plain(*m)); err != nil {
				t.Fatal(err)
			}
			if got, err := m.MarshalJSON(); err != nil || string(got)+"\n" != want.String() {
				t.Errorf("with %s: got %s, %v\nwant %s", field.Name, got, err, &want)
			}
		}
	}
	for _, bad := range []session.Message{{Content: []byte(`"cut`)}, {At: at.AddDate(9000, 0, 0)}} {
		if got, err := bad.MarshalJSON(); !errors.Is(err, session.ErrInvalid) {
			t.Errorf("got %s, %v, want ErrInvalid", got, err)
		}
	}
}
