package protocol

import (
	"bytes"
	"errors"
	"slices"
	"testing"
)

// TestEncoder: whatever came before, it writes what AppendMessage does.
func TestEncoder(t *testing.T) {
	t.Parallel()
	whole, other := sampleFrame("one", "two"), sampleFrame("three")
	hollow := whole
	hollow.Entries = slices.Clone(whole.Entries)
	hollow.Entries[0].Bytes, hollow.Entries[0].Hollow = []byte("emptied"), true
	front, _ := whole.Split(1)
	all := samples()
	for i, frames := range [][]Frame{{whole}, {hollow}, {*front}, {whole, other}, {other, whole}} {
		all = append(all, Deliver{Attachment: 7, N: uint64(i + 1), Frames: frames},
			Deliver{Attachment: 8, N: 300, Frames: frames, Compression: Zstd})
	}
	var e Encoder
	for _, before := range all {
		for _, m := range all {
			if _, err := e.Append(nil, before); err != nil {
				t.Fatal(err)
			}
			got, err := e.Append([]byte("x"), m)
			want, bad := AppendMessage([]byte("x"), m)
			if !bytes.Equal(got, want) || err != nil || bad != nil {
				t.Fatalf("%+v after %+v is %x (%v), want %x (%v)", m, before, got, err, want, bad)
			}
		}
	}
	whole.Last[0]++
	for range 2 {
		if _, err := e.Append(nil, Deliver{Attachment: 7, N: 1, Frames: []Frame{whole}}); !errors.Is(err, ErrChain) {
			t.Errorf("a frame with a wrong chain gives %v, want %v", err, ErrChain)
		}
	}
}
