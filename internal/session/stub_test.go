package session

import (
	"errors"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
)

// sampleStub has every field that is sent. Edges of released versions must go on reading these bytes.
const sampleStub = "\x10aaaaaaaabbbbbbbb\x03e~1\x02\x05\x03\x64\x00\x02\x01\x01\x04\x01s\x04\x01\x01k\x01"

func TestStubBytes(t *testing.T) {
	t.Parallel()
	s := &Stub{origin: "e~1", names: []byte("aaaaaaaabbbbbbbb"), session: "s", after: 4, roots: true, key: "k", continued: 1,
		rows: []stubRow{{5, 3, clocksync.Stamp{Wall: 100}}, {7, 4, clocksync.Stamp{Wall: 101, Logical: 1}}}}
	if got := s.AppendBinary(nil); string(got) != sampleStub {
		t.Errorf("encoded %q, want %q", got, sampleStub)
	}
	if got, err := DecodeStub([]byte(sampleStub)); err != nil || !reflect.DeepEqual(got, s) {
		t.Errorf("decoded %+v, %v; want %+v", got, err, s)
	}
}

func FuzzDecodeStub(f *testing.F) {
	f.Add([]byte(sampleStub))
	f.Add([]byte(sampleStub[:24]))
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := DecodeStub(b)
		if errors.Is(err, ErrMalformed) {
			return
		}
		if again, err := DecodeStub(s.AppendBinary(nil)); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%+v comes back as %+v, %v", s, again, err)
		}
	})
}
