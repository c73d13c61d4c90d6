package stream

import (
	"bytes"
	"encoding/json"
	"testing"
)

// FuzzStreamMessage reads messages of a WebSocket: what is taken is JSON, and
// its body is a part of it.
func FuzzStreamMessage(f *testing.F) {
	f.Add([]byte(`{"type":"append","ref":"1","space":"a","session":"b","key":"k","body":{"role":"u","content":1}}`))
	f.Add([]byte(`{"type":"subscribe","space":"a","since":"AA","wait":"1s"}`))
	f.Add([]byte(`{"type":"edit","text":"t","message":"m","brief":true}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		msg, err := readStreamMessage(b)
		if err != nil {
			return
		}
		if !json.Valid(b) || len(msg.body) > 0 && (!json.Valid(msg.body) || !bytes.Contains(b, msg.body)) {
			t.Errorf("took %q with body %q", b, msg.body)
		}
	})
}
