package kv_test

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

func TestHuffmanRoundTrip(t *testing.T) {
	t.Parallel()
	var all []byte
	for symbol := range 256 {
		all = append(all, byte(symbol))
	}
	rapid.Check(t, func(t *rapid.T) {
		want := append(rapid.SliceOf(rapid.Byte()).Draw(t, "first"), all[rapid.IntRange(0, 255).Draw(t, "from"):]...)
		coded, got := kv.AppendHuffman(nil, want), make([]byte, len(want))
		if n := kv.ReadHuffman(got, coded); !bytes.Equal(got[:n], want) {
			t.Fatalf("%x is read as %x", want, got[:n])
		}
		cut := rapid.IntRange(0, len(coded)-1).Draw(t, "cut")
		if n := kv.ReadHuffman(got, coded[:cut]); n == len(want) || !bytes.HasPrefix(want, got[:n]) {
			t.Fatalf("%d bytes of the code of %x are read as %x", cut, want, got[:n])
		}
	})
}
