package store

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
)

func FuzzHighwaterSlot(f *testing.F) {
	f.Add(encodeSlot(state{committed: 4, pending: 5}, 9))
	f.Add(encodeSlot(state{lost: &Loss{Committed: 3, Found: 1}}, 1))
	f.Fuzz(func(t *testing.T, b []byte) {
		st, serial, ok := decodeSlot(b)
		if !ok {
			return
		}
		if again := encodeSlot(st, serial); !bytes.Equal(again[:8], b[:8]) {
			t.Errorf("a slot was read that does not begin with %q", slotMagic)
		}
	})
}

func FuzzIdentity(f *testing.F) {
	f.Add(formatIdentity("abc", birthmark{1, 2, 3}))
	f.Fuzz(func(t *testing.T, text string) {
		if id, mark, ok := parseIdentity(text); ok && formatIdentity(id, mark) != text {
			t.Errorf("parseIdentity(%q) is not the inverse of formatIdentity", text)
		}
	})
}

// The slots are a format on disk: these bytes must stay readable.
func TestHighwaterGolden(t *testing.T) {
	t.Parallel()
	const golden = "6377686967683031" + "0000000000000009" + "0000000000000004" + "0000000000000005" +
		"0000000000000001" + "0000000000000003" + "0000000000000001"
	st := state{committed: 4, pending: 5, lost: &Loss{Committed: 3, Found: 1}}
	b := encodeSlot(st, 9)
	if got := fmt.Sprintf("%x", b[:slotPayload]); got != golden {
		t.Errorf("encodeSlot = %s, want %s", got, golden)
	}
	got, serial, ok := decodeSlot(b)
	if !ok || serial != 9 || got.committed != 4 || got.pending != 5 || *got.lost != *st.lost {
		t.Errorf("decodeSlot = %+v, %d, %v", got, serial, ok)
	}
}

// The newer slot may be damaged: then the older one counts, and no commit that
// is there is taken for lost.
func TestHighwaterSlots(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	h, err := openHighwater(dir)
	if err != nil {
		t.Fatal(err)
	}
	if h.known {
		t.Error("a new file has a valid slot")
	}
	for n := uint64(1); n <= 3; n++ {
		if err := errors.Join(h.advance(n-1, n, true), h.advance(n, 0, false)); err != nil {
			t.Fatal(err)
		}
	}
	newest := int64(h.serial%2) * slotBytes
	if _, err := h.file.WriteAt([]byte{0xff}, newest+20); err != nil {
		t.Fatal(err)
	}
	if err := h.close(); err != nil {
		t.Fatal(err)
	}
	if h, err = openHighwater(dir); err != nil {
		t.Fatal(err)
	}
	defer h.close()
	if !h.known || h.state.committed != 2 || h.state.pending != 3 {
		t.Errorf("state = %+v, known %v, want committed 2, pending 3", h.state, h.known)
	}
}
