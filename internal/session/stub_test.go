package session_test

import (
	"errors"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
)

// sampleStub has every field that is sent. Edges of released versions must go on reading these bytes.
const sampleStub = "\x10aaaaaaaabbbbbbbb\x03e~1\x02\x05\x03\x64\x00\x02\x01\x01\x04\x01s\x04\x01\x01k\x01"

func TestStubBytes(t *testing.T) {
	t.Parallel()
	s := &session.Stub{Origin: "e~1", Names: []byte("aaaaaaaabbbbbbbb"), Session: "s", After: 4, Roots: true, Key: "k", Continued: 1,
		Rows: []session.StubRow{{5, 3, clocksync.Stamp{Wall: 100}}, {7, 4, clocksync.Stamp{Wall: 101, Logical: 1}}}}
	if got := s.AppendBinary(nil); string(got) != sampleStub {
		t.Errorf("encoded %q, want %q", got, sampleStub)
	}
	if got, err := session.DecodeStub([]byte(sampleStub)); err != nil || !reflect.DeepEqual(got, s) {
		t.Errorf("decoded %+v, %v; want %+v", got, err, s)
	}
}

func FuzzDecodeStub(f *testing.F) {
	f.Add([]byte(sampleStub))
	f.Add([]byte(sampleStub[:24]))
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := session.DecodeStub(b)
		if errors.Is(err, session.ErrMalformed) {
			return
		}
		if again, err := session.DecodeStub(s.AppendBinary(nil)); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%+v comes back as %+v, %v", s, again, err)
		}
	})
}
